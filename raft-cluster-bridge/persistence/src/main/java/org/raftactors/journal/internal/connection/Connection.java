package org.raftactors.journal.internal.connection;

import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.journal.internal.pekko.JournalVersions;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Assembles the parts that the plugins of one actor system share. It is an extension because Pekko
 * makes each plugin by reflection, with nothing but the actor system and settings. Making it starts
 * the node in the mode alone.
 *
 * @param cluster takes the requests that are not retried
 * @param requests retries the requests of entities
 */
public record Connection(
    ActorSystem<?> system,
    JournalSettings settings,
    JournalCluster cluster,
    Requests requests,
    CallOrder order,
    Bodies bodies,
    JournalSetup setup)
    implements Extension {

  private static final Logger LOG = LoggerFactory.getLogger(Connection.class);

  private static final class Id extends ExtensionId<Connection> {
    static final Id INSTANCE = new Id();

    @Override
    public Connection createExtension(ActorSystem<?> system) {
      JournalVersions.require(system);
      JournalSettings settings = JournalSettings.read(system.settings().config());
      return new Connection(system, settings, Modes.connect(system, settings));
    }
  }

  /** Connects to the given cluster, which a test may provide. Plugins call {@link #of}. */
  public Connection(ActorSystem<?> system, JournalSettings settings, JournalCluster cluster) {
    this(
        system,
        settings,
        cluster,
        new Requests(cluster, system, settings.deadline(), new Counters()),
        new CallOrder(system, cluster),
        new Bodies(system),
        JournalSetup.of(system));
    HarmfulSettings.of(system.settings().config()).forEach(LOG::warn);
    Monitor.get(system).watchJournal(() -> counters().sample(order().waitingRecoveries()));
  }

  /** Gives the id of the extension, with which a test can set up another connection. */
  public static ExtensionId<Connection> id() {
    return Id.INSTANCE;
  }

  /** Gives the connection of an actor system. */
  public static Connection of(ClassicActorSystemProvider system) {
    return Adapter.toTyped(system.classicSystem()).registerExtension(Id.INSTANCE);
  }

  public Counters counters() {
    return requests.counters;
  }
}
