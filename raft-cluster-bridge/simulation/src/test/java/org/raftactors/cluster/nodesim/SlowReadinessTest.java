package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;

/** A node lags, and takes almost as long for each answer as the asking node waits for it. */
@Tag("long")
class SlowReadinessTest {

  @Test
  void furtherLooksAtALaggingReplica_endInTime() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.node(3).device().hang();
      cluster.writing(true);
      cluster.pass(3);
      SimulatedProcess slow = cluster.node(3).process().process();
      slow.pause();
      cluster.world.every(
          Duration.ofMillis(2_500),
          () -> {
            slow.resume();
            cluster.world.after(Duration.ofMillis(100), slow::pause);
          });
      long asked = cluster.world.now();

      ClusterReadiness readiness =
          cluster.ask(cluster.node(1), at -> at.cluster().readiness(Set.of(new NodeId("n2"))));

      assertThat(readiness.ready()).isFalse();
      assertThat(Duration.ofNanos(cluster.world.now() - asked))
          .as(readiness::toString)
          .isLessThan(Duration.ofSeconds(9));
    }
  }
}
