package org.raftactors.monitoring;

import java.time.Duration;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.PartitionStatus;
import org.raftactors.core.MachineCondition;

/** Tells the replicas that will catch up by themselves from those that nobody should wait for. */
@InternalApi
public final class StuckReplicas {

  /** Begins the detail of a replica whose earlier state machine has not returned from a call. */
  public static final String WAITS_FOR_A_CALL = "waiting for its state machine, which ";

  /** Begins the detail of a replica whose state machine has thrown. Other nodes compare it. */
  public static final String THREW = "the state machine failed: ";

  /** Begins the detail of a replica whose state machine hangs. Other nodes compare it. */
  public static final String HANGS = "its state machine has not returned from a call for ";

  /** Begins the detail of a replica that cannot read a command. Other nodes compare it. */
  public static final String BLOCKED = "its state machine is blocked";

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
              || sample.status().detail().contains(WAITS_FOR_A_CALL)
              || sample.leaderlessNanos() > LEADER_WITHIN.toNanos();
    };
  }

  /**
   * Tells whether the state machine of a replica of any release has thrown, hangs or is blocked.
   */
  public static boolean byItsApplication(PartitionStatus status) {
    return Stream.of(THREW, HANGS, BLOCKED, WAITS_FOR_A_CALL).anyMatch(status.detail()::startsWith);
  }
}
