package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.Whereabouts;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.operator.NodeCall;

/** A change of the nodes or voters meets a node that is down, or whose disk takes no writes. */
@Tag("long")
class HinderedMembersTest {

  private static final Duration PATIENCE = Duration.ofSeconds(45);

  /** Without writes, the voter with the full disk does not lag. */
  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void removalOfAVoter_takesAwayTheVoterWithoutRoomInstead(boolean isWritten) {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      PartitionId first = SteeredCluster.PARTITIONS.get(0);
      cluster.ask(cluster.node(1), node -> node.cluster().partitions().replicate(first, 2));
      await(cluster, () -> nodesOf(cluster, first).size() == 2);
      // The planner has just polled the disks, and leaves the emptiest node its other voters.
      Machine full =
          cluster.site.machines().stream()
              .filter(each -> !nodesOf(cluster, first).contains(each.nodeId()))
              .findFirst()
              .orElseThrow();
      full.room().ofTheStore().setFreeSpace(Room.RESERVE / 4);
      cluster.writing(isWritten);
      cluster.pass(6);
      Machine asked = cluster.node(full.nodeId().equals("n1") ? 2 : 1);

      cluster.ask(asked, node -> node.cluster().replicate(2));

      await(cluster, () -> !map(cluster).partitions().moving().isEmpty());
      cluster.pass(20);
      for (PartitionId partition : SteeredCluster.PARTITIONS) {
        assertThat(nodesOf(cluster, partition)).hasSize(2).doesNotContain(full.nodeId());
      }
    }
  }

  @Test
  void removalOfAVoter_takesAwayTheVoterWithAVerySlowDisk() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      slowDown(cluster, cluster.node(2));

      cluster.ask(cluster.node(1), node -> node.cluster().replicate(2));

      cluster.pass(20);
      for (PartitionId partition : SteeredCluster.PARTITIONS) {
        assertThat(nodesOf(cluster, partition)).containsExactlyInAnyOrder("n1", "n3");
      }
    }
  }

  /** The voters to remove are chosen by reports from before the disk became slow. */
  @Test
  void removalOfAVoter_takesAwayAnotherVoter_whenItsDiskTurnsOutToBeVerySlow() {
    Map<String, Object> rarePolls = Map.of("raft-actors.placement.report-interval", "60s");
    try (SteeredCluster cluster = new SteeredCluster(3, rarePolls).start()) {
      PartitionId first = SteeredCluster.PARTITIONS.get(0);
      cluster.ask(cluster.node(1), node -> node.cluster().partitions().replicate(first, 2));
      await(cluster, () -> nodesOf(cluster, first).size() == 2);
      assertThat(nodesOf(cluster, first)).doesNotContain("n1");
      slowDown(cluster, cluster.node(1));

      cluster.ask(cluster.node(2), node -> node.cluster().replicate(2));

      cluster.pass(20);
      for (PartitionId partition : SteeredCluster.PARTITIONS) {
        assertThat(nodesOf(cluster, partition)).containsExactlyInAnyOrder("n2", "n3");
      }
    }
  }

  @Test
  void leavingNode_keepsItsVoter_whileAVoterThatStaysHasAVerySlowDisk() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      slowDown(cluster, cluster.node(2));

      cluster.ask(cluster.node(3), node -> node.cluster().leaveAnyway(new NodeId("n1")));

      cluster.pass(30);
      for (PartitionId partition : SteeredCluster.PARTITIONS) {
        assertThat(nodesOf(cluster, partition)).hasSize(3);
      }
      cluster.node(2).device().syncTime(Duration.ofMillis(1), Duration.ofMillis(4));
      for (PartitionId partition : SteeredCluster.PARTITIONS) {
        await(cluster, () -> !nodesOf(cluster, partition).contains("n1"));
      }
    }
  }

  private static void slowDown(SteeredCluster cluster, Machine machine) {
    machine.device().syncTime(Duration.ofMillis(300), Duration.ofMillis(400));
    cluster.writing(true);
    cluster.pass(25);
  }

  @Test
  void leavingNode_keepsItsVoter_whileAnIdleVoterThatStaysHasNoRoom() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      cluster.node(3).room().ofTheStore().setFreeSpace(Room.RESERVE / 4);
      cluster.pass(6);

      cluster.ask(cluster.node(2), node -> node.cluster().leaveAnyway(new NodeId("n1")));

      cluster.pass(20);
      for (PartitionId partition : SteeredCluster.PARTITIONS) {
        assertThat(nodesOf(cluster, partition)).hasSize(3);
      }
      cluster.node(3).room().ofTheStore().setFreeSpace(4 * Room.RESERVE);
      for (PartitionId partition : SteeredCluster.PARTITIONS) {
        await(cluster, () -> !nodesOf(cluster, partition).contains("n1"));
      }
    }
  }

  @Test
  void changeAtANodeWhoseMapCannotCatchUp_isRefusedWithThatCause() {
    Map<String, Object> settings =
        Map.of(
            Room.SNAPSHOT_SETTING,
            "/second/snapshots",
            "raft-actors.partition.snapshot-after-entries",
            2,
            "raft-actors.partition.snapshot-growth",
            0,
            "raft-actors.partition.log-kept-entries",
            1,
            "raft-actors.partition.log-kept-bytes",
            "1 KiB",
            "raft-actors.partition.log-kept-for-followers-bytes",
            "1 KiB");
    try (SteeredCluster cluster = new SteeredCluster(3, settings).start()) {
      NodeId second = new NodeId("n2");
      Machine lagging = cluster.node(3);
      lagging.kill();
      cluster.pass(5);
      for (int i = 0; i < 20; i++) {
        cluster.ask(cluster.node(1), node -> node.cluster().drain(second));
        cluster.ask(cluster.node(1), node -> node.cluster().undrain(second));
      }
      lagging.room().ofTheSnapshots().setFreeSpace(0);
      lagging.start();
      cluster.pass(10);

      ClusterChange answer = cluster.ask(lagging, node -> node.cluster().undrain(second));

      assertThat(answer)
          .isInstanceOfSatisfying(
              ClusterChange.Refused.class,
              refused -> assertThat(refused.text()).contains("map lags", "ask another node"));
    }
  }

  private static List<String> nodesOf(SteeredCluster cluster, PartitionId partition) {
    return map(cluster).partition(partition).replicas().stream()
        .map(replica -> replica.node().value())
        .toList();
  }

  @Test
  void joiner_doesNotWaitForANewSystemVoterThatIsDown() {
    joinsAlthoughTheNewSystemVoter(Machine::kill);
  }

  @Test
  void joiner_doesNotWaitForANewSystemVoterWithoutRoom() {
    joinsAlthoughTheNewSystemVoter(voter -> voter.room().ofTheStore().setFreeSpace(0));
  }

  @Test
  void joiner_reachesContactsWhoseEarlierProcessesItsRemotingHasQuarantined() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
      List<Machine> contacts = cluster.site.serving();
      Machine joiner = NodeCall.join(cluster.site, null);
      for (Machine contact : contacts) {
        joiner.process().endpoint().quarantine(contact.process().endpoint().address(), 1, true);
      }

      await(cluster, () -> cluster.site.serving().contains(joiner));
    }
  }

  private static void joinsAlthoughTheNewSystemVoter(Consumer<Machine> fault) {
    try (SteeredCluster cluster = new SteeredCluster(4, Map.of()).start()) {
      Machine fifth = NodeCall.join(cluster.site, null);
      // The fault must come before the node has stored the plan, or else its move would finish.
      Network.Fault delay =
          new Network.Fault(
              Set.of("n1", "n2", "n3", "n4"),
              Set.of(fifth.nodeId()),
              Set.of(Network.Port.values()),
              0,
              Duration.ofMillis(800).toNanos());
      cluster.site.network().add(delay);
      await(cluster, () -> isToVoteInTheSystemPartition(cluster, fifth));
      fault.accept(fifth);
      cluster.site.network().remove(delay);
      cluster.pass(5);
      assertThat(map(cluster).system().move()).isPresent();

      Machine sixth = NodeCall.join(cluster.site, null);

      await(cluster, () -> cluster.site.serving().contains(sixth));
    }
  }

  private static boolean isToVoteInTheSystemPartition(SteeredCluster cluster, Machine machine) {
    MappedReplica replica = map(cluster).system().replicaOn(new NodeId(machine.nodeId()));
    return replica != null && replica.role() == ReplicaRole.VOTER;
  }

  /** The founder needs the joiner's answer for its start, and the joiner needs the founder's. */
  @Test
  void founderAndJoiner_bothStart_whenTheJoinerHasMissedItsAdmission() {
    // With rarer hellos, the killed joiner counts as present until it has been given a replica.
    Map<String, Object> settings = Map.of("raft-actors.node.hello-interval", "1s");
    try (SteeredCluster cluster = new SteeredCluster(1, settings).start()) {
      Machine founder = cluster.node(1);
      Machine joiner = NodeCall.join(cluster.site, null);
      NodeId id = new NodeId(joiner.nodeId());
      await(cluster, () -> map(cluster).node(id) != null);
      joiner.kill();
      await(cluster, () -> map(cluster).system().replicaOn(id) != null);
      cluster.pass(1);
      var unused = cluster.send(founder, at -> at.cluster().partitions().create("other", 2));
      await(cluster, () -> Whereabouts.holders(map(cluster)).contains(id));
      cluster.pass(2);

      founder.kill();
      founder.start();
      joiner.start();

      await(cluster, () -> cluster.site.serving().size() == 2);
    }
  }

  @Test
  void joiner_doesNotWaitForAFounderThatCannotRecordItsRelease() {
    try (SteeredCluster cluster = new SteeredCluster(3, Map.of())) {
      cluster.site.machines().forEach(Machine::start);
      await(cluster, () -> cluster.site.serving().contains(cluster.node(3)));
      cluster.node(3).device().fail();

      Machine joiner = NodeCall.join(cluster.site, null);

      await(cluster, () -> cluster.site.serving().contains(joiner));
    }
  }

  @Test
  void failingDisk_isExplained_afterItWasShortOfRoom() {
    for (long free : List.of(Room.RESERVE * 3 / 4, Room.RESERVE / 4, 0L)) {
      try (SteeredCluster cluster = new SteeredCluster(3, Map.of()).start()) {
        Machine third = cluster.node(3);
        third.room().ofTheStore().setFreeSpace(free);
        cluster.pass(2);
        third.device().fail();
        cluster.ask(cluster.node(1), node -> node.cluster().drain(new NodeId("n3")));
        cluster.writing(true);
        cluster.pass(5);
        third.room().ofTheStore().setFreeSpace(4 * Room.RESERVE);
        cluster.pass(35);

        assertThat(cluster.findings("disk-failing")).as("after %d free bytes", free).hasSize(1);
        assertThat(cluster.findings("disk-full")).isEmpty();
      }
    }
  }

  private static ClusterMap map(SteeredCluster cluster) {
    return cluster.site.serving().stream()
        .map(each -> each.process().state().map())
        .max(Comparator.comparingLong(ClusterMap::version))
        .orElseThrow();
  }

  private static void await(SteeredCluster cluster, BooleanSupplier condition) {
    assertThat(cluster.world.runUntil(condition, PATIENCE)).isTrue();
  }
}
