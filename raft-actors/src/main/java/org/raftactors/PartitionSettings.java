package org.raftactors;

import com.typesafe.config.Config;
import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.core.CoreSettings;
import org.raftactors.internal.core.LogRetention;
import org.raftactors.internal.support.settings.PartitionSection;
import org.raftactors.internal.support.settings.SettingNames;
import org.raftactors.internal.support.settings.SnapshotSettings;

/**
 * The settings of a partition, as they stand in {@code raft-actors.partition} and are documented
 * with their units and defaults in {@code reference.conf}. All replicas of a partition should have
 * the same.
 *
 * <p>Programs get theirs from {@link #of(ActorSystem)} or {@link #of(Config)}: later releases add
 * settings, and keep the present constructor for those that call it.
 *
 * @param core settings of the protocol
 * @param snapshotEveryBytes bytes written between two saved states of the log
 * @param restartBackoffMin the first wait before a crashed replica is started again
 * @param restartBackoffMax the longest such wait
 * @param fetchTimeout time limit for reading entries back from the journal
 * @param journalPluginId the journal, empty for Pekko's default
 * @param snapshotPluginId the snapshot store, empty for Pekko's default
 * @param readJournalPluginId the read journal of that journal
 * @param stateMachineDispatcher dispatcher of state machines, empty for the partition's dispatcher
 * @param snapshots of the state machine
 * @param compareStateEvery number of entries between two comparisons of what replicas applied
 * @param logRetention the part of the log that is kept behind the newest snapshot
 * @param logReaders maximum number of readers that follow the log of a replica at the same time
 * @param keptResultsBytes bytes of results that are kept for requests that may be sent again
 */
public record PartitionSettings(
    CoreSettings core,
    long snapshotEveryBytes,
    Duration restartBackoffMin,
    Duration restartBackoffMax,
    Duration fetchTimeout,
    String journalPluginId,
    String snapshotPluginId,
    String readJournalPluginId,
    String stateMachineDispatcher,
    SnapshotSettings snapshots,
    long compareStateEvery,
    LogRetention logRetention,
    int logReaders,
    long keptResultsBytes) {

  /** Path of the settings in the configuration. */
  static final String PATH = PartitionSection.PATH;

  /**
   * The settings of an actor system.
   *
   * @param system actor system with the configuration
   * @return valid settings
   * @throws IllegalArgumentException naming the key, its value and the rule that it breaks
   */
  public static PartitionSettings of(ActorSystem<?> system) {
    return of(system.settings().config());
  }

  /**
   * The settings of a configuration.
   *
   * @param config a whole configuration, with {@code reference.conf} behind it
   * @return valid settings
   * @throws IllegalArgumentException naming the key, its value and the rule that it breaks
   */
  public static PartitionSettings of(Config config) {
    PartitionSettings settings = PartitionSection.read(config);
    SettingNames.checkAndWarn(config);
    return settings;
  }
}
