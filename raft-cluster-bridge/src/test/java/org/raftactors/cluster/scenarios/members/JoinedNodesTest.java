package org.raftactors.cluster.scenarios.members;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.typed.Cluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.fixtures.Cut;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.fixtures.Await;

/** Real nodes that join a cluster that exists, and leave it. */
@Tag("release")
@Tag("nodes")
class JoinedNodesTest {

  @TempDir private Path directory;

  private static boolean isGiven(RealCluster cluster, String node) {
    return map(cluster, "n1").partitions().all().stream()
        .anyMatch(partition -> partition.replicaOn(new NodeId(node)) != null);
  }

  private static ClusterMap map(RealCluster cluster, String node) {
    return mapOf(cluster.get(node).node());
  }

  @Test
  void deadNode_isReplaced_whileOthersWrite() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4", "n5")) {
      List<String> first = List.of("n1", "n2", "n3");
      first.forEach(id -> cluster.founder(id, first));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      cluster.put("n1", "a", "1");
      cluster.down("n2");
      cluster.wipe("n2");

      cluster.join("n4", "n2", "n1", "n3");
      cluster.put("n3", "b", "2");
      cluster.awaitMoved("n4", "n2", "n4");
      cluster.awaitReady();
      assertThat(cluster.read("n4", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");
      cluster.put("n4", "a", "3");
      await()
          .atMost(LONG)
          .until(
              () -> requireNonNull(map(cluster, "n3").node(new NodeId("n2"))).standing(),
              NodeStanding.GONE::equals);

      // The next one goes: the new node counts.
      cluster.down("n1");
      cluster.put("n4", "b", "4");
      assertThat(cluster.read("n3", "a", ReadLevel.LINEARIZABLE)).isEqualTo("3");
    }
  }

  @Test
  void node_joins_whileAFounderThatNeverWroteItsLevelIsDown() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      List<String> first = List.of("n1", "n2", "n3");
      cluster.founder("n1", first);
      cluster.founder("n2", first);
      // It answers hellos at once, but would write its level only after eight intervals.
      cluster.founder("n3", first, "raft-actors.node.hello-interval = 1m");
      cluster.all().forEach(each -> Await.done(each.started()));
      cluster.down("n3");

      assertThat(cluster.join("n4", "", "n1").started().toCompletableFuture()).succeedsWithin(LONG);
    }
  }

  /** Pekko would wait for the lost one, and neither take in the new one nor let others out. */
  @Test
  void lostNode_leavesThePekkoCluster_whenAnotherOneReplacesIt() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      List<String> first = List.of("n1", "n2", "n3");
      first.forEach(id -> cluster.founder(id, first, Cut.ENABLED));
      cluster.awaitReady();
      await().atMost(LONG).until(() -> membersUp(cluster, "n1").size() == 3);
      Cut.off(cluster.get("n2").system(), cluster.roster);

      cluster.join("n4", "n2", "n1", "n3");
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(membersUp(cluster, "n1"))
                      .containsExactlyInAnyOrder(
                          address(cluster, "n1"), address(cluster, "n3"), address(cluster, "n4")));
    }
  }

  private static List<Address> membersUp(RealCluster cluster, String seenBy) {
    List<Address> members = new ArrayList<>();
    for (Member member : Cluster.get(cluster.get(seenBy).system()).state().getMembers()) {
      if (member.status().equals(MemberStatus.up())) {
        members.add(member.address());
      }
    }
    return members;
  }

  private static Address address(RealCluster cluster, String id) {
    return cluster.get(id).system().address();
  }

  @Test
  void nodeThatJoins_goesOn_afterItWasKilledAnywhere() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      List<String> first = List.of("n1", "n2", "n3");
      first.forEach(id -> cluster.founder(id, first));
      cluster.awaitReady();
      cluster.put("n1", "a", "1");
      List<BooleanSupplier> stages =
          List.of(
              () -> true,
              () -> map(cluster, "n1").node(new NodeId("n4")) != null,
              () -> map(cluster, "n4").version() > 0,
              () -> isGiven(cluster, "n4"),
              () -> !done(cluster.get("n4").node().partitions()).isEmpty());
      for (BooleanSupplier stage : stages) {
        joinKillable(cluster);
        await().atMost(LONG).pollInterval(Duration.ofMillis(5)).until(stage::getAsBoolean);
        cluster.kill("n4");
      }

      joinKillable(cluster);
      cluster.awaitReady();
      await()
          .atMost(LONG)
          .until(
              () ->
                  done(cluster.get("n4").node().partitions()).stream()
                      .anyMatch(status -> status.voters().contains(status.replica())));
      assertThat(map(cluster, "n1").nodes()).hasSize(4);
      assertThat(cluster.read("n4", "a", ReadLevel.LINEARIZABLE)).isEqualTo("1");
    }
  }

  @Test
  void nodeThatJoins_isTold_whenItsListHasAWrongId() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n4")) {
      List<String> first = List.of("n1", "n2");
      first.forEach(id -> cluster.founder(id, first));
      cluster.awaitReady();
      String wrong = cluster.nodes(List.of("n1")).replace("n1@", "n2@");
      RealCluster.Running joining = cluster.up("n4", "raft-actors.node.join = on", wrong);
      assertThatThrownBy(() -> done(joining.started()))
          .hasMessageContaining("names n2@127.0.0.1")
          .hasMessageContaining("but node n1 is there");
    }
  }

  private static void joinKillable(RealCluster cluster) {
    String contacts = cluster.nodes(List.of("n2", "n3"));
    cluster.up("n4", "raft-actors.node.join = on", contacts, RealCluster.ABRUPT);
  }

  @Test
  void learner_servesReads_withoutAVote() {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4")) {
      List<String> first = List.of("n1", "n2", "n3");
      first.forEach(id -> cluster.founder(id, first));
      cluster.awaitReady();
      cluster.join("n4", "", "n1");
      cluster.awaitReady();
      NodeId node = new NodeId("n4");
      String key =
          Stream.of("a", "b", "c", "d", "e", "f", "g", "h")
              .filter(
                  each -> {
                    PartitionId partition = cluster.get("n4").node().partitionFor(each);
                    return requireNonNull(map(cluster, "n4").partition(partition)).replicaOn(node)
                        == null;
                  })
              .findFirst()
              .orElseThrow();
      PartitionId partition = cluster.get("n4").node().partitionFor(key);
      cluster.put("n1", key, "1");

      RaftCluster asked = cluster.get("n1").node().cluster();
      accepted(() -> asked.addLearner(partition, node));
      await()
          .atMost(LONG)
          .ignoreException(NoSuchElementException.class) // while none runs there
          .until(() -> cluster.status("n4", partition).appliedIndex() > 0);
      await()
          .atMost(LONG)
          .until(
              () ->
                  cluster.read("n4", key, new ReadLevel.Stale(Duration.ofSeconds(30))).equals("1"));
      String leader = cluster.awaitLeader(partition);
      assertThat(cluster.status(leader, partition).voters()).hasSize(3);
      assertThat(cluster.status(leader, partition).learners()).hasSize(1);
      await()
          .atMost(LONG)
          .until(() -> requireNonNull(map(cluster, "n1").partition(partition)).move().isEmpty());
      accepted(() -> asked.removeLearner(partition, node));
    }
  }
}
