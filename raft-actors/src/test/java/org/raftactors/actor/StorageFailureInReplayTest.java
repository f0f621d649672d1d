package org.raftactors.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.apache.pekko.actor.testkit.typed.javadsl.LoggingTestKit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.StorageFailure;

/** A start that reads its log again to rebuild the request ids of a state in its own storage. */
@Tag("long")
class StorageFailureInReplayTest {

  @RegisterExtension
  static final TestSystem kit = new TestSystem("pekko.actor.testkit.typed.filter-leeway = 60s");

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
}
