package org.raftactors.internal.actor;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionStatus;
import org.raftactors.ReplicaSpec;
import org.raftactors.Role;
import org.raftactors.internal.commands.snapshot.SnapshotEvent;
import org.raftactors.internal.core.CoreStatus;
import org.raftactors.internal.core.PeerStatus;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.StatusDetail;

/** Makes the answers to {@link org.raftactors.Describe}. */
final class Statuses {

  static final String READING = "reading its log from the journal";

  private Statuses() {}

  static PartitionStatus running(
      ReplicaSpec spec,
      CoreStatus core,
      PartitionStatus.State state,
      String detail,
      SnapshotEvent.@Nullable Receiving receiving,
      Optional<Boolean> divisible,
      long snapshotIndex,
      long snapshotGeneration,
      long readersHoldFrom) {
    return new PartitionStatus(
        spec.partition(),
        spec.self(),
        state,
        detail,
        core.role(),
        core.hardState().term(),
        Optional.ofNullable(core.leader()),
        core.leaderPublished(),
        core.commitIndex(),
        core.appliedIndex(),
        core.durableIndex(),
        core.last().index(),
        new PartitionStatus.Snapshots(
            core.base().index(),
            Math.max(core.snapshotIndex(), snapshotIndex),
            core.installing(),
            receiving == null ? 0 : receiving.receivedBytes(),
            receiving == null ? 0 : receiving.sizeBytes()),
        core.configuration().voters(),
        core.configuration().learners(),
        core.caughtUp(),
        core.peers().stream().map(Statuses::peer).toList(),
        core.configurationIndex(),
        Optional.of(core.configuration().outgoing()).filter(outgoing -> !outgoing.isEmpty()),
        false,
        core.configuration().lastReplica(),
        core.asleep(),
        core.configuration().fence().generation(),
        core.configuration().fence().sealed(),
        divisible,
        snapshotGeneration,
        core.configuration().fence().sealed() && readersHoldFrom <= core.commitIndex());
  }

  /** Of a replica that has no core now: whatever it knows stands in the journal only. */
  static PartitionStatus notRunning(ReplicaSpec spec, PartitionStatus.State state, String detail) {
    return notRunning(spec, state, StatusDetail.of(detail));
  }

  static PartitionStatus notRunning(
      ReplicaSpec spec, PartitionStatus.State state, StatusDetail detail) {
    return new PartitionStatus(
        spec.partition(),
        spec.self(),
        state,
        detail.text(),
        Role.FOLLOWER,
        0,
        Optional.empty(),
        false,
        0,
        0,
        0,
        0,
        PartitionStatus.Snapshots.UNKNOWN,
        spec.initialVoters(),
        spec.initialLearners(),
        false,
        List.of(),
        0,
        Optional.empty(),
        detail.code() == FailureCode.REMOVED,
        0,
        false);
  }

  private static PartitionStatus.Peer peer(PeerStatus peer) {
    return new PartitionStatus.Peer(
        peer.replica(), peer.state(), peer.matchIndex(), peer.inflightBytes());
  }
}
