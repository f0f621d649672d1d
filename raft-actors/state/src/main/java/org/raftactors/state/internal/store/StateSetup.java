package org.raftactors.state.internal.store;

import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.setup.Setup;
import org.raftactors.state.internal.storage.Storage;

/**
 * The part of an {@code ActorSystemSetup} by which a simulation replaces RocksDB, the clock and the
 * randomness of the state store. With it, the store also never waits in real time: it stops on the
 * thread that terminates the actor system.
 */
public final class StateSetup extends Setup {

  final Storage storage;
  final LongSupplier nanoTime;
  final RandomGenerator random;

  /**
   * Makes the setup of one actor system.
   *
   * @param storage is closed when that system has terminated
   * @param nanoTime a monotonic clock in nanoseconds
   * @param random must give other numbers on each node and in each process
   */
  public StateSetup(Storage storage, LongSupplier nanoTime, RandomGenerator random) {
    this.storage = storage;
    this.nanoTime = nanoTime;
    this.random = random;
  }
}
