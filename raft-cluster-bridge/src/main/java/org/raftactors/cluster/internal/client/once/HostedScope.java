package org.raftactors.cluster.internal.client.once;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.core.hosted.Envelope;
import org.raftactors.core.hosted.Id;

/**
 * The partitions that may apply a hosted request.
 *
 * @param partition the only one, which goes by its name; null for the owner of the request's key
 * @param keys further keys that this owner must hold
 * @param owner the digest of the key that the request id or timer belongs to
 */
public record HostedScope(@Nullable PartitionId partition, List<String> keys, Id owner) {

  /** A scope for requests that name no owner. */
  public HostedScope(@Nullable PartitionId partition, List<String> keys) {
    this(partition, keys, Envelope.NO_OWNER);
  }

  /** Returns this scope for a request id or a timer of the key with the given digest. */
  public HostedScope ownedBy(Id digest) {
    return new HostedScope(partition, keys, digest);
  }

  /** The owner of the request's key. */
  public static final HostedScope BY_KEY = new HostedScope(null, List.of());

  /** Returns the partition for a request's position; null if it is gone. */
  @Nullable MappedPartition destination(long position, ClusterMap map) {
    return partition == null ? map.partitions().at(position) : Owner.serving(partition, map);
  }

  /** Returns the end of a request whose keys are not all in its destination, else null. */
  HostedEnd.@Nullable Apart apart(PartitionId destination, KeySpace space, ClusterMap map) {
    for (int i = 0; partition == null && i < keys.size(); i++) {
      PartitionId other = map.partitions().at(space.position(keys.get(i))).id();
      if (!other.equals(destination)) {
        return new HostedEnd.Apart(destination, other);
      }
    }
    return null;
  }
}
