package org.raftactors.cluster.internal.map.rollback;

import java.util.Comparator;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;

/**
 * A replica that has, or had, a journal in the store of a node.
 *
 * @param partition id of its partition
 * @param replica its id
 */
public record StoredReplica(long partition, long replica) implements Comparable<StoredReplica> {

  private static final Comparator<StoredReplica> ORDER =
      Comparator.comparingLong(StoredReplica::partition).thenComparingLong(StoredReplica::replica);

  /**
   * Reads a persistence id.
   *
   * @param clusterId the id of the cluster that the replica must belong to
   * @return empty if it is that of something else
   */
  public static Optional<StoredReplica> of(String clusterId, String persistenceId) {
    String[] parts = persistenceId.split("\\|", -1);
    if (parts.length != 3 || !parts[0].equals(clusterId)) {
      return Optional.empty();
    }
    try {
      return Optional.of(new StoredReplica(Long.parseLong(parts[1]), Long.parseLong(parts[2])));
    } catch (NumberFormatException e) {
      return Optional.empty();
    }
  }

  /** Names a replica by its ids. */
  public static StoredReplica of(PartitionId partition, ReplicaId replica) {
    return new StoredReplica(partition.value(), replica.value());
  }

  /** The persistence id of its journal. */
  public String persistenceId(String clusterId) {
    return clusterId + "|" + partition + "|" + replica;
  }

  @Override
  public int compareTo(StoredReplica other) {
    return ORDER.compare(this, other);
  }
}
