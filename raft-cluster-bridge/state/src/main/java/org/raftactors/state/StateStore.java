package org.raftactors.state;

import java.nio.file.Path;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.Extension;
import org.raftactors.KeySpace;
import org.raftactors.StateMachineFactory;
import org.raftactors.monitoring.StateStoreSample;

/** Keeps the rows of all {@link DiskMachine}s of a node in one RocksDB database. */
public final class StateStore implements Extension, AutoCloseable {

  private StateStore() {}

  @SuppressWarnings("TypeParameterUnusedInFormals")
  private static <T> T notYet() {
    throw new UnsupportedOperationException();
  }

  /**
   * Returns the state store of an actor system.
   *
   * @param system a typed or classic actor system
   * @return the same store for each call
   */
  public static StateStore get(ClassicActorSystemProvider system) {
    return new StateStore();
  }

  /**
   * Makes an empty store without an actor system, for inspection and for unit tests.
   *
   * @param directory the store makes a folder of its own in it, which {@link #close} deletes
   * @param keySpace the key space of the cluster
   * @return a store that the caller must close
   */
  public static StateStore temporary(Path directory, KeySpace keySpace) {
    return new StateStore();
  }

  /**
   * Makes the factory of the state machines that keep their rows in this store.
   *
   * @param machine applies the commands and answers the queries of all replicas
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the factory for the application
   */
  public <C, Q, R> StateMachineFactory<C, Q, R> factory(DiskMachine<C, Q, R> machine) {
    return notYet();
  }

  /** {@return the condition and the latest figures of the store} */
  public StateStoreSample statistics() {
    return notYet();
  }

  /** Closes a temporary store, and deletes its files. */
  @Override
  public void close() {}
}
