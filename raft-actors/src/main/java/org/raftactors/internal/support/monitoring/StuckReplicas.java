package org.raftactors.internal.support.monitoring;

import java.time.Duration;
import org.raftactors.PartitionStatus;
import org.raftactors.internal.core.MachineCondition;

/** Tells the replicas that will catch up by themselves from those that nobody should wait for. */
public final class StuckReplicas {

  /** Time for a replica that has started to hear of a leader. */
  private static final Duration LEADER_WITHIN = Duration.ofSeconds(10);

  private StuckReplicas() {}

  /** Tells whether a replica has failed, hangs, cannot read a command, or finds no leader. */
  public static boolean isStuck(ReplicaSample sample) {
    MachineCondition machine = sample.vitals().machine();
    return switch (sample.status().state()) {
      case FAILED, RESTARTING -> true;
      case RESTORING, RUNNING ->
          machine == MachineCondition.BLOCKED
              || machine == MachineCondition.STALLED
              || FailurePhrases.codeOf(sample.status()) == FailureCode.EARLIER_CALL_HANGS
              || sample.leaderlessNanos() > LEADER_WITHIN.toNanos();
    };
  }

  /**
   * Tells whether the state machine of a replica of any release has thrown, hangs or is blocked.
   */
  public static boolean byItsApplication(PartitionStatus status) {
    return FailurePhrases.codeOf(status).isOfTheApplication();
  }
}
