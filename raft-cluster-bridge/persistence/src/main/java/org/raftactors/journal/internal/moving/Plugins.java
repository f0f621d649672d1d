package org.raftactors.journal.internal.moving;

import com.typesafe.config.Config;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.stream.javadsl.Source;
import org.raftactors.journal.plugin.RaftJournal;
import org.raftactors.journal.plugin.RaftSnapshotStore;
import org.raftactors.journal.plugin.RaftStateStoreProvider;
import org.raftactors.journal.query.RaftReadJournalProvider;
import scala.reflect.ClassTag;

/**
 * The other plugins of a move. An empty text stands for a plugin that takes no part.
 *
 * @param journal the plugin id of the journal
 * @param snapshotStore the plugin id of the snapshot store
 * @param readJournal the plugin id of the read journal that lists the entities
 * @param stateStore the plugin id of the durable state store
 * @param ids the ids of entities with events or snapshots
 * @param stateIds the ids of durable states
 * @param system the actor system of the plugins, if it is not that of the replicated journal
 */
public record Plugins(
    String journal,
    String snapshotStore,
    String readJournal,
    String stateStore,
    Optional<Source<String, ?>> ids,
    Optional<Source<String, ?>> stateIds,
    Optional<ActorSystem> system) {

  boolean hasEvents() {
    return !journal.isEmpty();
  }

  boolean hasStates() {
    return !stateStore.isEmpty();
  }

  static Config section(ActorSystem system, String pluginId) {
    Config config = system.settings().config();
    if (!config.hasPath(pluginId)) {
      throw new IllegalArgumentException(
          "the plugin id %s names no section of the settings. Is the plugin on the class path?"
              .formatted(pluginId));
    }
    return config.getConfig(pluginId);
  }

  /** Tells whether the class of a plugin is known to have a type. Pekko reports a missing class. */
  static boolean isA(Class<?> type, ActorSystem system, String pluginId) {
    Config section = section(system, pluginId);
    return section.hasPath("class")
        && ((ExtendedActorSystem) system)
            .dynamicAccess()
            .getClassFor(section.getString("class"), ClassTag.apply(type))
            .isSuccess();
  }

  /** Tells whether a plugin id leads to a plugin of the replicated journal. */
  static boolean isReplicated(ActorSystem system, String pluginId) {
    return system.settings().config().hasPath(pluginId)
        && Stream.<Class<?>>of(
                RaftJournal.class,
                RaftSnapshotStore.class,
                RaftStateStoreProvider.class,
                RaftReadJournalProvider.class)
            .anyMatch(type -> isA(type, system, pluginId));
  }

  static boolean isJdbc(ActorSystem system, String pluginId) {
    return section(system, pluginId)
        .getString("class")
        .startsWith("org.apache.pekko.persistence.jdbc.");
  }
}
