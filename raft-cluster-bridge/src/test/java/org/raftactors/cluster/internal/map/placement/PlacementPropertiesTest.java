package org.raftactors.cluster.internal.map.placement;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.system.Fleet.node;

import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Fleet;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.MoveLimits;

/** The planner from random states to rest; {@code -Dplacement.seeds} runs more of them. */
@Tag("long")
class PlacementPropertiesTest {
  private static final int SEEDS = Integer.getInteger("placement.seeds", 100);

  private final Random random = new Random();
  private Fleet fleet = new Fleet(1, "");
  private int zones;

  @Test
  void randomCluster_comesToRestWellPlaced() {
    for (int seed = 0; seed < SEEDS; seed++) {
      random.setSeed(seed * 0x9e3779b97f4a7c15L);
      try {
        run();
      } catch (AssertionError e) {
        throw new AssertionError("seed " + seed + ": " + e.getMessage(), e);
      }
    }
  }

  private void run() {
    zones = random.nextInt(5);
    fleet = new Fleet(1 + random.nextInt(16), zone(), zone(), zone());
    MoveLimits limits =
        new MoveLimits(1 + random.nextInt(4), 1 + random.nextInt(2), 1 + random.nextInt(2));
    for (int i = random.nextInt(5); i > 0; i--) {
      fleet.join(zone());
    }
    for (int round = 0; round < 3; round++) {
      fleet.dead.clear();
      for (int i = random.nextInt(20); i > 0; i--) {
        disturb(limits);
      }
      if (random.nextBoolean()) {
        fleet.dead.add(anyNode());
      }
      fleet.settle();
      ClusterMap before = fleet.map;
      assertThat(fleet.rest(limits)).noneMatch(step -> step.reason().isBlank());
      before.partitions().all().forEach(this::checkPartition);
      checkSpread(fleet.map.system());
    }
  }

  private String zone() {
    return zones == 0 || random.nextInt(10) == 0 ? "" : "z" + random.nextInt(zones);
  }

  private NodeId anyNode() {
    return node(1 + random.nextInt(fleet.map.nodes().size()));
  }

  private void disturb(MoveLimits limits) {
    long id = 1L + random.nextInt(fleet.map.initialPartitions());
    List<NodeId> voters = voters(fleet.partition(id));
    switch (random.nextInt(12)) {
      case 0 -> fleet.join(zone());
      case 1 -> fleet.leave(anyNode());
      case 2 -> fleet.set(ClusterMap.REPLICATION_FACTOR, 3 + random.nextInt(3));
      case 3 ->
          fleet.apply(
              new SystemCommand.Tune(
                  fleet.map.version(), new PartitionId(id), random.nextInt(6), false));
      case 4 -> fleet.assign(id, anyNode(), ReplicaRole.LEARNER, null);
      case 5 -> fleet.map = fleet.map.with(requireNonNull(fleet.map.node(anyNode())).in(zone()));
      case 6 -> {
        fleet.begin(limits);
        assertThat(fleet.map.partitions().moving())
            .hasSizeLessThanOrEqualTo(2 * limits.inCluster());
      }
      default ->
          fleet.assign(id, anyNode(), ReplicaRole.VOTER, voters.get(random.nextInt(voters.size())));
    }
  }

  private void checkPartition(MappedPartition before) {
    MappedPartition now = fleet.partition(before.id().value());
    List<NodeId> voters = voters(now);
    int factor = fleet.map.factorOf(now);
    assertThat(voters)
        .doesNotHaveDuplicates()
        .hasSizeGreaterThanOrEqualTo(Math.min(factor, voters(before).size()));
    if (hasMajority(before)) {
      assertThat(hasMajority(now)).as("%s keeps its majority", now.id()).isTrue();
      if (able().size() >= factor) {
        assertThat(voters).hasSize(factor).isSubsetOf(able());
      }
    }
    if (voters.size() != factor || !able().containsAll(voters)) {
      assertThat(Planner.waits(fleet.map, fleet, MoveLimits.NONE))
          .anyMatch(wait -> wait.partition().equals(now.id()));
    } else if (factor >= 3) {
      checkSpread(now);
    }
  }

  /** No single move would spread it further, nor even out two nodes at the same spread. */
  private void checkSpread(MappedPartition partition) {
    boolean isSystem = partition.id().equals(ClusterMap.SYSTEM);
    List<NodeId> voters = voters(partition);
    for (NodeId from : able().containsAll(voters) ? voters : List.<NodeId>of()) {
      for (NodeId to : able()) {
        if (isSystem ? !voters.contains(to) : partition.replicaOn(to) == null) {
          long moved =
              crowding(voters.stream().map(each -> each.equals(from) ? to : each).toList());
          boolean uneven = !isSystem && fleet.voters(from) - fleet.voters(to) > 1;
          assertThat(moved)
              .as("%s from %s to %s", partition.id(), from, to)
              .isGreaterThanOrEqualTo(crowding(voters) + (uneven ? 1 : 0));
        }
      }
    }
  }

  /** Number of pairs that share a zone. */
  private long crowding(List<NodeId> nodes) {
    List<String> named =
        nodes.stream()
            .map(id -> requireNonNull(fleet.map.node(id)).zone())
            .filter(zone -> !zone.isEmpty())
            .toList();
    return named.stream().mapToLong(zone -> Collections.frequency(named, zone) - 1L).sum() / 2;
  }

  private boolean hasMajority(MappedPartition partition) {
    return 2 * voters(partition).stream().filter(fleet::isPresent).count()
        > voters(partition).size();
  }

  private List<NodeId> able() {
    return fleet.map.nodes().stream()
        .filter(node -> node.standing() == NodeStanding.UP)
        .map(MappedNode::id)
        .filter(fleet::isPresent)
        .toList();
  }

  private static List<NodeId> voters(MappedPartition partition) {
    return Occupancy.votersBeside(partition, null);
  }
}
