package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ReshapingCluster.CHILD;
import static org.raftactors.internal.actor.ReshapingCluster.KEPT;
import static org.raftactors.internal.actor.ReshapingCluster.MOVED;
import static org.raftactors.internal.actor.ReshapingCluster.SECOND;
import static org.raftactors.internal.actor.TestPartition.await;

import java.io.IOException;
import java.util.List;
import org.apache.pekko.Done;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.apply.WriteDigest;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.support.monitoring.WriteAlarms;
import org.raftactors.snapshot.SnapshotStore;

/** Splits and merges pass a difference in the written state on, and do not hide it. */
@Tag("long")
class ReshapedWriteDigestTest {
  @RegisterExtension static final TestSystem kit = new TestSystem();

  private static Attachment split(ReshapingCluster cluster) {
    return new Attachment.Split(1, CHILD, KEPT, MOVED, cluster.ids, List.of());
  }

  private static WriteDigest writesIn(SnapshotStore.Content snapshot) throws IOException {
    return ForeignSnapshot.open("newest", snapshot).exactlyOnceState(0).writes();
  }

  @Test
  void split_comparesTheParentsWrites() {
    try (ReshapingCluster cluster = new ReshapingCluster(kit, 3, false)) {
      cluster.start(1);
      long index =
          cluster
              .send(
                  1,
                  1,
                  new ExactlyOnceEntry.Once(
                      5,
                      new Id(1, 1),
                      0,
                      ExactlyOnceClient.HOUR,
                      ExactlyOnceClient.body("differing")))
              .index();

      cluster.nodes.forEach(node -> node.startsChildren = false);
      cluster.reshape(1, 1, 2, split(cluster));

      WriteAlarms alarms = WriteAlarms.get(kit.system());
      await(() -> !alarms.lastWriteDifference().isEmpty());
      assertThat(alarms.lastWriteDifference())
          .contains("first entry that differs is " + index + ".");
    }
  }

  @Test
  void childAndSurvivor_takeOverTheDigests() throws IOException {
    try (ReshapingCluster cluster = new ReshapingCluster(kit, 1, false)) {
      ReshapingNode node = cluster.node(1);
      cluster.settled.complete(Done.done());
      cluster.start(1);
      cluster.start(2);
      cluster.count(1, 1, "reported", 1);
      cluster.count(2, 1, "reported too", 1);
      WriteDigest own = writesIn(node.snapshot(1));
      cluster.reshape(2, 1, 2, new Attachment.Seal(1, 1));
      node.awaitHeard("p2 saved 2");
      SnapshotStore.Content sealed = node.snapshot(2);
      WriteDigest source = writesIn(sealed);
      node.stage(new MergeSource(new PartitionId(2), 2), sealed);

      cluster.reshape(1, 1, 3, new Attachment.Absorb(1, 2, 2, SECOND, 0));
      node.awaitHeard("p1 saved 3");
      WriteDigest merged = writesIn(node.snapshot(1));
      cluster.reshape(1, 3, 4, split(cluster));
      await(() -> node.replica(CHILD).isPresent());

      assertThat(source.hasBegun()).isTrue();
      assertThat(merged).isEqualTo(own.absorbed(source)).isNotEqualTo(own);
      assertThat(writesIn(node.snapshot(CHILD))).isEqualTo(merged);
    }
  }
}
