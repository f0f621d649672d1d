package org.raftactors.cluster.internal.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.support.settings.Roster;
import org.raftactors.cluster.internal.support.settings.SleepSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.sleep.Asleep;
import org.raftactors.internal.core.sleep.SleepWatch;
import org.raftactors.internal.core.sleep.WakeCause;

/** Three nodes without actors, whose 600 partitions sleep under leaders on n1. */
class SleepersTest {
  private static final int PARTITIONS = 600;
  private static final Duration ENOUGH = Duration.ofHours(1);
  private static final ReplicaId R1 = new ReplicaId(1);
  private static final ReplicaId R2 = new ReplicaId(2);
  private static final ReplicaId R3 = new ReplicaId(3);
  private static final Configuration MEMBERS = new Configuration(List.of(R1, R2, R3), List.of());
  private static final Asleep LEADS = new Asleep(1, 5, R1, MEMBERS, List.of(R2, R3), List.of());
  private static final Asleep FOLLOWS = new Asleep(1, 5, R1, MEMBERS, List.of(R1), List.of());
  private static final ClusterMap MAP =
      ClusterMap.initial(
          new NodeRecord("c", PARTITIONS, Map.of("n1", "a", "n2", "b", "n3", "c"), ""),
          Roster.parse("nodes", List.of("n1@h:1", "n2@h:2", "n3@h:3")));

  private record Node(NodeId id, Sleepers sleepers) {
    SleepWatch watch(long partition) {
      return sleepers.watch(new PartitionId(partition)).orElseThrow();
    }

    void hears(Node other, long run) {
      other.sleepers.compare(id, sleepers.heard(other.id, run, other.sleepers.numberFor(id)));
    }

    void misses(Node other) {
      sleepers.look(node -> !node.equals(other.id));
    }

    List<Long> woken() {
      return sleepers.take(ENOUGH).keySet().stream().map(PartitionId::value).toList();
    }
  }

  private final Node n1 = node("n1");
  private final Node n2 = node("n2");
  private final Node n3 = node("n3");

  SleepersTest() {
    hellos(1);
    for (long partition = 1; partition <= PARTITIONS; partition++) {
      n1.watch(partition).changed(LEADS);
      n2.watch(partition).changed(FOLLOWS);
      n3.watch(partition).changed(FOLLOWS);
    }
  }

  private static Node node(String name) {
    SleepSettings settings = new SleepSettings(Optional.of(Duration.ofSeconds(2)), 1_000);
    return new Node(new NodeId(name), new Sleepers(new NodeId(name), settings, () -> MAP));
  }

  private void hellos(int rounds) {
    List<Node> all = List.of(n1, n2, n3);
    for (int i = 0; i < rounds; i++) {
      for (Node to : all) {
        all.stream().filter(from -> !from.equals(to)).forEach(from -> to.hears(from, 1));
      }
    }
  }

  @Test
  void survivors_takeTurns_atTheConfiguredPace() {
    n2.misses(n1);
    n3.misses(n1);
    Map<PartitionId, WakeCause> second = n2.sleepers.take(Duration.ofMillis(250));
    Map<PartitionId, WakeCause> third = n3.sleepers.take(Duration.ofMillis(250));
    assertThat(second.values()).hasSize(250).containsOnly(WakeCause.LEADER_GONE);
    assertThat(third.keySet()).hasSize(250).doesNotContainAnyElementsOf(second.keySet());
    assertThat(n2.woken()).hasSize(PARTITIONS - 250);
  }

  @Test
  void withdrawnAlarm_letsFollowersSleepOn_unlessTheirLeaderIsAbsent() {
    assertThat(n2.sleepers.checkLeadersOn(n1.id, false)).isEqualTo(PARTITIONS);
    n2.sleepers.trustLeadersOn(n1.id);
    assertThat(n2.woken()).isEmpty();

    n2.misses(n1);
    n2.sleepers.trustLeadersOn(n1.id);
    assertThat(n2.woken()).hasSize(PARTITIONS);
  }

  @Test
  void returningNode_wakesOnlyThoseThatSleptWithoutIt() {
    n1.misses(n3);
    n1.watch(7).changed(new Asleep(1, 6, R1, MEMBERS, List.of(R2), List.of(R3)));
    assertThat(n1.woken()).isEmpty();
    n1.hears(node("n3"), 2);
    assertThat(n1.woken()).containsExactly(7L);
    assertThat(n1.sleepers.numberFor(n3.id)).contains(0L);
  }

  @Test
  void shortageOfRoom_wakesAllOnce() {
    n2.sleepers.followDisk(true);
    assertThat(n2.woken()).isEmpty();

    n2.sleepers.followDisk(false);
    assertThat(n2.woken()).hasSize(PARTITIONS);

    n2.watch(7).changed(FOLLOWS);
    n2.sleepers.followDisk(false);
    assertThat(n2.woken()).isEmpty();

    n2.sleepers.followDisk(true);
    n2.sleepers.followDisk(false);
    assertThat(n2.woken()).containsExactly(7L);
  }

  @Test
  void restartedNode_wakesThoseThatItLed() {
    n2.hears(node("n1"), 2);
    assertThat(n2.woken()).hasSize(PARTITIONS);
  }

  @Test
  void sleep_isJudged_whenItBeginsAfterTheNews() {
    n1.watch(7).changed(new Asleep(1, 6, R1, MEMBERS, List.of(R2), List.of(R3)));
    assertThat(n1.woken()).containsExactly(7L);
  }

  @Test
  void downgradedNode_wakesItsLeadersSlowly() {
    n1.sleepers.heard(n3.id, 2, Optional.empty());
    assertThat(n1.watch(1).knowsSleep(R3)).isFalse();
    assertThat(n1.sleepers.take(Duration.ofSeconds(3))).hasSize(100);
  }

  @Test
  void stoppedLeader_wakesItsPartOfTheNumber() {
    n1.watch(7).changed(null);
    hellos(3);
    assertThat(n2.woken()).isEmpty();
    hellos(1);
    assertThat(n2.woken()).containsExactlyInAnyOrder(7L, 263L, 519L);
  }

  @Test
  void differenceThatChanges_wakesNobody() {
    for (long index = 6; index < 20; index++) {
      n2.watch(7).changed(new Asleep(1, index, R1, MEMBERS, List.of(R1), List.of()));
      hellos(1);
    }
    assertThat(List.of(n1, n2, n3)).allMatch(node -> node.woken().isEmpty());
  }

  @Test
  void replicaWithoutLeader_triesAgain_ifItHearsAMajority() {
    n2.misses(n1);
    n2.woken();
    Asleep givenUp = new Asleep(1, 5, null, MEMBERS, List.of(), List.of(R1));
    n2.watch(7).changed(givenUp);
    n2.sleepers.retryElections();
    assertThat(n2.woken()).containsExactly(7L);
    n2.watch(7).changed(givenUp);
    n2.misses(n3);
    n2.sleepers.retryElections();
    assertThat(n2.woken()).isEmpty();
  }
}
