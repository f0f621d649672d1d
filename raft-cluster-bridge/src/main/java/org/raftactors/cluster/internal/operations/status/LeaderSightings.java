package org.raftactors.cluster.internal.operations.status;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.Leadership;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;

/**
 * Judges from the statuses of a partition's replicas whether it has had one leader for long enough.
 * A replica leads a term without a break, so two sightings in one term prove the time between them.
 * Pure; owned by one {@link LeaderWait}.
 */
final class LeaderSightings {
  private record Sighting(PartitionStatus status, long askedAt) {}

  private final long stableNanos;
  private final Map<ReplicaId, Sighting> latest = new HashMap<>();
  private @Nullable Leadership candidate;
  private long since;

  LeaderSightings(long stableNanos) {
    this.stableNanos = stableNanos;
  }

  /**
   * Notes a status that was true at some time between the two, and returns the leader if proven.
   */
  Optional<Leadership> add(PartitionStatus status, long askedAt, long now) {
    latest.merge(
        status.replica(),
        new Sighting(status, askedAt),
        (old, fresh) -> fresh.askedAt() - old.askedAt() >= 0 ? fresh : old);
    Leadership seen = leaderSince(askedAt);
    if (seen == null) {
      return Optional.empty();
    }
    if (!seen.equals(candidate)) {
      candidate = seen;
      since = now;
    }
    return stableNanos == 0 || askedAt - since >= stableNanos
        ? Optional.of(seen)
        : Optional.empty();
  }

  /** The replica that serves as leader and that a majority follows, by answers of this age. */
  private @Nullable Leadership leaderSince(long askedAt) {
    List<PartitionStatus> fresh =
        latest.values().stream()
            .filter(each -> each.askedAt() - askedAt >= 0)
            .map(Sighting::status)
            .toList();
    for (PartitionStatus each : fresh) {
      if (each.role() == Role.LEADER
          && each.leaderPublished()
          && each.state() == PartitionStatus.State.RUNNING
          && isFollowed(each, each.voters(), fresh)
          && isFollowed(each, each.outgoing().orElse(each.voters()), fresh)) {
        return new Leadership(each.partition(), each.replica(), each.term());
      }
    }
    return null;
  }

  private static boolean isFollowed(
      PartitionStatus leader, List<ReplicaId> voters, List<PartitionStatus> all) {
    long following =
        all.stream()
            .filter(
                each ->
                    voters.contains(each.replica())
                        && each.term() == leader.term()
                        && each.leader().isPresent())
            .count();
    return following > voters.size() / 2;
  }
}
