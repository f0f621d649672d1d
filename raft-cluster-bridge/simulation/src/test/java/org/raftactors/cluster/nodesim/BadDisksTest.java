package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.judges.VoterChanges;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.SnapshotEffort;

/** A node answers, although its disk hangs, fails, or is slow or full. */
@Tag("long")
class BadDisksTest {

  private static final Map<String, Object> SOON = Map.of("raft-actors.node.repair-after", "10s");

  private SteeredCluster cluster;

  /** Starts three founders, and further nodes that get no replicas. */
  private void start(int spares, Map<String, Object> settings) {
    cluster = new SteeredCluster(3, settings);
    var unused = new VoterChanges(cluster.site);
    cluster.start();
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().balance(false));
    for (int i = 0; i < spares; i++) {
      Machine spare = NodeCall.join(cluster.site, null);
      await(() -> cluster.site.serving().contains(spare));
    }
    cluster.pass(10);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3})
  void lowerFactor_removesTheVoterOnAnIdleDiskThatHangs(int hanging) {
    start(0, Map.of());
    cluster.node(hanging).device().hang();
    cluster.pass(6);

    cluster.ask(cluster.node(hanging % 3 + 1), node -> node.cluster().replicate(2));

    awaitVoters(
        Stream.of(1, 2, 3)
            .filter(each -> each != hanging)
            .map(each -> "n" + each)
            .toArray(String[]::new));
  }

  @Test
  void leavingNode_keepsItsVoters_whileAnotherDiskHangs() {
    start(0, Map.of());
    cluster.node(2).device().hang();
    cluster.pass(6);

    cluster.ask(cluster.node(1), node -> node.cluster().leaveAnyway(new NodeId("n3")));
    cluster.writing(true);
    cluster.pass(20);

    assertThat(cluster.leaders()).isSubsetOf("n1", "n3");
    assertThat(
            cluster
                .ask(cluster.node(1), node -> node.cluster().readiness(Set.of(new NodeId("n3"))))
                .problems())
        .isNotEmpty();
  }

  @Test
  void lowerFactor_prefersASlowDiskToAFullDisk() {
    start(0, Map.of());
    cluster.node(3).room().ofTheStore().setFreeSpace(Room.RESERVE / 4);
    slowDown(2);

    cluster.ask(cluster.node(1), node -> node.cluster().replicate(2));

    awaitVoters("n1", "n2");
  }

  @Test
  void repair_passesOverASpareWhoseDiskHangs() {
    start(2, SOON);
    cluster.node(4).device().hang();

    cluster.node(3).hold();

    awaitVoters("n1", "n2", "n5");
  }

  @Test
  void nodeThatHasLeftWithAHangingDisk_doesNotBlameTheNetwork() {
    start(1, SOON);
    Machine spare = cluster.node(4);
    spare.device().hang();
    cluster.ask(cluster.node(1), node -> node.cluster().leaveAnyway(new NodeId("n4")));
    await(() -> map().node(new NodeId("n4")).standing() == NodeStanding.GONE);
    cluster.pass(20);

    assertThat(cluster.ask(spare, node -> node.cluster().explain()).findings())
        .extracting(each -> each.code())
        .contains("disk-slow")
        .doesNotContain("network-cut", "one-way-cut");
  }

  @Test
  void replacement_ends_despiteASpareWhoseDiskHangs() {
    start(1, Map.of());
    cluster.node(4).device().hang();
    cluster.node(3).hold();
    cluster.pass(5);

    NodeCall.join(cluster.site, cluster.node(3));

    awaitVoters("n1", "n2", "n5");
    await(() -> map().node(new NodeId("n3")).standing() == NodeStanding.GONE);
    Machine further = NodeCall.join(cluster.site, null);
    await(() -> cluster.site.serving().contains(further));
  }

  @ParameterizedTest
  @ValueSource(strings = {"hangs", "fails", "is full"})
  void voter_isReplaced_whenItsIdleDiskStoresNothing(String fault) {
    start(1, SOON);

    switch (fault) {
      case "hangs" -> cluster.node(3).device().hang();
      case "fails" -> cluster.node(3).device().fail();
      default -> cluster.node(3).room().ofTheStore().setFreeSpace(Room.RESERVE / 4);
    }

    awaitVoters("n1", "n2", "n4");
  }

  @Test
  void map_survivesTheLossOfANode_afterAnotherDiskHasStayedFull() {
    start(1, SOON);
    cluster.node(3).room().ofTheStore().setFreeSpace(Room.RESERVE / 4);
    awaitVoters("n1", "n2", "n4");
    cluster.pass(10);
    cluster.node(2).hold();
    cluster.pass(5);

    NodeCall.join(cluster.site, cluster.node(2));

    awaitVoters("n1", "n4", "n5");
  }

  @Test
  void slowMove_survivesOneLongWriteOnItsTarget() {
    start(1, Map.of());
    PartitionId id = new PartitionId(1);
    NodeId target = new NodeId("n4");
    String director = cluster.explain().partitions().get(0).leader().orElseThrow().value();
    Machine leader = cluster.node(director.equals("n2") ? 1 : 2);
    cluster.transfer(1, id.value(), leader.nodeId());
    cluster
        .site
        .network()
        .add(Network.Fault.cut(Set.of(leader.name()), Set.of(cluster.node(4).name())));
    cluster.ask(
        cluster.node(3), node -> node.cluster().partitions().move(id, new NodeId("n3"), target));
    cluster.pass(12);
    assertThat(map().partition(id).move()).isPresent();

    cluster.node(4).device().hang();
    cluster.ask(cluster.node(3), node -> node.cluster().drain(new NodeId("n3")));
    cluster.pass(3);
    cluster.node(4).device().resume();
    cluster.site.network().heal();

    await(() -> map().partition(id).move().isEmpty());
    assertThat(map().partition(id).replicaOn(target)).isNotNull();
  }

  @Test
  void waitingRemoval_ends_byTheAdviceOfExplain() {
    start(0, SOON);
    slowDown(2);
    cluster.ask(cluster.node(1), node -> node.cluster().leaveAnyway(new NodeId("n3")));
    cluster.pass(30);

    assertThat(cluster.findings("move-waits"))
        .isNotEmpty()
        .allSatisfy(
            finding -> {
              assertThat(finding.text()).contains("n2 has a very slow disk");
              assertThat(finding.remedy()).contains("`stay n3`").doesNotContain("`cancel`");
            });
    cluster.ask(cluster.node(1), node -> node.cluster().stay(new NodeId("n3")));

    awaitVoters("n1", "n3");
  }

  @ParameterizedTest
  @CsvSource({
    "slow, add a node",
    "low, add a node",
    "slow, lower the replication factor",
    "low, lower the replication factor",
    "slow, repair the bad disk",
    "low, free space"
  })
  void leaveBesideABadDisk_finishes_byEachAdviceOfExplain(String disk, String advice) {
    start(0, Map.of());
    if (disk.equals("slow")) {
      slowDown(2);
    } else {
      cluster.node(2).room().ofTheStore().setFreeSpace(Room.RESERVE * 3 / 4);
      cluster.pass(10);
    }
    cluster.ask(cluster.node(1), node -> node.cluster().leaveAnyway(new NodeId("n3")));
    cluster.pass(15);
    List<Finding> waits = new ArrayList<>(cluster.findings("move-waits"));
    waits.addAll(cluster.findings("node-leaving"));

    switch (advice) {
      case "add a node" -> NodeCall.join(cluster.site, null);
      case "lower the replication factor" ->
          cluster.ask(cluster.node(1), node -> node.cluster().replicate(1));
      case "repair the bad disk" ->
          cluster.node(2).device().syncTime(Duration.ofMillis(1), Duration.ofMillis(2));
      default -> cluster.node(2).room().ofTheStore().setFreeSpace(4 * Room.RESERVE);
    }

    BooleanSupplier hasLeft = () -> map().node(new NodeId("n3")).standing() == NodeStanding.GONE;
    assertThat(cluster.world.runUntil(hasLeft, Duration.ofMinutes(2)))
        .as(() -> cluster.explain().findings().toString())
        .isTrue();
    assertThat(waits).hasSize(2).allMatch(finding -> finding.remedy().contains(advice));
  }

  @Test
  void namedPartition_isRemoved_whenItsMoveIsStuck() {
    start(0, Map.of());
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().create("audit"));
    slowDown(2);
    cluster.ask(cluster.node(1), node -> node.cluster().leaveAnyway(new NodeId("n3")));
    await(() -> map().partitions().moving().size() == 4);

    PartitionChange answer =
        cluster.ask(cluster.node(1), node -> node.cluster().partitions().remove("audit"));

    assertThat(answer).isInstanceOf(PartitionChange.Done.class);
  }

  @Test
  void idleLeaders_gatherOnTheOnlyNodeWithRoom_despiteItsDrain() {
    start(0, Map.of());
    cluster.node(1).room().ofTheStore().setFreeSpace(Room.RESERVE * 3 / 4);
    cluster.node(2).room().ofTheStore().setFreeSpace(Room.RESERVE * 3 / 4);
    cluster.pass(10);
    assertThat(cluster.leaders()).containsOnly("n3");
    List<Long> terms = cluster.terms();

    cluster.ask(cluster.node(1), node -> node.cluster().drain(new NodeId("n3")));
    cluster.pass(20);
    assertThat(cluster.terms()).isEqualTo(terms);

    cluster.node(1).room().ofTheStore().setFreeSpace(4 * Room.RESERVE);
    cluster.pass(10);
    assertThat(cluster.leaders()).containsOnly("n1");
  }

  @Test
  void namedPartition_isNotRemovedWithoutASeal_whileItsMoveAdvances() {
    start(1, Map.of());
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().create("audit", 1));
    cluster.pass(5);
    MappedPartition audit = map().partition(new PartitionId(4));
    cluster.ask(
        cluster.node(1),
        node ->
            node.cluster()
                .partitions()
                .move(audit.id(), audit.replicas().get(0).node(), new NodeId("n1")));

    PartitionChange answer =
        cluster.ask(cluster.node(1), node -> node.cluster().partitions().remove("audit"));

    assertThat(answer.toString()).contains("BUSY");
  }

  /** A restore takes no virtual time. So a cut holds the move, and the test counts the parts. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void move_isNeitherGivenUpNorRemoved_whileItsSnapshotAdvances(boolean removes) {
    start(1, removes ? Map.of() : SOON);
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().create("audit", 1));
    cluster.pass(5);
    PartitionId id = new PartitionId(4);
    String director = cluster.explain().partitions().get(0).leader().orElseThrow().value();
    Machine asked = cluster.node(1);
    Machine target = cluster.node(director.equals("n2") ? 3 : 2);
    cluster
        .site
        .network()
        .add(Network.Fault.cut(Set.of(cluster.node(4).name()), Set.of(target.name())));
    cluster.ask(
        asked,
        node ->
            node.cluster().partitions().move(id, new NodeId("n4"), new NodeId(target.nodeId())));
    AtomicBoolean restores = new AtomicBoolean(true);
    cluster.world.every(
        Duration.ofSeconds(1),
        () ->
            Monitor.get(target.process().system())
                .snapshotEffort(id)
                .filter(effort -> restores.get())
                .ifPresent(SnapshotEffort::advance));
    cluster.pass(3);

    if (removes) {
      Supplier<PartitionChange> remove =
          () -> cluster.ask(asked, node -> node.cluster().partitions().remove("audit"));
      assertThat(remove.get().toString()).contains("BUSY");
      restores.set(false);
      assertThat(remove.get()).isInstanceOf(PartitionChange.Done.class);
    } else {
      cluster.pass(40);
      assertThat(map().partition(id).move()).isPresent();
      restores.set(false);
      await(() -> map().partition(id).move().isEmpty());
    }
  }

  @Test
  void snapshotOfAReplica_isCountedByItsMonitor() {
    start(0, Map.of());
    PartitionId id = new PartitionId(1);

    cluster.ask(cluster.node(1), node -> node.takeSnapshot(id, Duration.ofSeconds(10)));

    Monitor monitor = Monitor.get(cluster.node(1).process().system());
    assertThat(monitor.snapshotEffort(id).orElseThrow().sample().passes()).isPositive();
  }

  private void hangAllFounders() {
    start(1, SOON);
    cluster.writing(true);
    Stream.of(1, 2, 3).forEach(each -> cluster.node(each).device().hang());
    cluster.pass(30);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void commonOutage_costsTheLastNodeItsReplicas_unlessItReturnsSoon(boolean returns) {
    hangAllFounders();
    cluster.node(1).device().resume();
    cluster.node(2).device().resume();
    cluster.pass(6);
    if (returns) {
      cluster.node(3).device().resume();
    }
    cluster.pass(15);

    awaitVoters("n1", "n2", returns ? "n3" : "n4");
  }

  @Test
  void commonOutage_isExplainedByTheDisks() {
    hangAllFounders();

    assertThat(cluster.findings("no-majority"))
        .isNotEmpty()
        .allMatch(finding -> finding.text().contains("n2 has a disk that hangs"));
    assertThat(cluster.findings("replica-starting"))
        .isNotEmpty()
        .allMatch(finding -> finding.remedy().startsWith("Repair the disk"));
  }

  @Test
  void removalBesideAHangingDisk_isSafe_withALongElectionTimeout() {
    start(
        0,
        Map.of(
            "raft-actors.partition.election-timeout-min", "10s",
            "raft-actors.partition.election-timeout-max", "15s"));
    cluster.node(2).device().hang();

    cluster.ask(cluster.node(1), node -> node.cluster().replicate(2));

    awaitVoters("n1", "n3");
  }

  private void slowDown(int node) {
    cluster.node(node).device().syncTime(Duration.ofMillis(300), Duration.ofMillis(400));
    cluster.writing(true);
    cluster.pass(25);
  }

  private void awaitVoters(String... nodes) {
    Supplier<List<List<String>>> placed =
        () ->
            map().partitions().all().stream()
                .map(
                    each ->
                        each.replicas().stream()
                            .map(replica -> replica.node().value())
                            .sorted()
                            .toList())
                .distinct()
                .toList();
    for (int second = 0; second < 100 && !placed.get().equals(List.of(List.of(nodes))); second++) {
      cluster.pass(1);
    }
    assertThat(placed.get()).containsExactly(List.of(nodes));
  }

  private ClusterMap map() {
    return cluster.site.serving().stream()
        .map(each -> each.process().state().map())
        .max(Comparator.comparingLong(ClusterMap::version))
        .orElseThrow();
  }

  private void await(BooleanSupplier condition) {
    assertThat(cluster.world.runUntil(condition, Duration.ofSeconds(45)))
        .as(() -> cluster.explain().findings().toString())
        .isTrue();
  }
}
