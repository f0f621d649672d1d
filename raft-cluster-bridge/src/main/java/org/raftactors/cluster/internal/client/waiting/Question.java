package org.raftactors.cluster.internal.client.waiting;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.support.util.KeySpace;

/**
 * What a wait asks. Waits with equal questions share their reads.
 *
 * @param key empty if the request needs no key and has none
 * @param named the partition that gets the reads; null if the key selects it
 * @param query the encoded query, which fills its array
 */
public record Question(String key, @Nullable MappedPartition named, ByteBuffer query) {

  MappedPartition partitionIn(ClusterMap map) {
    if (named == null) {
      return map.partitions().at(new KeySpace(map.initialPartitions()).position(key));
    }
    MappedPartition present = map.partition(named.id());
    return present == null ? named : present;
  }

  boolean hasKey() {
    return !key.isEmpty();
  }

  long bytes() {
    return 2L * key.length() + query.capacity();
  }
}
