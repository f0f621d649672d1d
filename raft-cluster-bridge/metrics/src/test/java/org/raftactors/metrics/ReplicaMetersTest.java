package org.raftactors.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.Tags;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.Vitals;
import org.raftactors.internal.support.monitoring.ReplicaSample;

class ReplicaMetersTest {

  private static final ReplicaId SELF = new ReplicaId(1);
  private static final Vitals SERVING =
      new Vitals(
          MachineCondition.SERVING,
          0,
          1_500_000_000,
          0,
          0,
          false,
          Optional.empty(),
          0,
          0,
          0,
          0,
          Map.of(),
          Optional.empty());

  private final PrometheusMeterRegistry registry =
      new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
  private final ReplicaMeters meters =
      new ReplicaMeters(
          new Meters(registry, Tags.empty()),
          (partition, replica) -> Optional.of(new NodeId("n2")));

  private String scrape(Role role, Vitals vitals, long... matchIndexes) {
    List<PartitionStatus.Peer> peers =
        IntStream.range(0, matchIndexes.length)
            .mapToObj(
                i -> new PartitionStatus.Peer(new ReplicaId(2L + i), "PROBE", matchIndexes[i], 0))
            .toList();
    PartitionStatus status =
        new PartitionStatus(
            new PartitionId(7),
            SELF,
            PartitionStatus.State.RUNNING,
            "",
            role,
            3,
            Optional.empty(),
            false,
            90,
            85,
            98,
            100,
            PartitionStatus.Snapshots.UNKNOWN,
            List.of(SELF),
            List.of(),
            true,
            peers,
            0,
            Optional.empty(),
            false,
            0,
            false);
    meters.update(
        List.of(new ReplicaSample(status, vitals, 0, 0, Duration.ofMinutes(2).toNanos(), 0, 0)));
    return registry.scrape().replace('"', '\'');
  }

  @Test
  @DisplayName("S-17: a lag is a number of entries, not an index")
  void leader_tellsItsLags() {
    assertThat(scrape(Role.LEADER, SERVING, 60, 99).lines())
        .contains(
            "raft_replication_lag_entries{follower='n2',partition='7'} 40.0",
            "raft_apply_lag_entries{partition='7'} 5.0",
            "raft_wal_queue_depth{partition='7'} 2.0",
            "raft_election_timeout_seconds{partition='7'} 1.5",
            "raft_idle_partitions 1.0");
  }

  @Test
  void meters_goAway_withLeadershipAndReplica() {
    assertThat(scrape(Role.LEADER, SERVING, 60)).contains("follower=");
    assertThat(scrape(Role.PRE_CANDIDATE, SERVING))
        .contains("raft_state{partition='7',state='candidate'} 1.0")
        .doesNotContain("follower=");
    meters.update(List.of());
    assertThat(registry.scrape()).doesNotContain("partition=");
    assertThat(scrape(Role.LEADER, SERVING, 60)).contains("follower=");
  }

  @Test
  void replica_hasNoRoleAndNoTerm_withoutItsLog() {
    assertThat(scrape(Role.FOLLOWER, Vitals.NONE).lines())
        .contains(
            "raft_state{partition='7',state='follower'} 0.0",
            "raft_current_term{partition='7'} NaN",
            "raft_idle_partitions 0.0");
  }
}
