package org.raftactors.cluster.internal.client.routing;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PartitionTable;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;

/** Which replica a client asks first. The first replica is the nearest. */
class StandInsTest implements Routes {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final ReplicaId THREE = new ReplicaId(3);
  private static final MappedPartition PARTITION =
      new MappedPartition(
          new PartitionId(1),
          Optional.of(new PositionRange(0, -1)),
          Optional.empty(),
          1,
          new Genesis(List.of(ONE, TWO, THREE), List.of()),
          Stream.of(ONE, TWO, THREE)
              .map(id -> new MappedReplica(id, new NodeId("n" + id), ReplicaRole.VOTER))
              .toList(),
          3);

  private final Set<ReplicaId> unwell = new HashSet<>();
  private long now;
  private boolean here;
  private final StandIns standIns = new StandIns(this, () -> now);

  @Test
  void standIn_isAskedFirst_untilItExpiresOrItsNodeIsUnwell() {
    standIns.served(PARTITION.id(), THREE);
    assertThat(standIns.nearest(PARTITION)).isEqualTo(THREE);
    now += StandIns.LASTS;
    assertThat(standIns.nearest(PARTITION)).isEqualTo(ONE);

    standIns.served(PARTITION.id(), THREE);
    unwell.add(THREE);
    assertThat(standIns.nearest(PARTITION)).isEqualTo(ONE);
  }

  @Test
  void retries_askTheStandInFirstAndUnwellReplicasLast() {
    here = true;
    unwell.add(TWO);
    standIns.served(PARTITION.id(), THREE);
    assertThat(ranks()).containsExactly(1, 2, 0);
    now += StandIns.LASTS;
    assertThat(ranks()).containsExactly(1, 2, 1);
  }

  private List<Integer> ranks() {
    return PARTITION.replicas().stream().map(each -> standIns.rank(PARTITION.id(), each)).toList();
  }

  @Test
  void localReplica_isAvoidedOnlyByReadsThatWouldWaitForIt() {
    here = true;
    unwell.add(ONE);
    assertThat(standIns.nearestCurrent(PARTITION)).isEqualTo(TWO);
    standIns.served(PARTITION.id(), THREE);
    assertThat(standIns.nearestCurrent(PARTITION)).isEqualTo(THREE);
    assertThat(standIns.nearest(PARTITION)).isEqualTo(ONE);
  }

  @Override
  public ClusterMap map() {
    return PlainMaps.of(0, 1, List.of(), PartitionTable.of(List.of(PARTITION)), 1);
  }

  @Override
  public ReplicaId nearest(MappedPartition partition) {
    return ONE;
  }

  @Override
  public boolean isWell(MappedReplica replica) {
    return !unwell.contains(replica.id());
  }

  @Override
  public boolean isHere(MappedPartition partition) {
    return here;
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    return Optional.empty();
  }
}
