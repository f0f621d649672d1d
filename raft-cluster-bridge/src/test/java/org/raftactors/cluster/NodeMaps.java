package org.raftactors.cluster;

import org.raftactors.cluster.internal.map.system.ClusterMap;

/** Shows the tests of other packages the cluster map that a node has. The API does not show it. */
public final class NodeMaps {

  private NodeMaps() {}

  /** Returns the present map of the node. */
  public static ClusterMap mapOf(RaftNode node) {
    return node.map();
  }
}
