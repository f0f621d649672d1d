package org.raftactors.cluster.internal.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;

/** Silence of nodes, counted in intervals. */
class PresenceTest {

  private static final NodeId SELF = new NodeId("n1");
  private static final NodeId NEW = new NodeId("n4");
  private static final PartitionId FIRST = new PartitionId(1);
  private static final PartitionId SECOND = new PartitionId(2);

  private final Presence presence = new Presence(SELF, Duration.ofSeconds(1), () -> 0);

  private void pass(int intervals) {
    for (int i = 0; i < intervals; i++) {
      presence.tick();
    }
  }

  private static MappedReplica on(NodeId node) {
    return new MappedReplica(new ReplicaId(2), node, ReplicaRole.VOTER);
  }

  @Test
  void suspectedNode_staysPresent_untilItsHellosAreMissed() {
    presence.heard(NEW, List.of());
    pass(Presence.MISSED_HELLOS);
    presence.suspect(Set.of(NEW));
    assertThat(presence.isPresent(NEW)).isTrue();
    pass(1);
    assertThat(presence.isPresent(NEW)).isFalse();
  }

  /** Pekko suspects the new node in each interval, whose hellos list its good connections. */
  private boolean isSuspectedAfter(int intervals, List<String> connected) {
    for (int i = 0; i < intervals; i++) {
      presence.tick();
      presence.heard(SELF, List.of());
      presence.heard(NEW, List.of());
      var signal =
          new Connections.Signal(0, 0, Optional.of(0L), true, connected, Optional.empty(), false);
      presence.connections().heard(NEW, Optional.of(signal));
      presence.connections().tick(List.of(NEW));
      presence.suspect(Set.of(NEW));
    }
    return presence.isSuspected(NEW);
  }

  @Test
  void verdictOfPekko_lapses_whileAllNodesHearTheNodeWell() {
    assertThat(isSuspectedAfter(100, List.of())).as("it lacks a connection").isTrue();
    assertThat(isSuspectedAfter(10, List.of("n1"))).as("too soon").isTrue();
    assertThat(isSuspectedAfter(10, List.of("n1"))).isFalse();
    assertThat(isSuspectedAfter(1, List.of())).as("a new trouble").isTrue();
  }

  @Test
  void newNode_countsAsJustHeard_howeverOldTheOthersAre() {
    pass(1_000);
    presence.expect(Stream.of(NEW));

    assertThat(presence.isPresent(NEW)).isTrue();
    assertThat(presence.outage(new PartitionId(1), NEW)).isZero();
    pass(Presence.MISSED_HELLOS + 1);
    assertThat(presence.isPresent(NEW)).isFalse();
    assertThat(presence.silence(NEW)).isEqualTo(Duration.ofSeconds(Presence.MISSED_HELLOS + 1));
  }

  @Test
  void knownNode_staysSilent_whenTheMapChanges() {
    presence.heard(NEW, List.of());
    pass(100);
    presence.expect(Stream.of(NEW));

    assertThat(presence.silence(NEW)).isEqualTo(Duration.ofSeconds(100));
  }

  @Test
  void replica_isLost_onceItsNodeWasSilentForLong() {
    Planner.Sight sight = presence.sight(Duration.ofSeconds(10));
    presence.heard(NEW, List.of());
    pass(9);
    assertThat(sight.isPresent(NEW)).isFalse();
    assertThat(sight.isLost(FIRST, on(NEW))).isFalse();
    pass(1);
    assertThat(sight.isLost(FIRST, on(NEW))).isTrue();
    assertThat(sight.isLost(FIRST, on(SELF))).isFalse();

    presence.heard(NEW, List.of());
    assertThat(sight.isLost(FIRST, on(NEW))).isFalse();
  }

  /** Each hello repeats which replicas are damaged: the time since the first one counts. */
  @Test
  void damagedReplica_isLost_whileItsNodeIsPresent() {
    Planner.Sight sight = presence.sight(Duration.ofSeconds(3));
    for (int i = 0; i < 3; i++) {
      presence.heard(NEW, List.of(1L));
      assertThat(sight.isLost(FIRST, on(NEW))).isFalse();
      pass(1);
    }
    presence.heard(NEW, List.of(1L, 2L));
    assertThat(presence.damaged(NEW)).containsExactlyInAnyOrder(FIRST, SECOND);
    assertThat(sight.isLost(FIRST, on(NEW))).isTrue();
    assertThat(sight.isLost(SECOND, on(NEW))).isFalse();

    // It has recovered, and is damaged again later.
    presence.heard(NEW, List.of());
    assertThat(sight.isLost(FIRST, on(NEW))).isFalse();
    presence.heard(NEW, List.of(1L));
    assertThat(sight.isLost(FIRST, on(NEW))).isFalse();
  }

  @Test
  void node_isNotLostBetweenTwoHellos_howeverShortRepairAfterIs() {
    presence.heard(NEW, List.of());
    pass(Presence.MISSED_HELLOS);
    assertThat(presence.sight(Duration.ofSeconds(1)).isLost(FIRST, on(NEW))).isFalse();

    pass(1);
    assertThat(presence.sight(Duration.ofSeconds(1)).isLost(FIRST, on(NEW))).isTrue();
  }
}
