package org.raftactors.cluster.internal.map.placement;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.internal.map.system.Fleet.node;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Fleet;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.MoveLimits;

/** Limits, waits and their words, for a fourth node beside three that hold 16 partitions. */
class PlacementTest {
  private static final MoveLimits LIMITS = new MoveLimits(4, 2, 2);

  private final Fleet fleet = new Fleet(16, "", "", "");

  PlacementTest() {
    fleet.join("");
  }

  private List<String> waits() {
    return Planner.waits(fleet.map, fleet, LIMITS).stream().map(Intent.Wait::text).toList();
  }

  private void assertOnlyWaits(String cause) {
    assertThat(fleet.begin(LIMITS)).isEmpty();
    assertThat(waits()).isNotEmpty().allMatch(text -> text.endsWith(cause));
  }

  @Test
  void newNode_getsItsShare_withoutANeedlessMove() {
    Outlook outlook = Outlook.of(fleet.map, fleet, LIMITS);

    List<String> reasons = fleet.rest(LIMITS).stream().map(Intent.Step::reason).toList();

    assertThat(reasons).hasSize(12).startsWith("n3 has 16 voters and n4 has 0");
    assertThat(fleet.voters(node(4))).isEqualTo(12);
    assertThat(outlook.steps()).extracting(Outlook.Step::reason).isEqualTo(reasons);
    assertThat(waits()).isEmpty();
  }

  @Test
  void moves_keepEachLimit() {
    ClusterMap start = fleet.map;
    assertThat(fleet.begin(LIMITS)).hasSize(2);
    assertThat(waits())
        .containsExactly(
            "p3 is to move from n1 to n4, since n1 has 16 voters and n4 has 2, but the moves to n4"
                + " are at their limit, 2");
    fleet.map = start;
    assertThat(fleet.begin(new MoveLimits(5, 9, 9))).hasSize(5);
    fleet.map = start;
    assertThat(fleet.begin(new MoveLimits(9, 9, 1))).hasSize(3);
  }

  @Test
  void repairs_haveTwiceTheLimits() {
    fleet.dead.add(node(1));
    fleet.begin(LIMITS);
    assertThat(fleet.map.partitions().moving()).hasSize(4);
  }

  @Test
  void movesToASilentNode_holdUpNoOthers() {
    fleet.join("");
    fleet.silent.add(node(5));
    MoveLimits one = new MoveLimits(1, 1, 1);
    fleet.begin(one);
    fleet.silent.clear();
    fleet.silent.add(node(4));
    fleet.begin(one);
    assertThat(fleet.map.partitions().moving()).hasSize(2);
  }

  @Test
  void lostVoter_isReplaced_beforeASurplusGoes() {
    fleet.assign(1, node(4), ReplicaRole.VOTER, node(1));
    fleet.apply(new SystemCommand.Tune(fleet.map.version(), new PartitionId(1), 2, false));
    fleet.dead.add(node(1));
    fleet.begin(new MoveLimits(1, 1, 1));
    assertThat(fleet.map.partitions().moving())
        .extracting(each -> each.id().value())
        .containsExactly(2L, 3L);
  }

  @Test
  void balance_waits_whileANodeStartsOrIsSilent() {
    fleet.starting.add(node(4));
    assertOnlyWaits("n4 has not reported that it has started");
    fleet.silent.add(node(2));
    assertOnlyWaits("n2 is silent");
  }

  @Test
  void disk_getsNoMoreThanItHasRoomFor() {
    fleet.partitionBytes = 100;
    fleet.room.put(node(4), 300L);
    fleet.room.put(node(1), 0L); // no reason to keep replicas there
    assertThat(fleet.begin(LIMITS)).hasSize(1);
    assertOnlyWaits("the disk of n4 has no room for it");

    fleet.room.put(node(4), 100L);
    fleet.dead.add(node(3));
    fleet.rest(LIMITS);
    assertOnlyWaits("no disk of [n4] has room for it");
  }

  @Test
  void disk_needsRoomForTheRowsToo() {
    fleet.partitionBytes = 100;
    fleet.storedBytes = 150;
    fleet.room.put(node(4), 600L);
    fleet.room.put(node(1), 0L);
    assertThat(fleet.begin(LIMITS)).hasSize(1);
    assertOnlyWaits("the disk of n4 has no room for it");
  }

  @Test
  void learner_becomesAVoter_ifNoOtherNodeIsFree() {
    fleet.assign(1, node(4), ReplicaRole.LEARNER, null);
    fleet.leave(node(1));

    assertThat(fleet.rest(LIMITS))
        .extracting(Intent.Step::reason)
        .contains("n1 leaves the cluster, and only the learner on n4 can become a voter");
    assertThat(requireNonNull(fleet.map.node(node(1))).standing()).isEqualTo(NodeStanding.GONE);
  }

  @Test
  void learner_stays_ifAnotherNodeIsFree() {
    fleet.assign(1, node(4), ReplicaRole.LEARNER, null);
    fleet.join("");
    fleet.dead.add(node(1));
    fleet.rest(LIMITS);
    assertThat(Occupancy.votersBeside(fleet.partition(1), null))
        .containsExactly(node(2), node(3), node(5));
  }

  @Test
  void heldPartition_stays_untilItsHoldEndsOrItNeedsRepair() {
    for (MappedPartition each : fleet.map.partitions().all()) {
      fleet.apply(Holds.add(fleet.map, each.id(), fleet.now, Duration.ofHours(1)).orElseThrow());
    }
    assertOnlyWaits("an operator has moved it a short while ago");
    assertThat(Outlook.of(fleet.map, fleet, LIMITS).steps()).hasSize(12);
    assertThat(Planner.next(Planner.after(fleet.map, Holds.end(fleet.map).orElseThrow()), fleet))
        .isPresent();

    fleet.now = Instant.EPOCH.plus(Duration.ofHours(1));
    assertThat(Planner.next(fleet.map, fleet)).isPresent();

    fleet.now = Instant.EPOCH;
    fleet.set(ClusterMap.BALANCE, "off");
    assertOnlyWaits("balancing is switched off");
    fleet.dead.add(node(1));
    fleet.rest(LIMITS);
    assertThat(fleet.voters(node(4))).isEqualTo(16);
  }

  @Test
  void holds_fitIntoTheirSetting() {
    Instant now = Instant.parse("2100-01-01T00:00:00Z");
    for (long id = 10_000_000; id <= 10_000_000 + Holds.MOST; id++) {
      fleet.apply(Holds.add(fleet.map, new PartitionId(id), now, Duration.ofDays(1)).orElseThrow());
    }
    assertThat(Holds.of(fleet.map, now))
        .hasSize(Holds.MOST)
        .doesNotContain(new PartitionId(10_000_000));
  }

  @Test
  @DisplayName("L-5: new partitions are placed by the zones in the map")
  void newPartitions_spreadOverZonesAndNodesWithRoom() {
    Fleet zoned = new Fleet(1, "a", "a", "b", "b", "c", "c");
    zoned.room.put(node(5), 0L);

    assertThat(Planner.founders(zoned.map, zoned, 2, 3))
        .map(each -> each.stream().map(SystemCommand.NewReplica::node).toList().toString())
        .containsExactly("[n1, n3, n6]", "[n2, n4, n6]");
  }
}
