package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.nodesim.faults.ApplicationFault;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.internal.support.monitoring.Monitor;

/** The disks or state machines of a majority hang for many election timeouts. */
@Tag("long")
class HangingNodesTest {

  private static final PartitionId P1 = new PartitionId(1);
  private static final PartitionId P2 = new PartitionId(2);
  private static final int MAX_IN_FLIGHT = 4;

  private final CountingCluster cluster = new CountingCluster(3, settings());
  private final List<Machine> machines = cluster.site.machines();

  private static Map<String, Object> settings() {
    Map<String, Object> settings = new TreeMap<>(ApplicationFault.THREADS_THAT_MAY_HANG);
    settings.put(Application.SETTING, true);
    settings.put("raft-actors.node.partitions", 2);
    settings.put("raft-actors.node.client.max-in-flight", MAX_IN_FLIGHT);
    settings.put("raft-actors.partition.write-stall-timeout", "5m");
    settings.put("raft-actors.partition.apply-stall-timeout", "5m");
    settings.put("raft-actors.leader-balancing.enabled", "off");
    settings.put("raft-actors.sleep.after", "off");
    return settings;
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void otherPartition_keepsItsLeaderAndAnswersReads_whileAllDisksHang() {
    List<Long> terms = terms(P2);
    machines.forEach(each -> each.device().hang());

    assertThat(cluster.await(write(cluster.first(), P1), 10))
        .isInstanceOf(ProposalResult.Unknown.class);

    for (Machine each : machines) {
      assertThat(cluster.await(read(each, P2), 1)).isInstanceOf(ReadResult.Answered.class);
    }
    machines.forEach(each -> each.device().resume());
    cluster.pass(5);
    assertThat(terms(P2)).isEqualTo(terms);
  }

  @Test
  void leaders_stayAndAnotherPartitionCommits_whileStateMachinesHangOnAllNodes() {
    List<List<Long>> terms = List.of(terms(P1), terms(P2));
    for (Machine each : machines) {
      each.application().confineTo(P1);
      each.application().spoil(new Defect(Symptom.HANGS, "apply"::equals, false));
    }

    assertThat(cluster.await(write(cluster.first(), P1), 10))
        .isInstanceOf(ProposalResult.Unknown.class);

    for (Machine each : machines) {
      assertThat(cluster.await(write(each, P2), 1)).isInstanceOf(ProposalResult.Committed.class);
    }
    assertThat(List.of(terms(P1), terms(P2))).isEqualTo(terms);
  }

  @Test
  void waitingWritesAndOverload_areExplained_whileTheDisksOfBothFollowersHang() {
    NodeProcess at = machines.get(1).process();
    cluster.await(
        CountingCluster.in(at, () -> at.node().leaders().transfer(P1, new NodeId("n1"))), 10);
    cluster.pass(1);
    machines.subList(1, 3).forEach(each -> each.device().hang());

    for (int i = 0; i <= MAX_IN_FLIGHT; i++) {
      var unused = write(cluster.first(), P1);
    }
    cluster.pass(4);

    var explanation =
        cluster.await(CountingCluster.in(at, () -> at.node().cluster().explain()), 10);
    assertThat(explanation.findings())
        .map(each -> each.code() + ": " + each.text())
        .anyMatch(
            text ->
                text.startsWith("writes-wait: Writes to p1")
                    && text.contains("n2 has a slow disk; n3 has a slow disk"))
        .anyMatch(text -> text.startsWith("overloaded: n1"));
  }

  private CompletableFuture<ProposalResult<String>> write(Machine machine, PartitionId partition) {
    NodeProcess at = machine.process();
    String key = keyOf(partition);
    return CountingCluster.in(
        at, () -> at.client().propose(key, key + " x", Duration.ofSeconds(8)));
  }

  private CompletableFuture<ReadResult<String>> read(Machine machine, PartitionId partition) {
    NodeProcess at = machine.process();
    String key = keyOf(partition);
    return CountingCluster.in(at, () -> at.client().read(key, key, ReadLevel.LINEARIZABLE));
  }

  private String keyOf(PartitionId partition) {
    return IntStream.range(0, 100)
        .mapToObj(i -> "k" + i)
        .filter(key -> cluster.first().process().node().partitionFor(key).equals(partition))
        .findFirst()
        .orElseThrow();
  }

  private List<Long> terms(PartitionId partition) {
    return machines.stream()
        .map(each -> Monitor.get(each.process().system()).replica(partition).orElseThrow().status())
        .map(PartitionStatus::term)
        .toList();
  }
}
