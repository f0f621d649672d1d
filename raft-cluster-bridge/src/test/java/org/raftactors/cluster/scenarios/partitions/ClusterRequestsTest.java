package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.Cut;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.formation.ClusterView;

/** Requests to the cluster as a program makes them: their stages, refusals and freshness. */
@Tag("release")
@Tag("nodes")
class ClusterRequestsTest {

  private static final List<String> FIRST = List.of("n1", "n2", "n3");
  private static final NodeId N2 = new NodeId("n2");
  private static final ClusterChange ACCEPTED = new ClusterChange.Accepted();

  @TempDir private Path directory;
  private RealCluster cluster;

  @BeforeEach
  void start() {
    cluster = new RealCluster(directory, "n1", "n2", "n3", "n4", "n5");
    FIRST.forEach(id -> cluster.founder(id, FIRST, Cut.ENABLED));
    cluster.awaitReady();
    cluster.awaitIntroduced();
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  private RaftCluster at(String node) {
    return cluster.get(node).node().cluster();
  }

  @Test
  @DisplayName("S-6: a joining node is told why it is refused")
  void nodes_joinAreDrainedAndLeave_unlessTheyReplaceAnUnknownNode() {
    cluster.join("n5", "n9", "n1");
    assertThatThrownBy(() -> done(cluster.get("n5").started()))
        .cause()
        .isInstanceOf(NodeStartException.class)
        .hasMessageContaining("n9");
    cluster.down("n5");

    cluster.join("n4", "", "n1");
    cluster.awaitReady("n4");
    assertThat(done(cluster.get("n4").node().partitions())).isNotEmpty();

    accepted(() -> at("n1").drain(N2));
    await()
        .atMost(LONG)
        .until(() -> !done(at("n1").readiness(Set.of())).leaders().containsValue(N2));

    accepted(() -> at("n1").leave(N2));
    await()
        .atMost(LONG)
        .until(() -> done(at("n1").nodes()).get(1).state() == ClusterNode.State.GONE);

    helloOfTheFirstRelease("n2", "n1");
    assertThat(done(at("n1").nodes()).get(0).report()).as("n1 has survived it").isPresent();
  }

  /** Such a hello names no address, and none is known of a node that has left. */
  private void helloOfTheFirstRelease(String from, String to) {
    RealCluster.Running receiver = cluster.get(to);
    String store = Objects.requireNonNull(mapOf(receiver.node()).named(from)).store();
    ActorRefResolver.get(receiver.system())
        .resolveActorRef(receiver.system().address() + "/system/raft-node")
        .tell(
            new NodeCommand.Hello(
                1,
                to,
                7,
                1,
                false,
                new Greeting(from, store, FIRST, 2, Optional.empty(), true, false, ""),
                new ClusterView(ClusterView.Standing.NONE, "", List.of(), 0),
                Optional.empty()));
  }

  @Test
  void nodeWithAnOldMap_answersByTheNewOne() {
    accepted(() -> at("n3").data().put("mode", "old"));
    Cut cut = Cut.off(cluster.get("n3").system(), cluster.roster);
    accepted(() -> at("n1").drain(N2));
    accepted(() -> at("n1").data().put("mode", "new"));
    CompletionStage<ClusterChange> undrained = at("n3").undrain(N2);
    CompletionStage<Optional<String>> mode = at("n3").data().get("mode");
    cut.heal();
    assertThat(done(mode)).contains("new");
    assertThat(done(undrained)).isEqualTo(ACCEPTED);
    await().atMost(LONG).until(() -> done(at("n1").nodes()).get(1).mayLead());

    for (int length : List.of(4_097, 1_000_000)) {
      assertThat(done(at("n1").data().put("mode", "x".repeat(length))))
          .isInstanceOfSatisfying(
              ClusterChange.Refused.class,
              refused -> assertThat(refused.reason()).isEqualTo(ClusterChange.Reason.INVALID));
    }
    accepted(() -> at("n1").data().put("mode", ""));
    assertThat(done(at("n2").data().get("mode"))).isEmpty();
  }
}
