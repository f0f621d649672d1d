package org.raftactors.cluster.internal.operations.status;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;

class LeaderSightingsTest {
  private static final PartitionId PARTITION = new PartitionId(1);
  private static final List<ReplicaId> VOTERS =
      List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));

  /** Status of a replica that takes replica 1 for the leader. */
  private static PartitionStatus status(int replica, long term, boolean published) {
    return new PartitionStatus(
        PARTITION,
        new ReplicaId(replica),
        PartitionStatus.State.RUNNING,
        "",
        replica == 1 ? Role.LEADER : Role.FOLLOWER,
        term,
        Optional.of(VOTERS.get(0)),
        published,
        0,
        0,
        0,
        0,
        PartitionStatus.Snapshots.UNKNOWN,
        VOTERS,
        List.of(),
        true,
        List.of(),
        0,
        Optional.empty(),
        false,
        0,
        false);
  }

  private static Optional<Long> round(LeaderSightings sightings, long term, long asked, long now) {
    assertThat(sightings.add(status(1, term, true), asked, now)).as("without a majority").isEmpty();
    return sightings.add(status(2, term, true), asked, now).map(Leadership::term);
  }

  @Test
  void leader_counts_onceItServesAndAMajorityFollows() {
    LeaderSightings sightings = new LeaderSightings(0);
    assertThat(sightings.add(status(1, 1, true), 0, 1)).isEmpty();
    assertThat(sightings.add(status(4, 1, true), 0, 1)).as("a learner").isEmpty();
    assertThat(sightings.add(status(2, 2, true), 0, 1)).as("a later term").isEmpty();
    assertThat(sightings.add(status(1, 2, false), 0, 1)).as("not serving").isEmpty();
    assertThat(round(sightings, 2, 10, 11)).contains(2L);
  }

  @Test
  void stableTime_beginsAnew_withEachTerm() {
    LeaderSightings sightings = new LeaderSightings(100);
    assertThat(round(sightings, 1, 0, 1)).isEmpty();
    assertThat(round(sightings, 2, 200, 210)).as("the same replica, elected again").isEmpty();
    assertThat(round(sightings, 2, 309, 320)).as("asked too early").isEmpty();
    assertThat(round(sightings, 2, 321, 322)).contains(2L);
  }
}
