package org.raftactors.cluster.internal.map.bootstrap;

import java.util.List;
import org.raftactors.cluster.internal.support.settings.ExpectedCluster;

/**
 * A node as it is configured, with the store that it was given.
 *
 * @param node its id
 * @param nodes the ids of all initial nodes, sorted, this one among them
 * @param partitions number of partitions of the cluster
 * @param store the id of its store
 * @param place directory of that store, for error messages
 * @param origin the id of the backup that was restored beside the store and has not been taken over
 *     yet, or not removed since; empty if there is none
 * @param originProblem reason why that backup cannot be read, which is no matter if it has been
 *     taken over; empty if it can, or if there is none
 * @param expected the cluster that it may belong to
 */
public record NodeIdentity(
    String node,
    List<String> nodes,
    int partitions,
    String store,
    String place,
    String origin,
    String originProblem,
    ExpectedCluster expected) {

  boolean isCoordinator() {
    return nodes.get(0).equals(node);
  }
}
