package org.raftactors.cluster.internal.client.read;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.core.membership.ReplicaId;

/**
 * The leaders that lease reads go to. A follower answers such a read too, by a round, so no
 * rejection ever names the leader: it is asked for once in each term that an answer shows. For any
 * thread; a wrong entry costs only time.
 */
public final class LeaseHolders {

  /** Without a leader while the question is under way. */
  private record Known(long term, Optional<ReplicaId> leader) {}

  private final ClientEnvironment environment;
  private final Map<PartitionId, Known> known = new ConcurrentHashMap<>();

  public LeaseHolders(ClientEnvironment environment) {
    this.environment = environment;
  }

  /** The replica to ask first; empty for other levels, and if it is not known. */
  Optional<ReplicaId> of(PartitionId partition, ReadLevel level) {
    Known last = level.equals(ReadLevel.LEASE) ? known.get(partition) : null;
    return last == null ? Optional.empty() : last.leader();
  }

  /** A replica has answered a lease read from a state of this term. */
  void answered(PartitionId partition, ActorRef<RaftPartition.Command> replica, long term) {
    Known last = known.get(partition);
    if (last != null && last.term() >= term) {
      return;
    }
    Known asked = new Known(term, Optional.empty());
    known.put(partition, asked);
    DirectAsk.<RaftPartition.Command, PartitionStatus>ask(
        replica,
        replica::tell,
        Describe::new,
        environment.settings().readAttemptTimeout(),
        environment,
        status -> {
          if (status.leader().isPresent()) {
            known.replace(partition, asked, new Known(status.term(), status.leader()));
          } else {
            known.remove(partition, asked);
          }
        },
        () -> known.remove(partition, asked));
  }

  /** Forgets the partitions that are gone. */
  public void follow(ClusterMap map) {
    known.keySet().removeIf(partition -> map.partition(partition) == null);
  }

  /** A replica has not served a read: the leader may be gone. */
  void forget(PartitionId partition) {
    known.remove(partition);
  }
}
