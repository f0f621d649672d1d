package org.raftactors.cluster.internal.support.settings;

/**
 * The cluster that a node may belong to, as it is configured.
 *
 * @param mayBeNew true if the node may take part in creating one
 * @param mayJoin false if the node would have to name the cluster that it joins, and does not
 * @param id the only one that it may belong to, empty if any
 * @param kind the kind that the cluster must have
 */
public record ExpectedCluster(boolean mayBeNew, boolean mayJoin, String id, ClusterKind kind) {

  /** Tells whether a node without data may start. */
  public boolean allowsEmpty() {
    return mayBeNew && id.isEmpty();
  }

  /** The reason why a node without data does not start, and what to do. */
  public String refusalOfEmpty(String node, String place) {
    return "node %1$s finds no data of a cluster in %2$s, but %3$s. Either the directory is not the right one, because raft-actors.persistence.rocksdb.store.directory was changed or its volume is not mounted: correct that. Or the data is lost for good: start a node with a new id, an empty data directory, raft-actors.node.join = on and raft-actors.node.replaces = %1$s, to take the place of this one. Only if a new, empty cluster is to be created, set raft-actors.node.bootstrap = on and leave raft-actors.node.cluster-id empty on all initial nodes, for their first start"
        .formatted(node, place, rule());
  }

  /**
   * The reason why a node with a restored backup, and no other data, does not start, and what to
   * do.
   */
  public String refusalOfBackup(String node, String place, String backup) {
    return "node %s finds the restored backup %s and no data of a cluster in %s: a new cluster is to begin with it, but %s. For the first start of the new cluster, set raft-actors.node.bootstrap = on and leave raft-actors.node.cluster-id empty on all initial nodes; afterwards set them as they should be for the new cluster. If the node belongs to a cluster that exists, the directory is not the right one: correct raft-actors.persistence.rocksdb.store.directory, or mount its volume"
        .formatted(node, backup, place, rule());
  }

  private String rule() {
    return mayBeNew
        ? "raft-actors.node.cluster-id = " + id + " says that it belongs to that cluster"
        : "raft-actors.node.bootstrap = off says that its cluster exists (the default, auto, is off"
            + " unless all initial nodes are on loopback)";
  }
}
