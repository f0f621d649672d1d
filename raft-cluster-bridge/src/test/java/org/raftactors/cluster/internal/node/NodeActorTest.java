package org.raftactors.cluster.internal.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.cluster.typed.Join;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.Ports;
import org.raftactors.cluster.internal.map.bootstrap.Greeting;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PartitionTable;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.support.formation.ClusterView;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.FileTrees;

/** Bootstrap and formation over real remoting and real stores; the replicas are dummies. */
@Tag("release")
@Tag("nodes")
class NodeActorTest {

  private static final Duration LONG = Duration.ofSeconds(60);

  @TempDir Path directory;

  private final List<String> roster = Ports.roster("n1", "n2", "n3");
  private final List<TestNode> running = new ArrayList<>();

  private TestNode up(String id, String... config) {
    TestNode node = new TestNode(id, roster, directory, config);
    running.add(node);
    return node;
  }

  private void down(TestNode node) {
    running.remove(node);
    node.stop();
  }

  private void wipe(String id) {
    FileTrees.delete(directory.resolve(id));
  }

  @AfterEach
  void stopAll() {
    running.forEach(node -> node.system.terminate());
    running.forEach(TestNode::stop);
  }

  @Test
  void threeEmptyNodes_becomeOneClusterAndAMajorityComesBack() {
    TestNode n1 = up("n1");
    TestNode n2 = up("n2");
    assertThat(n1.state.started()).isNotDone();
    TestNode n3 = up("n3");
    String cluster = Await.done(n1.state.started());
    assertThat(Await.done(n2.state.started())).isEqualTo(cluster);
    assertThat(Await.done(n3.state.started())).isEqualTo(cluster);
    assertThat(n2.replicas).extracting(spec -> spec.self().value()).containsExactly(2L, 2L);
    assertThat(n2.replicas).extracting(spec -> spec.partition().value()).containsExactly(1L, 2L);
    assertThat(n2.replicas).allMatch(spec -> spec.clusterId().equals(cluster));
    List.of(n1, n2, n3).forEach(this::down);
    TestNode second = up("n2");
    await().atMost(LONG).until(() -> second.state.waitsFor().contains("[n1, n3]"));
    assertThat(second.state.started()).isNotDone();
    up("n3");
    assertThat(Await.done(second.state.started())).isEqualTo(cluster);
  }

  /** As a wrong setting of another node, or anybody on the network, may send them. */
  @Test
  void node_goesOn_afterNamesThatAreNone() {
    TestNode node = new TestNode("n1", Ports.roster("n1"), directory);
    running.add(node);
    Await.done(node.state.started());
    node.tell(
        new NodeCommand.JoinRequest(
            1, "n4", "s4", "h4", 4, 1, "n 2", Optional.empty(), Optional.empty()));
    node.tell(
        new NodeCommand.JoinRequest(
            1, "no id", "s4", "h4", 4, 1, "", Optional.empty(), Optional.empty()));
    Greeting greeting =
        new Greeting("no id", "s", List.of("n1"), 1, Optional.empty(), false, false, "");
    ClusterView view = new ClusterView(ClusterView.Standing.NONE, "x", List.of(), 0);
    node.tell(OwnHellos.toN1(1, 1, greeting, view, Optional.empty()));
    long asked = node.asked.get();
    await().atMost(LONG).until(() -> node.asked.get() > asked + 4);
    assertThat(node.state.stopped()).isNotDone();
  }

  @Test
  void node_startsAReplica_whenTheMapGivesItOne() {
    TestNode node = new TestNode("n1", Ports.roster("n1"), directory);
    running.add(node);
    Await.done(node.state.started());
    ClusterMap before = node.state.map();
    ReplicaId replica = new ReplicaId(1);
    MappedPartition jobs =
        new MappedPartition(
            new PartitionId(3),
            Optional.empty(),
            Optional.of("jobs"),
            1,
            new Genesis(List.of(replica), List.of()),
            List.of(new MappedReplica(replica, new NodeId("n1"), ReplicaRole.VOTER)),
            1);
    List<MappedPartition> all = new ArrayList<>(before.partitions().all());
    all.add(jobs);

    node.state.follow(PlainMaps.of(9, 2, before.nodes(), PartitionTable.of(all), 3));

    await().atMost(LONG).until(() -> node.state.partitions().containsKey(jobs.id()));
  }

  /**
   * An upgrade, node by node: the partitions run all the time, and the map comes with the second.
   */
  @Test
  void systemPartition_foundsTheMap_whenMostNodesHaveIt() {
    TestNode n1 = up("n1");
    TestNode n2 = TestNode.released("n2", roster, directory);
    running.add(n2);
    TestNode n3 = TestNode.released("n3", roster, directory);
    running.add(n3);
    for (TestNode node : running) {
      Await.done(node.state.started());
      assertThat(node.replicas).hasSize(2);
    }
    await().during(Duration.ofSeconds(2)).atMost(LONG).until(() -> n1.state.map().version() == 0);
    down(n2);
    TestNode upgraded = up("n2");
    // Then the upgraded nodes tell their release, which changes the map again.
    await()
        .atMost(LONG)
        .until(
            () ->
                n1.state.map().version() >= 1
                    && n1.state.map().partitions().equals(n3.state.map().partitions())
                    && upgraded.state.map().equals(n1.state.map()));
    assertThat(n3.state.map().version()).isZero();
    assertThat(n1.replicas).hasSize(2);
  }

  /** A node alone waits with its replicas, so there is time to fail. */
  @Test
  void store_isAskedAgain_whenItCannotNameItsJournals() {
    List<TestNode> first = List.of(up("n1"), up("n2"), up("n3"));
    first.forEach(node -> Await.done(node.state.started()));
    first.forEach(this::down);
    TestNode n1 = up("n1");
    await().atMost(LONG).until(() -> n1.state.waitsFor().contains("a majority"));
    n1.tell(new NodeCommand.JournalsUnknown("planned"));
    up("n2");
    Await.done(n1.state.started());
    assertThat(n1.replicas).hasSize(2);
  }

  @Test
  void nodeWithoutItsDisk_isRefusedWithTheReason() throws IOException {
    TestNode n1 = up("n1");
    up("n2");
    TestNode n3 = up("n3");
    Await.done(n1.state.started());
    Await.done(n3.state.started());
    down(n3);
    wipe("n3");
    TestNode back = up("n3");
    assertThat(Await.done(back.state.refused()).text())
        .contains("node n3", directory.resolve("n3").toString(), "does not start");
    assertThat(back.replicas).isEmpty();
    Await.done(back.state.stopped());
    assertThat(n1.state.refused()).isNotDone();
  }

  @Test
  void nodeWithTheDataOfAnother_isRefused() throws IOException {
    TestNode n1 = up("n1");
    TestNode n2 = up("n2");
    TestNode n3 = up("n3");
    for (TestNode node : List.of(n1, n2, n3)) {
      Await.done(node.state.started());
    }
    down(n2);
    down(n3);
    Files.move(directory.resolve("n2"), directory.resolve("was-n2"));
    Files.move(directory.resolve("n3"), directory.resolve("n2"));
    TestNode swapped = up("n2");
    assertThat(Await.done(swapped.state.refused()).text()).contains("is that of node n3");
    assertThat(swapped.replicas).isEmpty();
  }

  @Test
  void isolatedNode_formsNoClusterAndTheOthersJoinTheLeader() {
    TestNode n1 = up("n1");
    n1.leads.set(1);
    await().during(Duration.ofSeconds(1)).atMost(LONG).until(() -> n1.members() == 0);
    TestNode n2 = up("n2");
    TestNode n3 = up("n3");
    Await.done(n3.state.started());
    await().atMost(LONG).until(() -> n1.members() == 3 && n2.members() == 3 && n3.members() == 3);
    down(n3);
    TestNode back = up("n3");
    await().atMost(LONG).until(() -> back.members() >= 2);
  }

  /** The interval is 100 ms here, and at rest three times that. */
  @Test
  void hellos_areRare_whileAllNodesAreInOneCluster() {
    TestNode n1 = up("n1");
    TestNode n2 = up("n2");
    TestNode n3 = up("n3");
    n1.leads.set(1);
    Duration rest = Duration.ofMillis(250);
    await().atMost(LONG).until(() -> n1.members() == 3 && n2.members() == 3 && n3.members() == 3);
    await().atMost(LONG).until(() -> n2.lastHellosAreApart("n1", true, rest));
    down(n3);
    await().atMost(LONG).until(() -> n2.lastHellosAreApart("n1", false, rest));
    up("n3");
    await().atMost(LONG).until(() -> n2.lastHellosAreApart("n1", true, rest));
  }

  @Test
  void returningNode_formsNoClusterOfItsOwn() {
    TestNode n1 = up("n1");
    TestNode n2 = up("n2");
    TestNode n3 = up("n3");
    for (TestNode node : List.of(n1, n2, n3)) {
      Await.done(node.state.started());
    }
    List.of(n1, n2, n3).forEach(this::down);
    TestNode alone = up("n1");
    alone.leads.set(9);
    await().during(Duration.ofSeconds(2)).atMost(LONG).until(() -> alone.members() == 0);
    up("n2");
    await().atMost(LONG).until(() -> alone.members() == 2);
  }

  @Test
  void smallerPekkoCluster_givesWay_despiteItsLeader() {
    TestNode n1 = up("n1");
    TestNode n2 = up("n2", "raft-actors.node.form-cluster = off");
    TestNode n3 = up("n3", "raft-actors.node.form-cluster = off");
    n1.leads.set(1);
    await().atMost(LONG).until(() -> n1.members() == 1);
    Cluster second = Cluster.get(n2.system);
    second.manager().tell(Join.create(second.selfMember().address()));
    await().atMost(LONG).until(() -> n2.members() == 1);
    Cluster.get(n3.system).manager().tell(Join.create(second.selfMember().address()));
    await().atMost(LONG).until(() -> n3.members() == 2);
    assertThat(Await.done(n1.gaveWay).value()).isIn("n2", "n3");
  }
}
