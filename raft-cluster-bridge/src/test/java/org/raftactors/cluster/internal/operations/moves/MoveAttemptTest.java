package org.raftactors.cluster.internal.operations.moves;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.hosting.SystemPartitionTest;
import org.raftactors.core.membership.ReplicaId;

/** The pace of a move, in ticks. */
class MoveAttemptTest {

  private static final PartitionId P1 = new PartitionId(1);

  private final MappedPartition partition =
      Objects.requireNonNull(SystemPartitionTest.initial().partition(P1));

  private final MoveAttempt attempt = new MoveAttempt();

  private static PartitionStatus status(long replica, Role role, long leader) {
    return new PartitionStatus(
        P1,
        new ReplicaId(replica),
        PartitionStatus.State.RUNNING,
        "",
        role,
        1,
        Optional.of(new ReplicaId(leader)),
        true,
        1,
        1,
        1,
        1,
        PartitionStatus.Snapshots.UNKNOWN,
        List.of(),
        List.of(),
        true,
        List.of(),
        0,
        Optional.empty(),
        false,
        0,
        false);
  }

  private long choose(long now) {
    return attempt.choose(partition, now).id().value();
  }

  @Test
  void silentReplicas_doNotSlowTheSearchForTheLeader() {
    for (long now = 0; now < 20; now += 2) {
      assertThat(attempt.isDue(now)).isTrue();
      choose(now);
    }
  }

  @Test
  void leader_isAskedAgain_untilItIsSilent() {
    assertThat(choose(0)).isEqualTo(1); // which does not answer
    assertThat(choose(1)).isEqualTo(2);
    assertThat(attempt.isLeader(status(2, Role.FOLLOWER, 3), 1)).isFalse();
    assertThat(choose(2)).isEqualTo(3);
    assertThat(attempt.isLeader(status(3, Role.LEADER, 3), 2)).isTrue();
    assertThat(choose(3)).isEqualTo(3); // and crashes
    assertThat(choose(4)).isEqualTo(3); // its turn by chance
    assertThat(choose(5)).isEqualTo(1);
  }

  @Test
  void samePartition_isAskedLessOften_untilItsStepChanges() {
    List<Long> asked = new ArrayList<>();
    MoveStep step = new MoveStep.Wait("the same");
    long now = 0;
    for (; now < 20; now++) {
      if (attempt.isDue(now)) {
        asked.add(now);
        choose(now);
        attempt.isLeader(status(1, Role.LEADER, 1), now);
        attempt.isNew(step, now);
      }
    }
    assertThat(asked).containsExactly(0L, 1L, 2L, 4L, 8L, 12L, 16L);

    assertThat(attempt.isNew(new MoveStep.Wait("another"), now)).isTrue();
    assertThat(attempt.isDue(now + 1)).isTrue();
  }

  @Test
  void refusal_isNew_onceInARow() {
    assertThat(attempt.isNew("full")).isTrue();
    assertThat(attempt.isNew("full")).isFalse();
    assertThat(attempt.isNew("old")).isTrue();
  }
}
