package org.raftactors.cluster.internal.map.bootstrap;

import java.util.Optional;

/** Pure rules and messages for hellos that come from another cluster, or go to the wrong node. */
public final class Strangers {

  private Strangers() {}

  /** Tells whether both nodes have a record, and the records are of different clusters. */
  public static boolean isOfOtherCluster(Greeting own, Greeting other) {
    return own.record().isPresent()
        && other.record().isPresent()
        && !clusterOf(own).equals(clusterOf(other));
  }

  private static String clusterOf(Greeting greeting) {
    return greeting.record().map(NodeRecord::clusterId).orElse("");
  }

  /** Tells whether a node without data would create a cluster without hearing any other node. */
  public static boolean foundsAlone(NodeIdentity own) {
    return own.nodes().size() == 1 && own.expected().allowsEmpty() && own.originProblem().isEmpty();
  }

  /**
   * Decides whether a founder must stop because an existing cluster knows its id by another store.
   * The founder is a node without a record, or the only node of its cluster. Once its settings say
   * that its own cluster exists, it does not stop. Neither does a cluster that was created from a
   * backup: an operator made it on purpose, and nodes of the old cluster may return at any time.
   *
   * @param mine the founder's own greeting
   * @param other the greeting of a node that is not among the founder's initial nodes
   * @param remembered the store that the other node has last heard under the founder's id
   * @return the reason to stop; empty if there is none
   */
  public static Optional<String> claim(
      NodeIdentity own, Greeting mine, Greeting other, Optional<String> remembered) {
    if (!own.expected().allowsEmpty()
        || mine.record().filter(record -> !record.origin().isEmpty()).isPresent()
        || !other.activated()
        || clusterOf(mine).equals(clusterOf(other))) {
      return Optional.empty();
    }
    return other
        .record()
        .flatMap(
            theirs -> Optional.ofNullable(theirs.stores().get(own.node())).or(() -> remembered))
        .filter(store -> !store.equals(own.store()))
        .map(store -> claimed(own, mine, other, store));
  }

  private static String claimed(NodeIdentity own, Greeting mine, Greeting other, String store) {
    if (mine.record().isEmpty() && !own.origin().isEmpty()) {
      return BootstrapErrors.oldClusterRuns(own, other.from(), clusterOf(other));
    }
    String consequence =
        mine.record().isEmpty()
            ? "it would create a second cluster, so it does not start. If a new cluster is wanted,"
                + " stop the nodes of the existing cluster, or use another address"
            : "it has created a second cluster, %s, so it stops. What it has acknowledged since then is only in this directory. If that second cluster is wanted, set raft-actors.node.bootstrap = off"
                .formatted(clusterOf(mine));
    return "node %1$s has store %2$s in %3$s, but node %4$s says that node %1$s belongs to cluster %5$s with store %6$s. Its data was lost, or the directory is not the right one: %7$s. Otherwise give it the directory that holds store %6$s; if that data is gone for good, start a node with a new id, an empty data directory, raft-actors.node.join = on and raft-actors.node.replaces = %1$s"
        .formatted(
            own.node(),
            own.store(),
            own.place(),
            other.from(),
            clusterOf(other),
            store,
            consequence);
  }

  /** Describes the meeting of two clusters. */
  public static String meeting(Greeting own, Greeting other) {
    return "node %s belongs to cluster %s, node %s to cluster %s: they ignore each other. One of them has the data directory of another cluster, or an address at which the other cluster looks for one of its nodes"
        .formatted(other.from(), clusterOf(other), own.from(), clusterOf(own));
  }

  /** Describes a hello of a running cluster to a node whose address this node has now. */
  public static String addressTaken(String self, String from, String meant) {
    return "node %2$s looks for node %3$s at the address that node %1$s has now. If %3$s is gone for good, remove it from the cluster with `leave %3$s`. If it runs at another address, the nodes follow it there once they hear it"
        .formatted(self, from, meant);
  }

  /** Describes a hello that has reached the wrong node before there is a cluster. */
  public static String wrongAddress(String self, String from, String meant) {
    return "node %s takes node %s for node %s: raft-actors.node.initial-nodes there has a wrong address"
        .formatted(from, self, meant);
  }
}
