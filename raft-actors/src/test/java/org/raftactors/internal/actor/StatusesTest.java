package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.ReplicaSpec;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.CoreStatus;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.write.HardState;

/** Members as a status shows them. */
class StatusesTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final ReplicaId THREE = new ReplicaId(3);
  private static final ReplicaSpec SPEC =
      new ReplicaSpec("c", new PartitionId(1), ONE, List.of(ONE, TWO));

  private static PartitionStatus status(Configuration members) {
    LogPosition end = new LogPosition(9, 1);
    CoreStatus core =
        new CoreStatus(
            Role.LEADER,
            new HardState(1, ONE),
            ONE,
            true,
            9,
            9,
            9,
            end,
            LogPosition.ZERO,
            0,
            false,
            members,
            7,
            true,
            List.of(),
            false);
    return Statuses.running(
        SPEC, core, State.RUNNING, "", null, Optional.empty(), 0, 0, Long.MAX_VALUE);
  }

  @Test
  void status_showsTheVotersBefore_whileTheyAreBeingReplaced() {
    PartitionStatus joint =
        status(
            new Configuration(
                List.of(ONE, THREE), List.of(TWO), List.of(ONE, TWO), 3, Fence.INITIAL));
    assertThat(joint.voters()).containsExactly(ONE, THREE);
    assertThat(joint.learners()).containsExactly(TWO);
    assertThat(joint.outgoing()).hasValue(List.of(ONE, TWO));
    assertThat(joint.membersIndex()).isEqualTo(7);
    assertThat(status(new Configuration(List.of(ONE, THREE), List.of())).outgoing()).isEmpty();
  }
}
