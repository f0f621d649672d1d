package org.raftactors.journal;

import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.stream.javadsl.Source;
import org.jspecify.annotations.Nullable;
import org.raftactors.journal.internal.moving.Plugins;

/**
 * Names the plugins that a {@link JournalImport} reads, or that a {@link JournalExport} writes. The
 * methods change this object and return it. It is not thread-safe.
 */
public final class OtherPlugins {

  private final String journal;
  private final String snapshotStore;
  private String readJournal = "";
  private String stateStore = "";
  private @Nullable Source<String, ?> ids;
  private @Nullable Source<String, ?> stateIds;
  private @Nullable ActorSystem system;

  private OtherPlugins(String journal, String snapshotStore) {
    this.journal = journal;
    this.snapshotStore = snapshotStore;
  }

  /**
   * Names the plugins for events and snapshots. In the process that moves them, the journal must
   * have {@code replay-filter.mode = off} and no {@code event-adapter-bindings}.
   *
   * @param journal the plugin id of the journal
   * @param snapshotStore the plugin id of the snapshot store, which is {@code
   *     pekko.persistence.no-snapshot-store} for an application without snapshots
   * @return plugins without a durable state store
   */
  public static OtherPlugins of(String journal, String snapshotStore) {
    return new OtherPlugins(named("journal", journal), named("snapshotStore", snapshotStore));
  }

  /**
   * Names the plugin of an application that has only durable state.
   *
   * @param stateStore the plugin id of the durable state store
   * @return plugins without a journal and a snapshot store
   */
  public static OtherPlugins ofStateStore(String stateStore) {
    return new OtherPlugins("", "").stateStore(stateStore);
  }

  /**
   * Adds the durable state store.
   *
   * @param pluginId its plugin id
   * @return this object
   */
  public OtherPlugins stateStore(String pluginId) {
    stateStore = named("stateStore", pluginId);
    return this;
  }

  /**
   * Lets an import take the ids of the entities from {@code currentPersistenceIds}, unless {@link
   * #ids} gives them. The query must also list entities whose events are all deleted. The query of
   * pekko-persistence-jdbc does not, so the import refuses it.
   *
   * @param pluginId the plugin id of the read journal
   * @return this object
   */
  public OtherPlugins idsOfReadJournal(String pluginId) {
    readJournal = named("the read journal", pluginId);
    return this;
  }

  /**
   * Gives the ids of the entities that have events or snapshots. An export needs this only for
   * actors that save snapshots and have never persisted an event.
   *
   * @param source a finite stream, which each run reads once; it may name an id several times
   * @return this object
   */
  public OtherPlugins ids(Source<String, ?> source) {
    ids = Objects.requireNonNull(source);
    return this;
  }

  /**
   * Gives the ids of the durable states, which an import needs.
   *
   * @param source a finite stream, which each run reads once; it may name an id several times
   * @return this object
   */
  public OtherPlugins stateIds(Source<String, ?> source) {
    stateIds = Objects.requireNonNull(source);
    return this;
  }

  /**
   * Takes the plugins from another actor system of this process. That system may use the replicated
   * journal of another cluster.
   *
   * <p>To change a journal between the modes {@code alone} and {@code beside}, import it into a new
   * cluster. Name the plugin ids of {@link RaftPersistence} as the old plugins, and pass a client
   * of the old cluster to this method.
   *
   * @param other the actor system that has the settings of the plugins
   * @return this object
   */
  public OtherPlugins inSystem(ClassicActorSystemProvider other) {
    system = other.classicSystem();
    return this;
  }

  Plugins now() {
    return new Plugins(
        journal,
        snapshotStore,
        readJournal,
        stateStore,
        Optional.ofNullable(ids),
        Optional.ofNullable(stateIds),
        Optional.ofNullable(system));
  }

  private static String named(String what, String pluginId) {
    if (pluginId.isBlank()) {
      throw new IllegalArgumentException("the plugin id of " + what + " must not be empty");
    }
    return pluginId;
  }
}
