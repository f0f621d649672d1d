package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.VoterChanges;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;

/** Partitions with their own majorities go on while the system partition stores nothing. */
@Tag("long")
class StalledSystemPartitionTest {

  private static List<Machine> machinesOf(SteeredCluster cluster, MappedPartition partition) {
    return cluster.site.machines().stream()
        .filter(
            each ->
                partition.replicas().stream()
                    .anyMatch(replica -> replica.node().value().equals(each.nodeId())))
        .toList();
  }

  @Test
  void voterOfANewPartition_goesOn_whenItRestartsWithAnEarlierMap() {
    try (SteeredCluster cluster = new SteeredCluster(5, Map.of()).start()) {
      cluster.ask(cluster.node(1), at -> at.cluster().partitions().create("late", 2));
      MappedPartition late =
          cluster.node(1).process().state().map().partitions().all().stream()
              .filter(each -> each.name().filter("late"::equals).isPresent())
              .findFirst()
              .orElseThrow();
      List<Machine> voters = machinesOf(cluster, late);
      assertThat(serves(cluster, voters.get(0), late.id())).isTrue();
      voters.get(1).kill();
      cluster.site.machines().stream()
          .filter(each -> !voters.contains(each))
          .forEach(each -> each.device().fail());
      // The next entry makes the replicas with failing disks crash, so that no leader remains.
      var unused = cluster.send(voters.get(0), at -> at.cluster().replicate(4));
      cluster.pass(15);

      voters.get(1).start();
      cluster.pass(25);

      assertThat(voters.get(1).process().state().map().partition(late.id())).isNull();
      assertThat(serves(cluster, voters.get(0), late.id())).isTrue();
    }
  }

  private static boolean serves(SteeredCluster cluster, Machine through, PartitionId partition) {
    cluster.world.runUntil(
        () -> through.process().state().map().partition(partition) != null, Duration.ofSeconds(5));
    var client = through.process().client("k0");
    return cluster.ask(
            through, at -> client.forPartition(partition).read("k0", "k0", ReadLevel.LINEARIZABLE))
        instanceof ReadResult.Answered;
  }

  @Test
  void split_fencesNoKeys_whileTheSystemPartitionCannotStoreItsResult() {
    try (SteeredCluster cluster = new SteeredCluster(5, Map.of()).start()) {
      var unused = new VoterChanges(cluster.site);
      PartitionId parent = SteeredCluster.PARTITIONS.get(0);
      cluster.ask(cluster.node(1), at -> at.cluster().partitions().replicate(parent, 2));
      cluster.pass(20);
      MappedPartition mapped = cluster.node(1).process().state().map().partition(parent);
      List<Machine> voters = machinesOf(cluster, mapped);
      // The plan waits for the report of each voter.
      voters.get(1).kill();
      var split = cluster.send(voters.get(0), at -> at.cluster().partitions().split(parent));
      cluster.pass(5);
      assertThat(voters.get(0).process().state().map().plans())
          .as("%s", split.getNow(null))
          .hasSize(1);
      cluster.site.machines().stream()
          .filter(each -> !voters.contains(each))
          .forEach(each -> each.room().ofTheStore().setFreeSpace(Room.RESERVE / 4));
      cluster.pass(12);

      voters.get(1).start();
      cluster.pass(15);

      assertThat(cluster.node(1).process().state().map().plans()).hasSize(1);
      for (String key : Clients.KEYS) {
        if (cluster.node(1).process().state().partitionOf(key).id().equals(parent)) {
          assertThat(cluster.answer(cluster.clients.writeAndRead(voters.get(0).process(), key)))
              .isTrue();
        }
      }
      cluster
          .site
          .machines()
          .forEach(each -> each.room().ofTheStore().setFreeSpace(8 * Room.RESERVE));
      cluster.pass(15);
      assertThat(cluster.node(1).process().state().map().plans()).isEmpty();
    }
  }
}
