package org.raftactors.cluster.internal.client.once;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The partitions that may apply an exactly-once request.
 *
 * @param partition the only one, which goes by its name; null for the owner of the request's key
 * @param keys further keys that this owner must hold
 * @param owner the digest of the key that the request id or timer belongs to
 */
public record ExactlyOnceScope(@Nullable PartitionId partition, List<String> keys, Id owner) {

  /** A scope for requests that name no owner. */
  public ExactlyOnceScope(@Nullable PartitionId partition, List<String> keys) {
    this(partition, keys, Envelope.NO_OWNER);
  }

  /** Returns this scope for a request id or a timer of the key with the given digest. */
  public ExactlyOnceScope ownedBy(Id digest) {
    return new ExactlyOnceScope(partition, keys, digest);
  }

  /** The owner of the request's key. */
  public static final ExactlyOnceScope BY_KEY = new ExactlyOnceScope(null, List.of());

  /** Returns the partition for a request's position; null if it is gone. */
  @Nullable MappedPartition destination(long position, ClusterMap map) {
    return partition == null ? map.partitions().at(position) : Owner.serving(partition, map);
  }

  /** Returns the end of a request whose keys are not all in its destination, else null. */
  ExactlyOnceEnd.@Nullable Apart apart(PartitionId destination, KeySpace space, ClusterMap map) {
    for (int i = 0; partition == null && i < keys.size(); i++) {
      PartitionId other = map.partitions().at(space.position(keys.get(i))).id();
      if (!other.equals(destination)) {
        return new ExactlyOnceEnd.Apart(destination, other);
      }
    }
    return null;
  }
}
