package org.raftactors.cluster.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.Plan;
import org.raftactors.cluster.system.SystemCommand;

/**
 * A split is committed. Before any follower has written its seed, one of them dies and the other
 * loses the snapshots of the parent. Runs in virtual time.
 */
class StatelessParentTest {
  private static final PartitionId PARENT = new PartitionId(1);
  private static final long SETTLING = 10_000;
  private static final long LONG = 120_000;

  private final Timeline time = new Timeline(1);
  private final Cluster cluster = new Cluster(time, false, false);
  private Shell leader;
  private Shell stateless;
  private Shell dead;

  @BeforeEach
  void start() {
    cluster.heal();
    time.run(SETTLING);
    assertThat(cluster.hosts()).hasSize(3);
    List<Shell> replicas =
        cluster.processes().stream()
            .flatMap(node -> node.replicas.of(PARENT).stream())
            .sorted(Comparator.comparing(Shell::leads))
            .toList();
    dead = replicas.get(0);
    stateless = replicas.get(1);
    leader = replicas.get(2);
    leader.node.propose(new SystemCommand.RaiseLevel(map().version(), ClusterMap.RESHAPE_LEVEL));
  }

  private ClusterMap map() {
    return cluster.checks.newest();
  }

  private void writeAndSave(Shell replica) {
    for (int i = 0; i < 40; i++) {
      cluster.clients.send(leader.node, leader);
      time.run(100);
    }
    replica.snapshots.take();
    time.run(SETTLING);
  }

  private void splitAndFail() {
    long boundary = Maps.partition(map(), PARENT).range().orElseThrow().middle();
    leader.node.propose(new SystemCommand.PlanSplit(map().version(), PARENT, boundary, "hot"));
    long deadline = time.now() + LONG;
    while (leader.machine.fence().generation() == 1 && time.now() < deadline) {
      time.run(1);
    }
    dead.node.host.crash(2 * LONG);
    Host host = stateless.node.host;
    host.crash(100);
    Journal journal = host.journals.get(HostedReplicas.key(PARENT, stateless.id));
    assertThat(Objects.requireNonNull(journal).state().base().position().index()).isPositive();
    journal.snapshots.clear();
    time.run(LONG);
  }

  @Test
  void split_ends_ifTheLeadersSnapshotReachesTheLog() {
    writeAndSave(stateless);
    writeAndSave(leader);
    splitAndFail();
    assertThat(map().ended()).extracting(Plan::phase).containsExactly(Plan.Phase.DONE);
  }

  /** G1 keeps the leader from a newer snapshot, and G3 the second replica of the child. */
  @Test
  void child_waitsForTheDeadNode_ifTheLeadersSnapshotIsOlder() {
    writeAndSave(leader);
    writeAndSave(stateless);
    splitAndFail();
    assertThat(map().plans()).extracting(Plan::phase).containsExactly(Plan.Phase.SWITCHED);
    PartitionId child = map().plans().get(0).target().orElseThrow();
    assertThat(cluster.processes().stream().flatMap(node -> node.replicas.of(child).stream()))
        .singleElement()
        .matches(only -> !only.leads());

    time.run(2 * LONG);
    assertThat(map().ended()).extracting(Plan::phase).containsExactly(Plan.Phase.DONE);
    assertThat(Convergence.missing(cluster, -1)).isEmpty();
  }
}
