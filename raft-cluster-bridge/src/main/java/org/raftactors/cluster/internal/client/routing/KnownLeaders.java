package org.raftactors.cluster.internal.client.routing;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.core.membership.ReplicaId;

/**
 * The leaders that a client's writes of any kind have found, so that its reads and watches can
 * begin there. One for each client, for any thread; a wrong entry costs only time.
 */
public final class KnownLeaders {

  private final Map<PartitionId, ReplicaId> leaders = new ConcurrentHashMap<>();

  /** Returns the replica that has served the latest write, unless a request has failed since. */
  public Optional<ReplicaId> of(PartitionId partition) {
    return Optional.ofNullable(leaders.get(partition));
  }

  /**
   * Notes that a pipeline is sure of its leader after an answer. Without a new answer, a pipeline
   * would only bring back a leader that a read has just found silent.
   */
  public void served(PartitionId partition, ReplicaId leader) {
    if (!leader.equals(leaders.get(partition))) {
      leaders.put(partition, leader);
    }
  }

  /** Notes that a pipeline is looking for the leader. */
  public void forget(PartitionId partition) {
    leaders.remove(partition);
  }

  /** Notes that a replica has not served a read. */
  public void doubt(PartitionId partition, ReplicaId replica) {
    leaders.remove(partition, replica);
  }

  /** Forgets the partitions that are gone. */
  public void follow(ClusterMap map) {
    leaders.keySet().removeIf(partition -> map.partition(partition) == null);
  }
}
