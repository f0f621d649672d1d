package org.raftactors.internal.support.security;

import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.codec.PeerMessage;

/**
 * Knowledge of the nodes that certificates are compared with. Asked by any thread; never blocks.
 */
public interface NodeDirectory {

  /**
   * Finds the nodes that are expected at an address of remoting.
   *
   * @param host as it is configured
   * @param port of remoting
   * @return their ids, beginning with the id that a refusal should name; empty if any node may be
   *     there
   */
  Set<String> nodesAt(String host, int port);

  /**
   * Finds the node of a replica.
   *
   * @param group its partition, see {@link #group}
   * @param replica its id
   * @return the node's id; null if the replica is not known yet
   */
  @Nullable String nodeOf(long group, ReplicaId replica);

  /**
   * Computes the number by which messages name a partition.
   *
   * @param clusterId of the cluster
   * @param partition of it
   * @return the same on all nodes
   */
  static long group(String clusterId, PartitionId partition) {
    return PeerMessage.group(clusterId, partition);
  }
}
