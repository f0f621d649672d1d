package org.raftactors.cluster.internal.operations.backup;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.SystemLeadership;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.internal.support.settings.ArchiveSettings;
import org.raftactors.internal.commands.backup.BackupArchive;
import org.raftactors.internal.commands.backup.PeriodicBackups;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Applies the settings of {@code raft-actors.periodic-backups}. All nodes have the same settings,
 * and the leader of the system partition is in charge. Two nodes that both believe so do no harm.
 */
public final class ScheduledBackups {

  /** The longest time for one partition to write its snapshot, however large it is. */
  private static final Duration SNAPSHOT = Duration.ofMinutes(30);

  private ScheduledBackups() {}

  /**
   * Checks the settings now, and takes backups while the node runs and its cluster is not held.
   *
   * @throws IllegalArgumentException naming the setting that is wrong
   */
  public static void planIfSet(ActorSystem<?> system, NodeState state, NodeBackups backups) {
    var reader = SettingsReader.of(system.settings().config(), "raft-actors.periodic-backups");
    String location = reader.text("directory");
    if (ArchiveSettings.place(reader).isEmpty()) {
      return;
    }
    Duration every = reader.duration("every", Duration.ofSeconds(1), Duration.ofDays(365));
    String work = reader.text("work-directory");
    ProcessEnvironment process = ProcessEnvironment.of(system);
    BackupArchive archive =
        process.call(
            () ->
                new BackupArchive(
                    storeAt(system, reader.path("directory"), location),
                    reader.number("keep"),
                    process.path(work.isBlank() ? System.getProperty("java.io.tmpdir") : work)));
    var unused =
        state
            .started()
            .runAfterBoth(state.released(), () -> run(system, state, archive, backups, every));
  }

  private static BackupStore storeAt(ActorSystem<?> system, String setting, String location) {
    try {
      return NodeEnvironment.of(system).archive(location);
    } catch (IllegalArgumentException e) {
      throw new IllegalArgumentException(setting + ": " + e.getMessage(), e);
    }
  }

  private static void run(
      ActorSystem<?> system,
      NodeState state,
      BackupArchive archive,
      NodeBackups backups,
      Duration every) {
    PeriodicBackups running =
        ProcessEnvironment.of(system)
            .call(
                () ->
                    start(
                        archive,
                        () -> backups.begin(SNAPSHOT),
                        every,
                        state.clusterId(),
                        () -> SystemLeadership.bySample(system)));
    Monitor.get(system).watchBackups(running::overdue, running::lastingFailure);
    LastingProblems.get(system)
        .watch(
            archive,
            () ->
                archive.deletionFailure().stream()
                    .map(
                        failure ->
                            Problem.ofCleanup("old backups", failure, "after its next backup"))
                    .toList());
    var unused = state.stopped().thenRun(running::close);
    unused = Stages.plain(system.getWhenTerminated()).thenRun(running::close).toCompletableFuture();
  }

  static PeriodicBackups start(
      BackupArchive archive,
      BackupArchive.Source source,
      Duration every,
      String clusterId,
      BooleanSupplier inCharge) {
    return PeriodicBackups.startOnNode(
        archive, source, every, clusterId, inCharge, NodeBackup::wasOvertaken);
  }
}
