package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.network.Network;

/** The health that the manifests probe keeps nodes in service beside a leaderless partition. */
@Tag("long")
class LeaderlessReadinessTest {

  private final SteeredCluster cluster =
      new SteeredCluster(5, Map.of(Application.SETTING, true), false).start();

  /** The nodes with the replicas of the first partition. */
  private List<Machine> holders = List.of();

  @BeforeEach
  void keepThreeReplicas() {
    cluster.ask(cluster.node(1), node -> node.cluster().replicate(3));
    cluster.pass(60);
    holders =
        cluster.site.machines().stream()
            .filter(each -> each.process().node().partition(new PartitionId(1)).isPresent())
            .toList();
    assertThat(holders).hasSize(3);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void node_staysInService_untilItIsCutOff() {
    Machine last = holders.get(0);
    holders.subList(1, 3).forEach(Machine::kill);
    cluster.pass(20);

    assertThat(cluster.ask(last, RaftNode::ready)).isFalse();
    assertThat(cluster.site.serving()).hasSize(3).flatMap(this::problems).isEmpty();

    Set<String> others = namesWithout(last);
    cluster.site.network().add(Network.Fault.cut(Set.of(last.name()), others));
    cluster.site.network().add(Network.Fault.cut(others, Set.of(last.name())));
    cluster.pass(20);

    assertThat(problems(last)).isNotEmpty();
  }

  @Test
  void node_isOutOfService_ifOnlyItLacksTheLeader() {
    Machine one = holders.get(0);
    Machine leader = holders.get(1);
    cluster.transfer(1, 1, leader.nodeId());
    cluster.site.network().add(Network.Fault.cut(Set.of(one.name()), Set.of(leader.name())));
    cluster.site.network().add(Network.Fault.cut(Set.of(leader.name()), Set.of(one.name())));

    boolean wasOut = false;
    for (int second = 0; second < 10 && !wasOut; second++) {
      cluster.pass(1);
      wasOut = problems(one).contains("p1 knows no leader");
    }

    assertThat(wasOut).isTrue();
  }

  /** A ready pod would let Kubernetes evict one of the two voters that still serve. */
  @Test
  void node_isOutOfService_ifItIsCutOffFromTheOtherVotersOnly() {
    Machine one = holders.get(0);
    Set<String> voters = Set.of(holders.get(1).name(), holders.get(2).name());
    cluster.site.network().add(Network.Fault.cut(Set.of(one.name()), voters));
    cluster.site.network().add(Network.Fault.cut(voters, Set.of(one.name())));
    cluster.pass(20);

    assertThat(problems(one)).isNotEmpty();
  }

  /** Only with all other voters down is the partition sure to be without a leader. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2})
  void node_isOutOfService_whileAReplicaStarts(int otherVotersDown) {
    Machine one = holders.get(0);
    holders.subList(0, 1 + otherVotersDown).forEach(Machine::kill);
    one.application().spoil(new Defect(Symptom.HANGS, "create"::equals, false));
    one.start();
    cluster.pass(20);

    assertThat(problems(one)).anyMatch(problem -> problem.startsWith("p1 is RESTORING"));
  }

  @Test
  void node_isOutOfService_untilItsServerIsOpen() {
    Machine last = holders.get(0);
    holders.subList(1, 3).forEach(Machine::kill);
    cluster.pass(20);

    var opened = cluster.send(last, node -> node.serve(() -> () -> {}));
    cluster.pass(50);
    assertThat(problems(last)).isNotEmpty();

    cluster.answer(opened);
    assertThat(problems(last)).isEmpty();
  }

  private Set<String> namesWithout(Machine one) {
    return cluster.site.machines().stream()
        .filter(each -> each != one)
        .map(Machine::name)
        .collect(Collectors.toSet());
  }

  private List<String> problems(Machine machine) {
    return cluster.ask(machine, RaftNode::healthIgnoringLeaderless).problems();
  }
}
