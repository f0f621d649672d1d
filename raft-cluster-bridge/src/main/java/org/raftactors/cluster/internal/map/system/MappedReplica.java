package org.raftactors.cluster.internal.map.system;

import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;

/**
 * A replica in the {@link ClusterMap}.
 *
 * @param id never given again in its partition
 * @param node holds it for as long as it lives
 * @param role that it is to play
 */
public record MappedReplica(ReplicaId id, NodeId node, ReplicaRole role) {

  /** The same replica with another part to play. */
  MappedReplica as(ReplicaRole other) {
    return new MappedReplica(id, node, other);
  }
}
