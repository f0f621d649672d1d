package org.raftactors.cluster.scenarios.process;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.operations.status.ClusterReadiness;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.formation.Membership;
import org.raftactors.cluster.internal.support.formation.PekkoCluster;

@Tag("long")
class RollingRestartTest {

  private static final NodeId SECOND = new NodeId("n2");
  private static final NodeId THIRD = new NodeId("n3");

  @Test
  void cluster_knowsWhoMayStopAndIgnoresAnOldRelease(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      RealCluster.Running first = cluster.up("n1");
      RaftCluster operator = first.node().cluster();
      assertThatThrownBy(() -> done(operator.readiness(Set.of())))
          .hasCauseInstanceOf(IllegalStateException.class);
      cluster.up("n2");
      cluster.up("n3");
      cluster.awaitIntroduced();
      ClusterReadiness whole =
          await()
              .atMost(LONG)
              .until(() -> done(operator.readiness(Set.of(SECOND))), ClusterReadiness::ready);
      assertThat(whole.leaders()).hasSize(3).containsKey(ClusterMap.SYSTEM);
      assertThatThrownBy(() -> done(operator.readiness(Set.of(new NodeId("n9")))))
          .hasRootCauseMessage("there is no node n9: there are [n1, n2, n3]");

      cluster.down("n3");
      await().atMost(LONG).until(() -> done(operator.readiness(Set.of(THIRD))).ready());
      assertSecondMustWaitForThird(operator);

      greetAsFirstRelease(first, "n1");
      await()
          .atMost(LONG)
          .until(
              () ->
                  done(operator.explain())
                      .toString()
                      .contains("node n3 runs a release before 0.8.0"));
      assertSecondMustWaitForThird(operator);
    }
  }

  /** Sends the hello that n3 would send after a downgrade. */
  private static void greetAsFirstRelease(RealCluster.Running to, String name) {
    Map<String, String> stores = new TreeMap<>();
    mapOf(to.node()).nodes().forEach(node -> stores.put(node.id().value(), node.store()));
    NodeRecord record = new NodeRecord(done(to.started()).clusterId(), 2, stores, "");
    Greeting greeting =
        new Greeting(
            "n3",
            requireNonNull(stores.get("n3")),
            List.copyOf(stores.keySet()),
            2,
            Optional.of(record),
            true,
            false,
            "");
    ActorRefResolver.get(to.system())
        .resolveActorRef(to.system().address() + "/system/" + Addresses.NODE)
        .tell(
            new NodeCommand.Hello(
                NodeCommand.VERSION,
                name,
                1,
                System.nanoTime(),
                true,
                greeting,
                new PekkoCluster(Membership.of(to.system())).view(0),
                Optional.empty()));
  }

  private static void assertSecondMustWaitForThird(RaftCluster operator) {
    assertThat(done(operator.readiness(Set.of(SECOND))).ready()).isFalse();
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(done(operator.readiness(Set.of(SECOND))).problems())
                    .hasSize(3)
                    .allMatch(problem -> problem.contains("n3")));
  }
}
