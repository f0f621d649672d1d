package org.raftactors.internal.actor;

import java.util.Optional;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionStatus;
import org.raftactors.internal.actor.machine.MachineTraits;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.actor.machine.starting.StateMachineRecovery;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.FailurePhrases;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.monitoring.SnapshotEffort;
import org.raftactors.internal.support.monitoring.StatusDetail;
import org.raftactors.internal.support.monitoring.ThrottledLog;

/**
 * Knows why the state machine does not serve clients. Owned by one incarnation; nothing of it is
 * durable.
 */
final class MachineWatch {

  private final ThrottledLog log;
  private final SnapshotEffort effort;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final UnansweredRequests unanswered;
  private ShellMessage.@Nullable MachineBlocked blocked;
  private ShellMessage.@Nullable SourceMissing missing;
  private Optional<Boolean> divisible = Optional.empty();
  private long restoredParts = -1;
  private long progressAt;

  MachineWatch(
      ReplicaBlueprint<?, ?, ?> blueprint, UnansweredRequests unanswered, ReplicaMonitor monitor) {
    this.log = monitor.failures();
    this.effort = monitor.snapshotEffort();
    this.blueprint = blueprint;
    this.unanswered = unanswered;
  }

  void started(MachineTraits traits) {
    divisible = Optional.of(traits.divisible());
  }

  /** The host applies no more: who waits for that learns it now, and the log goes on. */
  void blocked(ShellMessage.MachineBlocked message, RaftCore core, long now) {
    blocked = message;
    log.error(
        "{}: {}; it goes on voting and acknowledging",
        blueprint.label(),
        words(message, "see the replica's status"));
    unanswered.abandonEntries();
    core.machine().blocked(now);
  }

  /** The host waits at a merge, for the source's snapshot or for one of its leader. */
  void lacks(ShellMessage.SourceMissing message, RaftCore core, long now) {
    missing = message;
    log.warn("{}: {}", blueprint.label(), words(message));
    unanswered.abandonEntries();
    core.machine().lacks(message.index(), now);
  }

  /** The source's snapshot has come. It is too late once that of the leader is being installed. */
  void found(ActorRef<HostMessage> host, RaftCore core, long now) {
    if (core.machine().condition(now) == MachineCondition.MISSING) {
      host.tell(HostMessage.Resume.INSTANCE);
      core.machine().resumes(now);
    }
  }

  /**
   * Up to where a state machine that has just come applies before its start is over: what is
   * committed by now, however long it was waited for. One that needs its leader's help has done
   * what it can by itself.
   */
  static long goal(RaftCore core, long now) {
    return core.machine().condition(now) == MachineCondition.MISSING ? 0 : core.commitIndex();
  }

  /** The state of a replica with a core. One without its state machine is not ready, but votes. */
  PartitionStatus status(
      RaftCore core, long now, String detail, SnapshotCoordinator snapshots, long readersHoldFrom) {
    boolean isStarting = core.machine().condition(now) == MachineCondition.STARTING;
    return Statuses.running(
        blueprint.spec(),
        core.status(),
        isStarting ? PartitionStatus.State.RESTORING : PartitionStatus.State.RUNNING,
        detail,
        snapshots.progress(),
        divisible,
        snapshots.newestIndex(),
        snapshots.savedGeneration(),
        readersHoldFrom);
  }

  /** Reason for not serving, empty if it serves. */
  StatusDetail detail(RaftCore core, long now, Supplier<StatusDetail> stepOfStart) {
    MachineCondition condition = core.machine().condition(now);
    return switch (condition) {
      case SERVING -> StatusDetail.NONE;
      case STARTING -> unlessHanging(stepOfStart.get(), now);
      case MISSING ->
          StatusDetail.of(
              missing == null
                  ? "its state is lost, and it asks the leader for a snapshot"
                  : words(missing));
      case INSTALLING ->
          StatusDetail.of("its state machine takes over a snapshot of another replica");
      case STALLED ->
          new StatusDetail(
              FailureCode.HANGS,
              FailurePhrases.HANGS
                  + blueprint.settings().core().applyStallTimeout() / 1_000_000
                  + " ms or more (raft-actors.partition.apply-stall-timeout)");
      case BLOCKED ->
          new StatusDetail(
              FailureCode.BLOCKED,
              blocked == null ? FailurePhrases.BLOCKED : words(blocked, blocked.why()));
    };
  }

  /** A start may take any time while it reads its snapshot, so only a long standstill counts. */
  private StatusDetail unlessHanging(StatusDetail step, long now) {
    long parts = step.equals(StateMachineRecovery.RESTORING) ? effort.sample().parts() : -1;
    progressAt = parts < 0 || parts != restoredParts ? now : progressAt;
    restoredParts = parts;
    long seconds =
        Math.max(60, blueprint.settings().core().applyStallTimeout() / 1_000_000_000 * 6);
    return (now - progressAt) / 1_000_000_000 < seconds
        ? step
        : new StatusDetail(
            FailureCode.HANGS,
            FailurePhrases.HANGS + seconds + " s or more, or its start is very slow");
  }

  private static String words(ShellMessage.MachineBlocked message, String why) {
    return FailurePhrases.BLOCKED
        + " at entry "
        + message.index()
        + ", which this version of the application cannot apply: start the node with the version"
        + " that wrote it. Reason: "
        + why;
  }

  private static String words(ShellMessage.SourceMissing message) {
    return "the merge at entry %d needs the state of %s (%s), and it asks the leader for a snapshot"
        .formatted(message.index(), message.source(), message.why());
  }
}
