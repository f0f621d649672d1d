package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Defect;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/**
 * Replacements for which no other node is free. A failed replica is then replaced on its own node,
 * and only one of the two replicas can run while that move is open.
 */
@Tag("long")
class RenewalsTest {

  private static final int REPAIR_AFTER = 20;

  private SteeredCluster cluster;

  @AfterEach
  void close() {
    cluster.close();
  }

  @Test
  void failedReplica_isRenewed_whileAnotherVoterIsLost() {
    start(5);
    writeAllKeys();
    cluster.pass(1);
    cluster.node(5).kill();
    cluster.pass(REPAIR_AFTER);
    Machine first = cluster.node(1);
    String journal = first.process().clusterId() + "|1|1";
    first.kill();
    first.device().forget(first.disk().path(NodeConfiguration.DIRECTORY), journal);
    first.start();
    cluster.pass(10);
    assertThat(cluster.findings("replica-failed")).isNotEmpty();

    cluster.pass(2 * REPAIR_AFTER);

    assertThat(cluster.findings("replica-failed")).isEmpty();
  }

  /** Neither the notes of the node nor its stored map know the new partition yet. */
  @Test
  void deletedJournalOfANewPartition_isNoticed() {
    start(3);
    cluster.ask(cluster.node(1), node -> node.cluster().partitions().create("new"));
    cluster.pass(3);
    Machine first = cluster.node(1);
    long partition = first.process().state().map().lastPartition();
    String journal = first.process().clusterId() + "|" + partition + "|1";
    first.kill();
    first.device().forget(first.disk().path(NodeConfiguration.DIRECTORY), journal);
    first.start();
    cluster.pass(10);

    assertThat(cluster.findings("replica-failed")).isNotEmpty();
  }

  @Test
  void correctedReplica_servesAgain_whenItsSuccessorHasFailedAndAnotherDiskIsFull() {
    start(3);
    failTheReplicasOfTheFirstNode();
    assertThat(cluster.world.runUntil(this::isMoving, Duration.ofMinutes(1))).isTrue();
    cluster.pass(8);
    fillTheSecondDisk();

    correctTheFirstNode();
  }

  @Test
  void correctedReplica_servesAgain_whenAnotherVoterIsLostDuringItsRenewal() {
    start(3);
    failTheReplicasOfTheFirstNode();
    assertThat(cluster.world.runUntil(this::isMovingAtTheFirstNode, Duration.ofMinutes(1)))
        .isTrue();
    cluster.node(2).kill();

    correctTheFirstNode();

    assertThat(isMoving()).as("the renewal is open").isFalse();
    awaitAtTheFirstNode(status -> status.appliedIndex() > 0);
  }

  @Test
  void correctedReplica_servesAgain_whenAnotherDiskFillsDuringItsRenewal() {
    start(3);
    failTheReplicasOfTheFirstNode();
    assertThat(cluster.world.runUntil(this::isMovingAtTheFirstNode, Duration.ofMinutes(1)))
        .isTrue();
    cluster.node(1).kill();
    cluster.pass(2); // The leader adds the successor as a learner.
    fillTheSecondDisk();

    correctTheFirstNode();
  }

  /** A call could hang, or put a wrong state into the storage that the successor uses. */
  @Test
  void predecessor_callsNoCodeOfTheApplication_whileItsSuccessorMayReturn() {
    start(3);
    failTheReplicasOfTheFirstNode();
    Application application = cluster.node(1).application();
    application.correct();
    ReplicaId predecessor = replicaOn(1).orElseThrow().replica();
    awaitAtTheFirstNode(status -> status.learners().contains(status.replica()));
    PartitionStatus second = replicaOn(2).orElseThrow();
    Machine follower = cluster.node(second.leader().equals(Optional.of(second.replica())) ? 3 : 2);
    follower.kill();
    cluster.pass(3);
    long turnsBegan = cluster.world.now();

    awaitAtTheFirstNode(status -> status.replica().equals(predecessor));
    cluster.pass(5);

    assertThat(replicaOn(1).orElseThrow().appliedIndex()).isZero();
    assertThat(application.hasRestoredSince(turnsBegan)).isFalse();
    follower.start();
    awaitAtTheFirstNode(
        status -> status.appliedIndex() > 0 && !status.voters().contains(predecessor));
  }

  @Test
  void predecessor_votes_whileItsSuccessorHangsInTheFactory() {
    start(3);
    failTheReplicasOfTheFirstNode();
    cluster.node(1).application().spoil(new Defect(Symptom.HANGS, "create"::equals, false));
    assertThat(cluster.world.runUntil(this::isMovingAtTheFirstNode, Duration.ofMinutes(1)))
        .isTrue();
    cluster.node(2).kill();

    awaitAtTheFirstNode(
        status -> status.replica().equals(new ReplicaId(1)) && status.leader().isPresent());
  }

  @Test
  void successor_keepsRunning_whileItsNodeHearsNoOtherVoter() {
    start(3);
    failTheReplicasOfTheFirstNode();
    assertThat(cluster.world.runUntil(this::isMovingAtTheFirstNode, Duration.ofMinutes(1)))
        .isTrue();
    cluster.node(2).kill();
    cluster.node(3).kill();
    NodeState state = cluster.node(1).process().state();
    cluster.pass(1);
    Map<PartitionId, NodeState.Replica> running = state.replicas();

    cluster.pass(30);

    assertThat(state.replicas()).isEqualTo(running);
  }

  @Test
  void renewal_doesNotBegin_whileTheOtherVotersCannotStoreIt() {
    start(3);
    failTheReplicasOfTheFirstNode();
    fillTheSecondDisk();
    cluster.pass(2 * REPAIR_AFTER);

    assertThat(isMoving()).isFalse();
    correctTheFirstNode();
  }

  @Test
  void successorOfALostNode_becomesReady_whileTheFactorKeepsThatNode() {
    start(3);
    cluster.ask(cluster.node(1), node -> node.cluster().replicate(4));
    cluster.node(3).kill();
    cluster.pass(10);
    Machine successor = cluster.site.addMachine();
    successor.settings().put("raft-actors.node.join", true);
    successor.settings().put("raft-actors.node.replaces", "n3");
    successor
        .settings()
        .put("raft-actors.node.initial-nodes", List.of(cluster.node(1).rosterEntry()));

    successor.start();
    cluster.pass(2 * REPAIR_AFTER);

    assertThat(cluster.findings("node-leaving"))
        .anyMatch(each -> each.text().contains("cannot begin to leave"));
    assertThat(cluster.<Boolean>ask(successor, RaftNode::ready)).isTrue();
  }

  private void start(int nodes) {
    Map<String, Object> settings =
        Map.of(Application.SETTING, true, "raft-actors.node.repair-after", REPAIR_AFTER + "s");
    cluster = new SteeredCluster(nodes, settings).start();
    cluster.ask(cluster.node(1), node -> node.cluster().replicate(nodes));
    cluster.pass(5);
  }

  private void failTheReplicasOfTheFirstNode() {
    Defect defect = new Defect(Symptom.THROWS, List.of("apply", "create")::contains, false);
    cluster.node(1).application().spoil(defect);
    writeAllKeys();
    cluster.pass(5);
    assertThat(cluster.findings("replica-failed")).isNotEmpty();
  }

  private Optional<PartitionStatus> replicaOn(int node) {
    return Monitor.get(cluster.node(node).process().system())
        .replica(new PartitionId(1))
        .map(ReplicaSample::status);
  }

  private void awaitAtTheFirstNode(Predicate<PartitionStatus> condition) {
    assertThat(
            cluster.world.runUntil(
                () -> replicaOn(1).filter(condition).isPresent(), Duration.ofMinutes(2)))
        .isTrue();
  }

  private boolean isMoving() {
    return cluster.node(3).process().partitions().stream()
        .anyMatch(each -> each.plan().isPresent());
  }

  private boolean isMovingAtTheFirstNode() {
    return !cluster.node(1).process().state().map().partitions().moving().isEmpty();
  }

  private void fillTheSecondDisk() {
    cluster.node(2).room().ofTheStore().setFreeSpace(Room.RESERVE / 4);
    cluster.pass(3);
    writeAllKeys();
  }

  private void writeAllKeys() {
    for (String key : Clients.KEYS) {
      var unused = cluster.clients.write(cluster.node(3).process(), key);
    }
  }

  private void correctTheFirstNode() {
    Machine first = cluster.node(1);
    first.application().correct();
    first.kill();
    first.start();
    cluster.pass(30);
    for (String key : Clients.KEYS) {
      assertThat(cluster.answer(cluster.clients.write(cluster.node(3).process(), key)))
          .as(key + " is written")
          .isTrue();
    }
  }
}
