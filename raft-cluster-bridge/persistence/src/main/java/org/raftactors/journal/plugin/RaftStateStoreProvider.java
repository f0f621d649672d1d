package org.raftactors.journal.plugin;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.persistence.state.DurableStateStoreProvider;
import org.apache.pekko.persistence.state.javadsl.DurableStateStore;
import org.raftactors.journal.internal.connection.Connection;

/** The durable state plugin. The stores for Java and Scala share what they know of deletions. */
public final class RaftStateStoreProvider implements DurableStateStoreProvider {

  private final ScalaStateStore forScala;
  private final JavaStateStore forJava;

  /** Pekko makes the plugin. */
  public RaftStateStoreProvider(ExtendedActorSystem system) {
    StateCalls calls = new StateCalls(Connection.of(system));
    this.forScala = new ScalaStateStore(system, calls);
    this.forJava = new JavaStateStore(system, forScala, calls);
  }

  @Override
  public org.apache.pekko.persistence.state.scaladsl.DurableStateStore<Object>
      scaladslDurableStateStore() {
    return forScala;
  }

  @Override
  public DurableStateStore<Object> javadslDurableStateStore() {
    return forJava;
  }
}
