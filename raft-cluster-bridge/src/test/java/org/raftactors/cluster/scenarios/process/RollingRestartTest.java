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
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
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
  void cluster_knowsWhoMayStopAndWhoWentBack(@TempDir Path directory) {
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

      await()
          .atMost(LONG)
          .until(
              () -> {
                // A node without this hello would write the earlier level into the map again.
                greetAsFirstRelease(cluster.get("n2"), "n2");
                greetAsFirstRelease(first, "n1");
                return requireNonNull(mapOf(first.node()).node(THIRD)).level() == 0;
              });
      assertThat(
              List.of(
                  operator.drain(SECOND),
                  operator.leave(SECOND),
                  operator.leaveAnyway(SECOND),
                  operator.replicate(2)))
          .allSatisfy(
              change -> assertThat(done(change).toString()).contains("OLDER_RELEASE", "node n3"));
      ClusterPartitions partitions = operator.partitions();
      PartitionId one = new PartitionId(1);
      assertThat(List.of(partitions.split(one), partitions.merge(one, new PartitionId(2))))
          .allSatisfy(
              change ->
                  assertThat(done(change))
                      .isInstanceOf(PartitionChange.Refused.class)
                      .asString()
                      .contains("OLDER_RELEASE", "node n3"));
      assertThat(operator.level()).isZero();

      // After a restart, n1 has not heard n3, and must not take it for upgraded.
      cluster.down("n1");
      RaftCluster restarted = cluster.up("n1").node().cluster();
      done(cluster.get("n1").started());
      assertThat(List.of(restarted.leaveAnyway(THIRD), restarted.leave(THIRD)))
          .allSatisfy(
              change ->
                  assertThat(done(change).toString())
                      .contains("OLDER_RELEASE", "node n3", "replaces"));
      assertThat(restarted.level()).isZero();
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
