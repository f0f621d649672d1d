package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.judges.Plans;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Changes that cannot finish by themselves. The operator of the random schedules follows each
 * alternative that {@code explain} offers, and the judges of these schedules demand that it works.
 */
@Tag("long")
class OperatorScenariosTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final Map<String, Object> SOON = Map.of("raft-actors.node.repair-after", "20s");

  private SteeredCluster cluster;

  @AfterEach
  void endTheWorld() {
    cluster.close();
  }

  @ParameterizedTest
  @ValueSource(strings = {"cancel", "repair", "outwait"})
  void moveToANodeThatTheLeaderDoesNotReach_ends_byEachAdvice(String advice) {
    Machine target = prepareAMove(Map.of("raft-actors.node.repair-after", "70s"));
    drainAllBut(leaderOf(P1));
    cut(leaderOf(P1), target);
    move(bystander(), target);

    followOnly(advice);

    assertThat(map().partition(P1).move()).isEmpty();
  }

  @Test
  void moveWhoseLeaderIsCutFromItsDirector_ends_withoutTheOperator() {
    Machine target = prepareAMove(Map.of("raft-actors.leader-balancing.cool-down", "1h"));
    Machine director = leaderOf(ClusterMap.SYSTEM);
    Machine leader = holders().stream().filter(each -> each != director).findFirst().orElseThrow();
    cluster.ask(leader, node -> node.leaders().transfer(P1, id(leader)));
    cut(leader, director);
    move(director, target);

    new Plans(cluster.site, "transfer").demandTheirEnd();

    assertThat(cluster.world.counters().keySet()).noneMatch(counter -> counter.contains("advice"));
    assertThat(map().partition(P1).replicaOn(id(target))).isNotNull();
  }

  @ParameterizedTest
  @ValueSource(strings = {"add_a_node", "replication-factor", "stay", "repair"})
  void leaveBesideADiskWithoutRoomForSnapshots_ends_byEachAdvice(String advice) {
    cluster = new SteeredCluster(3, Map.of(Room.SNAPSHOT_SETTING, "/second/snapshots")).start();
    fill(cluster.node(2));
    cluster.pass(12);
    leave(3);

    followOnly(advice);

    assertThat(map().named("n3").standing())
        .isEqualTo(advice.equals("stay") ? NodeStanding.UP : NodeStanding.GONE);
  }

  @ParameterizedTest
  @ValueSource(strings = {"replace", "repair"})
  void removalOfAVoterBesideADeadVoter_ends_byEachAdvice(String advice) {
    cluster = new SteeredCluster(3, Map.of()).start();
    cluster.site.allowVoters(2);
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().replicate(P1, 2));
    await(() -> map().partition(P1).move().isPresent());
    MappedReplica staying =
        map().partition(P1).replicas().stream()
            .filter(each -> each.role() == ReplicaRole.VOTER)
            .filter(each -> !each.node().equals(id(leaderOf(ClusterMap.SYSTEM))))
            .findFirst()
            .orElseThrow();
    kill(machine(staying.node()));

    followOnly(advice);

    assertThat(map().partition(P1).replicas()).hasSize(2);
  }

  @Test
  void leaveWithoutASuccessorInTheSystemPartition_ends_byANewNode() {
    cluster = new SteeredCluster(3, Map.of()).start();
    cluster.ask(cluster.node(1), node -> node.cluster().replicate(1));
    Machine learner = NodeCall.join(cluster.site, null);
    await(() -> cluster.site.serving().contains(learner));
    cluster.pass(10);
    kill(learner);
    cluster.pass(5);
    leave(3);

    followOnly("add_a_node");

    assertThat(map().named("n3").standing()).isEqualTo(NodeStanding.GONE);
  }

  @Test
  void leaveBesideADeadVoter_ends_byTwoNewNodes() {
    cluster = new SteeredCluster(5, SOON).start();
    cluster.ask(cluster.node(1), node -> node.cluster().replicate(3));
    Machine learner = NodeCall.join(cluster.site, null);
    await(() -> cluster.site.serving().contains(learner));
    cluster.pass(10);
    kill(learner);
    kill(cluster.node(4));
    cluster.pass(30);
    leave(5);

    followOnly("add_a_node");

    assertThat(cluster.world.counters()).containsEntry("advice add_a_node", 2L);
    assertThat(map().named("n5").standing()).isEqualTo(NodeStanding.GONE);
  }

  @Test
  void leaveOfADeadNodeBesideADeadVoter_ends_byOneNewNode() {
    cluster = new SteeredCluster(5, SOON).start();
    cluster.ask(cluster.node(1), node -> node.cluster().replicate(5));
    await(() -> holders().size() == 5 && map().partition(P1).move().isEmpty());
    kill(cluster.node(4));
    kill(cluster.node(5));
    cluster.pass(30);

    Machine successor = NodeCall.join(cluster.site, cluster.node(5));
    await(() -> map().partition(P1).replicaOn(id(successor)) != null);
    cluster.pass(60);

    assertThat(map().named("n5").standing()).isEqualTo(NodeStanding.GONE);
  }

  @Test
  void repairWithoutASpareNode_ends_byANewNode() {
    cluster = new SteeredCluster(3, SOON).start();
    kill(cluster.node(3));

    followOnly("add_a_node");

    assertThat(holders()).contains(cluster.node(4));
  }

  @ParameterizedTest
  @ValueSource(strings = {"move", "undrain"})
  void drainWithoutAnotherLeader_ends_byEachAdvice(String advice) {
    cluster = new SteeredCluster(3, Map.of()).start();
    cluster.ask(
        cluster.node(1),
        node -> node.cluster().partitions().replicate(P1, advice.equals("move") ? 1 : 2));
    cluster.pass(10);
    for (Machine holder : holders()) {
      cluster.ask(holder, node -> node.cluster().drain(id(holder)));
      cluster.pass(5);
    }

    followOnly(advice);

    assertThat(map().node(id(leaderOf(P1))).mayLead()).isTrue();
  }

  @Test
  void stay_isRefused_whenOnlyANewerMapSaysThatTheNodeIsGone() {
    cluster = new SteeredCluster(5, Map.of()).start();
    Machine lagging = cluster.node(4);
    var unused =
        cluster.send(cluster.node(1), node -> node.cluster().leaveAnyway(new NodeId("n5")));
    await(() -> lagging.process().state().map().named("n5").standing() == NodeStanding.LEAVING);
    cluster.site.network().add(Network.Fault.cut(Set.of("n1", "n2", "n3", "n5"), Set.of("n4")));
    await(() -> map().named("n5").standing() == NodeStanding.GONE);

    var answer = cluster.send(lagging, node -> node.cluster().stay(new NodeId("n5")));
    cluster.site.network().heal();

    assertThat(cluster.answer(answer)).isInstanceOf(ClusterChange.Refused.class);
  }

  @Test
  void changeOfAnUnknownNode_isRefused_whenTheNodeHasOnlyTheInitialMap() {
    cluster = new SteeredCluster(3, Map.of());
    cluster.site.machines().forEach(Machine::start);
    await(() -> !cluster.site.serving().isEmpty());
    assertThat(map().version()).isZero();

    ClusterChange answer =
        cluster.ask(
            cluster.site.serving().get(0), node -> node.cluster().undrain(new NodeId("n9")));

    assertThat(answer).isInstanceOf(ClusterChange.Refused.class);
  }

  /** Returns the node without a replica of p1, which does not lead the system partition. */
  private Machine prepareAMove(Map<String, Object> settings) {
    cluster = new SteeredCluster(4, settings).start();
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().replicate(P1, 3));
    await(() -> holders().size() == 3);
    Machine free =
        cluster.site.machines().stream()
            .filter(each -> !holders().contains(each))
            .findAny()
            .orElseThrow();
    if (leaderOf(ClusterMap.SYSTEM) == free) {
      cluster.ask(free, node -> node.cluster().drain(id(free)));
    }
    cluster.pass(5);
    return free;
  }

  /** Otherwise the leaderships would move around a cut by themselves, and need no advice. */
  private void drainAllBut(Machine... leading) {
    for (Machine each : cluster.site.machines()) {
      if (!List.of(leading).contains(each)) {
        cluster.ask(each, node -> node.cluster().drain(id(each)));
      }
    }
    cluster.pass(10);
  }

  /** Returns a node with a replica of p1 that no cut between the leaders touches. */
  private Machine bystander() {
    return holders().stream()
        .filter(each -> each != leaderOf(P1) && each != leaderOf(ClusterMap.SYSTEM))
        .findFirst()
        .orElseThrow();
  }

  private void move(Machine from, Machine to) {
    PartitionChange answer =
        cluster.ask(bystander(), node -> node.cluster().partitions().move(P1, id(from), id(to)));
    assertThat(answer).isInstanceOf(PartitionChange.Begun.class);
  }

  private void leave(int number) {
    Machine machine = cluster.node(number);
    cluster.site.marks(machine).add(Site.Mark.DISMISSED);
    ClusterChange answer =
        cluster.ask(cluster.node(1), node -> node.cluster().leaveAnyway(id(machine)));
    assertThat(answer).isInstanceOf(ClusterChange.Accepted.class);
  }

  private void followOnly(String advice) {
    new Plans(cluster.site, advice).demandTheirEnd();
    assertThat(cluster.world.counters().keySet())
        .filteredOn(counter -> counter.contains("advice"))
        .containsExactly("advice " + advice);
  }

  private Occasion at(Machine machine) {
    return new Occasion(cluster.site, machine, cluster.world.random("fault"), never -> {});
  }

  private void kill(Machine machine) {
    assertThat(ProcessFault.KILL.perform(at(machine))).isTrue();
  }

  private void fill(Machine machine) {
    machine.room().ofTheSnapshots().setFreeSpace(Room.RESERVE / 4);
    at(machine)
        .endsWith(
            machine + " has room again",
            () -> machine.room().ofTheSnapshots().setFreeSpace(4 * Room.RESERVE));
  }

  private void cut(Machine from, Machine to) {
    Network.Fault cut = Network.Fault.cut(Set.of(from.name()), Set.of(to.name()));
    cluster.site.network().add(cut);
    at(to)
        .endsWith(
            "end of the cut from " + from + " to " + to, () -> cluster.site.network().remove(cut));
  }

  private Machine leaderOf(PartitionId partition) {
    return cluster.site.serving().stream()
        .filter(each -> Monitor.get(each.process().system()).leads(partition))
        .findFirst()
        .orElseThrow();
  }

  private List<Machine> holders() {
    return map().partition(P1).replicas().stream().map(each -> machine(each.node())).toList();
  }

  private Machine machine(NodeId node) {
    return cluster.node(Integer.parseInt(node.value().substring(1)));
  }

  private static NodeId id(Machine machine) {
    return new NodeId(machine.nodeId());
  }

  private ClusterMap map() {
    return cluster.site.serving().stream()
        .map(each -> each.process().state().map())
        .max(Comparator.comparingLong(ClusterMap::version))
        .orElseThrow();
  }

  private void await(BooleanSupplier condition) {
    assertThat(cluster.world.runUntil(condition, Duration.ofMinutes(1))).isTrue();
  }
}
