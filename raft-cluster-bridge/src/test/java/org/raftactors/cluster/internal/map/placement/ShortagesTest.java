package org.raftactors.cluster.internal.map.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.system.Fleet.node;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.Fleet;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.core.membership.ReplicaId;

/** Reports of n2 while a partition of 100 bytes moves, with a patience of 60 ns. */
class ShortagesTest {

  private final Fleet fleet = new Fleet(1, "", "", "");
  private Shortages shortages = Shortages.NONE;

  ShortagesTest() {
    fleet.apply(
        new SystemCommand.Assign(
            0, new PartitionId(1), Optional.empty(), Optional.of(new ReplicaId(3))));
  }

  private boolean endsAfter(long now, long room, boolean started) {
    NodeReport report =
        new NodeReport(node(2), started, room, true, List.of(), 60, 40, false, Optional.empty());
    shortages =
        shortages.after(
            List.of(fleet.partition(1)),
            new Reports(List.of(report), true),
            Duration.ofNanos(60),
            now);
    return shortages.endsMove(fleet.partition(1).move().orElseThrow(), node(2));
  }

  @Test
  void fullDisk_endsTheOpenMoveAtOnce_unlessItsNodeStarts() {
    assertThat(endsAfter(0, 0, false)).isFalse();
    assertThat(endsAfter(1, 0, true)).isTrue();
    assertThat(shortages.endsMove(new Move(2), node(2))).as("a later move").isFalse();
  }

  @Test
  void tooLittleRoom_endsAMove_whenItLasts() {
    assertThat(endsAfter(0, 100, true)).isFalse();
    assertThat(endsAfter(30, 101, true)).isFalse();
    assertThat(endsAfter(60, 100, true)).isFalse();
    assertThat(endsAfter(120, 100, true)).isTrue();
  }
}
