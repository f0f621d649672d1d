package org.raftactors.cluster.internal.client.routing;

import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.support.util.KeySpace;

/** A request for the owner of a key, or for one partition and no other. */
public abstract class Addressed {
  public static final KeySpace NO_KEYS = new KeySpace(1);

  /** The partition that it is for; null if it goes by its key. */
  final @Nullable PartitionId partition;

  /** The key space of the position: of another cluster, if the node did not know its own. */
  private final KeySpace keys;

  private final long position;

  public Addressed(KeySpace keys, long position, @Nullable PartitionId partition) {
    this.keys = keys;
    this.position = position;
    this.partition = partition;
  }

  /** Returns the partition to send it to; null if that is gone. */
  public final @Nullable MappedPartition destination(ClusterMap map) {
    return partition == null
        ? map.partitions().at(positionIn(map.initialPartitions()))
        : Owner.serving(partition, map);
  }

  public final boolean belongsTo(Owner owner) {
    return partition == null
        ? owner.range().isPresent() && owner.range().get().contains(positionIn(owner.keySpace()))
        : partition.equals(owner.id());
  }

  private long positionIn(int keySpace) {
    return keys.partitions() == keySpace
        ? position
        : keys.translate(position, new KeySpace(keySpace));
  }
}
