package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.StorageFailure;

/** A start that reads its log again to rebuild the request ids of a state in its own storage. */
@Tag("long")
class StorageFailureInReplayTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  /** The replicas of a node share their storage, so another replica can make it fail any time. */
  @Test
  void storageFailure_isNotBlamedOnTheLog_whenReportedDuringTheReplay() {
    try (ReshapingCluster cluster = new ReshapingCluster(kit, 1, true)) {
      ReshapingNode node = cluster.node(1);
      String key = ReshapingCluster.keyIn(ReshapingCluster.KEPT);
      node.machines.rebuildable = true;
      cluster.start(1);
      cluster.count(1, 1, key, 1);
      node.crash();
      TestStore.of(node.spec(1).persistenceId())
          .beforeNextQuery(
              () -> node.machines.context(1).restart(new StorageFailure("the disk is full")));

      LoggingTestKit.warn("crashed and will be started again")
          .withCause(StorageFailure.class)
          .expect(
              kit.system(),
              () -> {
                node.start(1);
                return node;
              });

      assertThat(node.state(1, 1)).isEqualTo(Map.of(key, 1).toString());
      assertThat(node.machines.open).hasValue(1);
    }
  }

  @Test
  void start_needsNoReplay_whenASnapshotHasReplacedTheLogMeanwhile() throws IOException {
    try (ReshapingCluster cluster = new ReshapingCluster(kit, 3, true)) {
      ReshapingNode late = cluster.node(3);
      String key = ReshapingCluster.keyIn(ReshapingCluster.KEPT);
      cluster.start(1);
      cluster.count(1, 1, key, 1);
      late.state(1, 1);
      long lastIndex = late.status(1).lastIndex();
      late.crash();
      for (ReshapingNode other : List.of(cluster.node(1), cluster.node(2))) {
        while (other.status(1).snapshots().baseIndex() <= lastIndex + 10) {
          cluster.count(1, 1, key, 2);
          other.snapshot(1).close();
        }
      }
      TestStore journal = TestStore.of(late.spec(1).persistenceId());
      long lastBefore = journal.highest();
      late.machines.contexts.clear();
      late.machines.opens = false;

      late.start(1);
      TestPartition.await(
          () -> journal.events().stream().allMatch(event -> event.sequenceNr() > lastBefore));
      late.machines.opens = true;

      assertThat(late.state(1, 1)).isEqualTo(Map.of(key, 2).toString());
      assertThat(late.machines.contexts.stream().distinct()).as("incarnations").hasSize(1);
    }
  }
}
