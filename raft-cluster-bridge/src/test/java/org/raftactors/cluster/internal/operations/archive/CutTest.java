package org.raftactors.cluster.internal.operations.archive;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.archive.LogEnd;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.commands.backup.BackupLayout;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;

class CutTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final Layout LAYOUT = layout(1);
  private static final Configuration THREE = Configuration.ofVoters(ids(1, 2, 3));
  private static final LogPosition END = new LogPosition(7, 2);

  private static Layout layout(long lastPartition) {
    var member = new BackupLayout.Member(P1, 1, 0, -1, "");
    return new Layout(1, lastPartition, List.of(new Layout.Place(member, false)));
  }

  private static List<ReplicaId> ids(long... values) {
    return LongStream.of(values).mapToObj(ReplicaId::new).toList();
  }

  private static WriteGate.Opened node(int id, LogPosition end, boolean unbroken, boolean isSure) {
    return new WriteGate.Opened(unbroken, List.of(new LogEnd(P1, new ReplicaId(id), end, isSure)));
  }

  private static WriteGate.Opened node(int id, LogPosition end) {
    return node(id, end, true, true);
  }

  private static Optional<String> judge(
      LogPosition archived, Configuration members, WriteGate.Opened... nodes) {
    return new Cut(List.of(nodes))
        .objection(LAYOUT, LAYOUT, any -> new SnapshotBase(archived, members));
  }

  @Test
  void majority_givesAPointAtTheHighestTermAndThenIndex() {
    assertThat(judge(END, THREE, node(1, new LogPosition(9, 1)), node(2, END))).isEmpty();
    assertThat(judge(END, THREE, node(1, END), node(3, new LogPosition(6, 2)))).isEmpty();
  }

  @Test
  void brokenPauseOrUnsureEnd_givesNeitherATargetNorAVote() {
    LogPosition later = new LogPosition(8, 2);
    for (var third : List.of(node(3, later, false, true), node(3, later, true, false))) {
      assertThat(judge(END, THREE, node(1, END), node(2, END), third)).isEmpty();
      assertThat(judge(END, THREE, node(1, END), third)).get().asString().contains("only [r1]");
      assertThat(new Cut(List.of(third)).target(P1)).isEqualTo(later);
    }
  }

  @Test
  void otherCommittedEntry_givesNoPoint() {
    for (LogPosition archived : List.of(new LogPosition(7, 3), new LogPosition(6, 2))) {
      assertThat(judge(archived, THREE, node(1, END), node(2, END))).isPresent();
    }
    assertThat(judge(LogPosition.ZERO, THREE, node(1, LogPosition.ZERO), node(2, LogPosition.ZERO)))
        .isPresent();
  }

  @Test
  void jointConfiguration_needsBothMajorities() {
    var joint = new Configuration(ids(1, 4, 5), ids(), ids(1, 2, 3), 5, Fence.INITIAL);

    assertThat(judge(END, joint, node(1, END), node(2, END), node(3, END))).isPresent();
    assertThat(judge(END, joint, node(1, END), node(4, END), node(5, END))).isPresent();
    assertThat(judge(END, joint, node(1, END), node(2, END), node(4, END))).isEmpty();
  }

  @Test
  void changedLayoutOrFence_givesNoPoint() {
    Cut cut = new Cut(List.of(node(1, END), node(2, END)));
    assertThat(cut.objection(LAYOUT, layout(2), any -> new SnapshotBase(END, THREE))).isPresent();

    for (Fence fence : List.of(new Fence(2, false), new Fence(1, true))) {
      assertThat(judge(END, THREE.withFence(fence), node(1, END), node(2, END))).isPresent();
    }
  }
}
