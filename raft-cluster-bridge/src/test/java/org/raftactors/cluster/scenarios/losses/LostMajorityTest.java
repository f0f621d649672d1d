package org.raftactors.cluster.scenarios.losses;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.NodeMaps.mapOf;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.Propose;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeData;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.NodeStartException;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.Started;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.fixtures.StoppedStore;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition;
import org.raftactors.cluster.internal.operations.recovery.PlannedPartition.Loss;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.internal.operations.recovery.RecoveryRefusedException;
import org.raftactors.cluster.internal.operations.recovery.StoppedNodes;
import org.raftactors.cluster.internal.operations.recovery.SurvivorReport;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.support.util.KeySpace;

/** Recoveries of real stores, and the nodes that return afterwards. */
@Tag("release")
@Tag("nodes")
class LostMajorityTest {

  private static final List<String> FIRST = List.of("n1", "n2", "n3");
  private static final String NONE = "(none)";
  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);

  @TempDir private Path directory;

  private ClusterRecovery node(String id) {
    return ClusterRecovery.of(directory.resolve(id));
  }

  private RecoveryPlan plan(Set<PartitionId> accepted, String... ids) throws IOException {
    List<SurvivorReport> reports = new ArrayList<>();
    for (String id : ids) {
      reports.add(node(id).collect());
    }
    return ClusterRecovery.plan(reports, accepted);
  }

  /** Makes a key of a partition. */
  private static String key(String name, PartitionId partition) {
    KeySpace keys = new KeySpace(2);
    return IntStream.range(0, 100)
        .mapToObj(i -> name + i)
        .filter(
            key ->
                Long.compareUnsigned(keys.position(key), keys.firstPosition(P2)) < 0
                    == partition.equals(P1))
        .findFirst()
        .orElseThrow();
  }

  /** Writes to both partitions, and waits until a node has it. */
  private static void put(RealCluster cluster, String node, String name) {
    for (PartitionId partition : List.of(P1, P2)) {
      // An id would raise the level, by which a test tells that no node was admitted.
      cluster.putWithoutId(node, key(name, partition), name);
    }
    assertHas(cluster, node, name);
  }

  private static void assertHas(RealCluster cluster, String node, String... names) {
    for (String name : names) {
      assertThat(read(cluster, node, name)).containsOnly(name);
    }
  }

  private static List<String> read(RealCluster cluster, String node, String name) {
    return Stream.of(P1, P2)
        .map(partition -> cluster.read(node, key(name, partition), ReadLevel.LINEARIZABLE))
        .toList();
  }

  private static void assertStops(RealCluster cluster, String id, String sentence) {
    ActorSystem<?> system = cluster.get(id).system();
    done(system.getWhenTerminated());
    assertThat(CoordinatedShutdown.get(system).getShutdownReason().orElseThrow())
        .isInstanceOfAny(RaftNode.Refused.class, RaftNode.NotStarted.class)
        .asString()
        .contains(sentence);
    cluster.down(id);
  }

  private static void awaitReplicas(RealCluster cluster, String seenBy, int count) {
    await()
        .atMost(LONG)
        .untilAsserted(
            () ->
                assertThat(mapOf(cluster.get(seenBy).node()).partitions().all())
                    .allMatch(each -> each.replicas().size() == count && each.move().isEmpty()));
  }

  private static void assertRefused(ThrowingCallable step, String reason) {
    assertThatThrownBy(step)
        .isInstanceOf(RecoveryRefusedException.class)
        .hasMessageContaining(reason);
  }

  private void assertUndamaged(String id) throws IOException {
    try (NodeData data = NodeData.open(directory.resolve(id))) {
      assertThat(data.verify()).noneMatch(Finding::isDamage);
    }
  }

  @Test
  void oneOfThree_fencesTheOthersAndGrowsBack() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4", "n5")) {
      FIRST.forEach(id -> cluster.founder(id, FIRST));
      cluster.awaitReady();
      put(cluster, "n1", "early");
      done(cluster.get("n1").node().takeSnapshot(P1, LONG));
      put(cluster, "n1", "late");
      String oldId = done(cluster.get("n1").started()).clusterId();
      assertThatThrownBy(node("n1")::collect).hasMessageContaining("in use");
      cluster.down("n1");
      put(cluster, "n2", "without");

      RecoveryPlan plan = recoverDespiteCrashes(cluster);
      cluster.founder("n1", FIRST, "raft-actors.node.cluster-id = \"" + oldId + "\"");
      assertStops(cluster, "n2", "node n2 was declared lost");
      assertStops(cluster, "n3", "node n3 was declared lost");
      cluster.awaitReady();
      actAsTheOldCluster(cluster.get("n1"), oldId);
      assertHas(cluster, "n1", "early", "late");
      assertThat(read(cluster, "n1", "without")).containsOnly(NONE);
      assertThat(read(cluster, "n1", "open")).containsExactly(NONE, "open");
      put(cluster, "n1", "after");
      cluster.wipe("n3");
      cluster.founder("n3", FIRST);
      assertStops(cluster, "n3", "which was recovered from nodes [n1]");
      assertThat(read(cluster, "n1", "foreign")).containsOnly(NONE);
      assertThat(mapOf(cluster.get("n1").node()).named("n9")).isNull();

      cluster.down("n1");
      CompletionStage<Started> again = cluster.founder("n2", FIRST).started(); // nobody can tell it
      assertThatThrownBy(() -> done(again))
          .cause()
          .isInstanceOfSatisfying(
              NodeStartException.class, e -> assertThat(e.isRemoved()).isTrue());
      assertStops(cluster, "n2", "node n2 was declared lost");
      assertRefused(() -> node("n2").apply(plan), "none of its survivors");
      assertThat(node("n1").apply(plan)).isFalse();
      assertRefused(node("n1")::clean, "not known to have a second replica");
      growBackAndLoseAgain(cluster);
    }
  }

  private RecoveryPlan recoverDespiteCrashes(RealCluster cluster) throws IOException {
    Path data = directory.resolve("n1");
    RecoveryPlan outdated = plan(Set.of(), "n1");
    assertRefused(
        () -> StoppedNodes.applyWhileItGrows(data, outdated, P2, key("open", P2) + "=open"),
        "has changed a moment ago");
    Map<Path, Integer> before = StoppedNodes.contents(data);
    assertRefused(() -> node("n1").apply(outdated), "its logs have changed");
    RecoveryPlan plan = plan(Set.of(), "n1");
    RecoveryPlan other = plan(Set.of(), "n1");
    assertThat(node("n1").check(plan)).isTrue();
    assertThat(node("n1").collect().toJson())
        .as("both sets of voters")
        .contains("[ 1, 2, 3 ], [ 8, 9 ]");
    assertThat(StoppedNodes.contents(data)).isEqualTo(before);
    assertThat(plan.lost()).extracting(NodeId::value).containsExactly("n2", "n3");
    assertThat(plan.partitions()).extracting(PlannedPartition::loss).containsOnly(Loss.POSSIBLE);

    for (String step : List.of("copy of p1", "fence", "notes")) {
      StoppedNodes.crashAfter(step, data, plan);
    }
    cluster.founder("n1", FIRST);
    assertStops(cluster, "n1", "or not to the end");
    assertRefused(() -> node("n1").apply(other), "stopped for another plan");
    assertThat(node("n1").apply(plan)).isTrue();
    assertRefused(() -> node("n1").apply(other), "another plan was applied");
    assertRefused(node("n1")::clean, "does not run in the recovered cluster");
    assertUndamaged("n1");
    return plan;
  }

  /**
   * Sends what old nodes may send before they hear of the recovery: a write, a dismissal, a
   * question.
   */
  private static void actAsTheOldCluster(RealCluster.Running to, String oldId) {
    ActorRefResolver resolver = ActorRefResolver.get(to.system());
    String path = to.system().address() + "/system/raft-node";
    resolver
        .resolveActorRef(path + "/p-1")
        .tell(
            Propose.of(
                Register.APPLICATION.codecs().command(),
                key("foreign", P1) + "=x",
                to.system().ignoreRef()));
    MappedNode own = Objects.requireNonNull(mapOf(to.node()).named("n1"));
    ActorRef<NodeCommand> node = resolver.resolveActorRef(path);
    node.tell(
        new NodeCommand.JoinAnswer(
            1,
            "n2",
            "n1",
            own.store(),
            Optional.empty(),
            Optional.empty(),
            true,
            false,
            "left",
            Optional.empty()));
    await()
        .atMost(LONG)
        .until(() -> Objects.requireNonNull(mapOf(to.node()).named("n1")).level() > 0);
    node.tell(
        new NodeCommand.JoinRequest(
            1,
            "n9",
            "s9",
            "127.0.0.1",
            to.system().address().getPort().orElseThrow(),
            1,
            "",
            Optional.of(oldId),
            Optional.empty()));
  }

  private void growBackAndLoseAgain(RealCluster cluster) throws IOException {
    cluster.founder("n1", FIRST);
    cluster.join("n4", "", "n1");
    cluster.join("n5", "n3", "n1");
    cluster.awaitReady();
    awaitReplicas(cluster, "n1", 3);
    cluster.down("n1");
    put(cluster, "n4", "grown");
    assertThat(node("n1").clean()).isEqualTo(3);
    assertThat(node("n1").clean()).isZero();
    assertUndamaged("n1");
    cluster.down("n4");
    cluster.down("n5");

    node("n4").apply(plan(Set.of(), "n4"));
    cluster.join("n4", "", "n1");
    cluster.awaitReady();
    assertHas(cluster, "n4", "early", "late", "after", "grown");
    cluster.founder("n1", FIRST);
    assertStops(cluster, "n1", "node n1 was declared lost");
  }

  @Test
  void twoOfFive_keepTheBestLogOfEachPartition() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3", "n4", "n5")) {
      List.of("n1", "n2", "n3", "n4", "n5").forEach(cluster::up);
      cluster.awaitReady();
      put(cluster, "n2", "early");
      cluster.putWithoutId("n2", key("rotten", P1), "to-be-damaged");
      put(cluster, "n2", "both");
      cluster.down("n2");
      put(cluster, "n4", "late");
      cluster.all().forEach(each -> done(each.node().stop()));
      List.of("n1", "n3", "n4", "n5").forEach(cluster::down);
      try (StoppedStore store = new StoppedStore(directory.resolve("n4"))) {
        store.damage("to-be-damaged");
      }
      assertThat(plan(Set.of(), "n4").unaccepted()).containsExactly(P1);
      node("n4").apply(plan(Set.of(P1), "n4")); // too early: it is given up before a start

      RecoveryPlan plan = plan(Set.of(), "n2", "n4");
      assertThat(plan.partitions()).extracting(PlannedPartition::node).endsWith("n2", "n4");
      node("n4").apply(plan);
      cluster.up("n4");
      cluster.up("n2");
      assertStops(cluster, "n2", "is a survivor in recovery plan " + plan.id());
      node("n2").apply(plan);
      cluster.up("n2");
      cluster.awaitReady();
      awaitReplicas(cluster, "n2", 2);
      for (String id : List.of("n2", "n4")) {
        assertHas(cluster, id, "early", "both");
        assertThat(read(cluster, id, "late")).containsExactly(NONE, "late");
      }
    }
  }

  @Test
  void olderLog_hasToBeAccepted_ifADamagedOneProvesLaterCommits() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2", "n3")) {
      String compact = "raft-actors.partition { snapshots-kept = 1, log-kept-entries = 1 }";
      FIRST.forEach(id -> cluster.up(id, compact));
      cluster.awaitReady();
      put(cluster, "n2", "early");
      cluster.down("n2");
      put(cluster, "n1", "late");
      long late = cluster.status("n1", P1).lastIndex();
      // One snapshot may not do: n1 may lag as a follower, or still keep its log for n2.
      await()
          .atMost(LONG)
          .until(
              () -> {
                put(cluster, "n1", "late");
                done(cluster.get("n1").node().takeSnapshot(P1, LONG));
                return cluster.status("n1", P1).snapshots().baseIndex() >= late;
              });
      put(cluster, "n1", "last"); // makes the base and the commit durable
    }
    Files.move(directory.resolve("n1/snapshots"), directory.resolve("elsewhere"));

    RecoveryPlan plan = plan(Set.of(), "n1", "n2");
    // The system partition takes snapshots by itself, and may have lost one, too.
    assertThat(plan.unaccepted()).contains(P1).doesNotContain(P2);
    assertThat(plan.describe())
        .anyMatch(line -> line.matches(".*p1: keeps the log of n2 .*committed up to index.*"));
  }

  @Test
  void partitionWithoutSurvivor_beginsEmpty_onceThatIsAccepted() throws Exception {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      List.of("n1", "n2").forEach(cluster::up);
      cluster.awaitReady();
      cluster.awaitIntroduced();
      RaftCluster operator = cluster.get("n1").node().cluster();
      accepted(() -> operator.replicate(1));
      awaitReplicas(cluster, "n1", 1);
      put(cluster, "n1", "early");
      PartitionId gone = cluster.get("n1").node().partition(P1).isPresent() ? P2 : P1;
      List.of("n1", "n2").forEach(cluster::down);

      RecoveryPlan unaccepted = plan(Set.of(), "n1");
      assertThat(unaccepted.unaccepted()).containsExactly(gone);
      assertRefused(() -> node("n1").apply(unaccepted), "for certain");
      node("n1").apply(plan(Set.of(gone), "n1"));
      node("n2").apply(plan(Set.of(P1, P2), "n2")); // another plan: another cluster
      List.of("n1", "n2").forEach(cluster::up);
      cluster.awaitReady();
      assertThat(read(cluster, "n1", "early")).containsExactlyInAnyOrder(NONE, "early");
      put(cluster, "n2", "apart");
      assertThat(read(cluster, "n1", "apart")).containsOnly(NONE);
    }
  }
}
