package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.TakeSnapshot;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;

/**
 * A split is committed. Before any follower has written its seed, one of them dies and the other
 * loses the snapshots of the parent.
 */
@Tag("long")
class StatelessParentTest {

  private static final PartitionId PARENT = new PartitionId(1);
  private static final PartitionId CHILD = new PartitionId(4);

  private final SteeredCluster cluster =
      new SteeredCluster(
          3,
          Map.of(
              "raft-actors.partition.log-kept-entries", 1,
              "raft-actors.partition.log-kept-bytes", "1 KiB",
              "raft-actors.partition.log-kept-for-followers-bytes", "1 KiB"));
  private Machine leader;
  private Machine stateless;
  private Machine dead;

  @BeforeEach
  void start() {
    String leads = cluster.start().leaders().get(0);
    List<Machine> machines = cluster.site.machines();
    leader = machines.stream().filter(each -> each.nodeId().equals(leads)).findAny().orElseThrow();
    List<Machine> followers = machines.stream().filter(each -> each != leader).toList();
    stateless = followers.get(0);
    dead = followers.get(1);
  }

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void split_ends_ifTheLeadersSnapshotReachesTheLog() throws IOException {
    writeAndSave(stateless);
    writeAndSave(leader);

    splitAndFail();

    assertThat(stages()).isEmpty();
    assertThat(leader.process().node().partition(CHILD)).isPresent();
  }

  /** G1 keeps the leader from a newer snapshot, and G3 the second replica of the child. */
  @Test
  void child_waitsForTheDeadNode_ifTheLeadersSnapshotIsOlder() throws IOException {
    writeAndSave(leader);
    writeAndSave(stateless);

    splitAndFail();

    assertThat(stages()).containsOnly(PartitionPlan.Stage.FINISHING);
    assertThat(stateless.process().node().partition(CHILD)).isEmpty();
    dead.start();
    cluster.pass(30);
    assertThat(stages()).isEmpty();
    assertThat(stateless.process().node().partition(CHILD)).isPresent();
  }

  /** Takes two snapshots, since the log is kept from the older snapshot on. */
  private void writeAndSave(Machine machine) {
    for (int snapshots = 0; snapshots < 2; snapshots++) {
      cluster.writing(true);
      cluster.pass(25);
      cluster.writing(false);
      NodeProcess process = machine.process();
      ActorRef<RaftPartition.Command> replica = process.node().partition(PARENT).orElseThrow();
      process
          .process()
          .execute(() -> replica.tell(TakeSnapshot.asItIs(process.system().ignoreRef())));
      cluster.pass(2);
    }
  }

  private void splitAndFail() throws IOException {
    List<Machine> followers = List.of(stateless, dead);
    followers.forEach(each -> each.disk().intercept(StatelessParentTest::failSnapshots));
    var unused = cluster.send(leader, node -> node.cluster().partitions().split(PARENT));
    cluster.world.runUntil(
        () -> stages().contains(PartitionPlan.Stage.FINISHING), Duration.ofSeconds(20));
    assertThat(stages()).containsOnly(PartitionPlan.Stage.FINISHING);
    followers.forEach(Machine::kill);
    followers.forEach(each -> each.disk().intercept((operation, path) -> {}));
    String id = leader.process().clusterId();
    DiskLogs.Partition logs = cluster.site.logs().of(id, PARENT);
    assertThat(logs.baseIndexOn(stateless)).isPositive();
    for (String file :
        stateless.disk().files(stateless.room().snapshotDirectory() + "/c-" + id + "/1")) {
      Files.delete(stateless.disk().path(file));
    }
    stateless.start();
    cluster.pass(40);
  }

  private static void failSnapshots(Operation operation, String path) throws IOException {
    if (operation == Operation.WRITE && path.endsWith(".draft")) {
      throw new IOException(path + ": Input/output error");
    }
  }

  private List<PartitionPlan.Stage> stages() {
    return leader.process().partitions().stream()
        .flatMap(each -> each.plan().stream())
        .map(PartitionPlan::stage)
        .toList();
  }
}
