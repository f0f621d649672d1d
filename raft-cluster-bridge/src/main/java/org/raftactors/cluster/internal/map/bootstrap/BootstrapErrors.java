package org.raftactors.cluster.internal.map.bootstrap;

import java.util.Map;
import java.util.Set;
import org.raftactors.cluster.internal.support.settings.ClusterKind;

/** The words for what can be wrong: what was found, what was expected, where, and what to do. */
final class BootstrapErrors {

  private BootstrapErrors() {}

  static String version(NodeIdentity own, RecordEvent event) {
    return "the record of node %s in %s has format version %d, but this program reads versions %d to %d: use the program that wrote it or a later one"
        .formatted(
            own.node(), own.place(), event.version(), RecordEvent.VERSION, RecordEvent.NEWEST);
  }

  /** The fault of the record in the own store, or an empty text. */
  static String recordProblem(NodeIdentity own, String node, NodeRecord record) {
    if (!node.equals(own.node())) {
      return "raft-actors.node.node-id is %s, but the data in %s (store %s) is that of node %s of cluster %s: start node %s with its own data directory"
          .formatted(own.node(), own.place(), own.store(), node, record.clusterId(), own.node());
    }
    String expected = own.expected().id();
    if (!expected.isEmpty() && !record.lineage().contains(expected)) {
      return "raft-actors.node.cluster-id is %s, but the data in %s is that of node %s of cluster %s: the directory is not the right one, or the setting is wrong"
          .formatted(expected, own.place(), own.node(), record.clusterId());
    }
    if (!own.store().equals(record.stores().get(own.node()))) {
      return "the store in %s has the id %s, but its record says that node %s of cluster %s has store %s: the directory holds a mixture of stores; restore the original one"
          .formatted(
              own.place(),
              own.store(),
              own.node(),
              record.clusterId(),
              record.stores().get(own.node()));
    }
    return kindProblem(own, record);
  }

  private static String kindProblem(NodeIdentity own, NodeRecord record) {
    ClusterKind kind = own.expected().kind();
    return kind.accepts(record.clusterId())
        ? ""
        : kind.refusal("the data in " + own.place() + " is that of", record.clusterId());
  }

  static String joinsOtherKind(NodeIdentity own, NodeRecord cluster) {
    return own.expected().kind().refusal("the other nodes belong to", cluster.clusterId());
  }

  static String otherKind(NodeIdentity own, Greeting greeting) {
    return "node %s would create a cluster of the kind \"%s\", but node %s would create a cluster of the kind \"%s\": raft-actors.node.cluster-kind must be the same on all initial nodes. No cluster was created"
        .formatted(
            own.node(),
            own.expected().kind().ofNewCluster().setting(),
            greeting.from(),
            greeting.kind().orElse(""));
  }

  /** The fault of the backup beside the store, or its absence; or an empty text. */
  static String originProblem(NodeIdentity own, NodeRecord record, boolean takenOver) {
    if (!own.origin().isEmpty() && !own.origin().equals(record.origin())) {
      return "%s holds the data of node %s of cluster %s, and beside it is the restored backup %s, which that cluster did not begin with: a backup is restored into empty directories only. Remove the backup, or give the node an empty data directory"
          .formatted(own.place(), own.node(), record.clusterId(), own.origin());
    }
    if (!record.origin().isEmpty() && !takenOver && own.origin().isEmpty()) {
      return "cluster %s begins with backup %s, but node %s has not taken it over, and there is no restored backup beside %s any more: copy that file to the directory that ends with -restored, beside the store, under the name backup, and leave the store as it is"
          .formatted(record.clusterId(), record.origin(), own.node(), own.place());
    }
    return "";
  }

  /** The fault of the initial nodes in the settings while there is no cluster yet; or empty. */
  static String rosterProblem(NodeIdentity own, NodeRecord record) {
    return record.stores().keySet().equals(Set.copyOf(own.nodes()))
        ? ""
        : "raft-actors.node.initial-nodes names %s, but cluster %s, whose data is in %s, was created with %s: the list must stay as it was until all of them have started"
            .formatted(own.nodes(), record.clusterId(), own.place(), record.stores().keySet());
  }

  /** The fault of the record of a node that has joined its cluster, or an empty text. */
  static String joinedProblem(NodeIdentity own, RecordEvent.Joined joined) {
    String cluster = joined.record().clusterId();
    if (!joined.node().equals(own.node())) {
      return "raft-actors.node.node-id is %s, but the data in %s (store %s) is that of node %s of cluster %s: start node %s with its own data directory"
          .formatted(own.node(), own.place(), own.store(), joined.node(), cluster, own.node());
    } else if (!own.expected().id().isEmpty()
        && !joined.record().lineage().contains(own.expected().id())) {
      return "raft-actors.node.cluster-id is %s, but the data in %s is that of node %s of cluster %s: the directory is not the right one, or the setting is wrong"
          .formatted(own.expected().id(), own.place(), own.node(), cluster);
    }
    return joined.store().equals(own.store())
        ? kindProblem(own, joined.record())
        : "the store in %s has the id %s, but its record says that node %s has joined cluster %s with store %s: the directory holds a mixture of stores; restore the original one"
            .formatted(own.place(), own.store(), own.node(), cluster, joined.store());
  }

  static String joinsOther(NodeIdentity own, NodeRecord cluster) {
    return "raft-actors.node.cluster-id is %s, but the nodes in raft-actors.node.initial-nodes belong to cluster %s: correct the one that is wrong"
        .formatted(own.expected().id(), cluster.clusterId());
  }

  static String backupOfJoining(NodeIdentity own) {
    return "node %s is to join a cluster, but beside its store in %s is a restored backup, which only the initial nodes of a new cluster begin with: remove it, or set raft-actors.node.join = off"
        .formatted(own.node(), own.place());
  }

  static String left(NodeIdentity own, String cluster) {
    return "node %s has left cluster %s for good, and others hold what it held. The data in %s is not needed any more: remove it. To come back, the node joins with an empty data directory and under a new id"
        .formatted(own.node(), cluster, own.place());
  }

  static String fenced(NodeIdentity own, NodeRecord successor) {
    return own.store().equals(successor.stores().get(own.node()))
        ? "node %s is a survivor in recovery plan %s, which has not been applied to %s, or not to the end: run `recover apply` with that plan here, then start the node"
            .formatted(own.node(), successor.clusterId(), own.place())
        : "node %s was declared lost: its cluster was recovered from nodes %s, and goes on as %s. The node never takes part again with the data in %s, which may hold writes that the recovered cluster lacks: keep it until you have looked. To come back, the node joins with an empty data directory and under a new id"
            .formatted(own.node(), successor.stores().keySet(), successor.clusterId(), own.place());
  }

  static String emptyAfterRecovery(NodeIdentity own, Greeting greeting, NodeRecord shown) {
    return "node %s has an empty store in %s, but node %s belongs to cluster %s, which was recovered from nodes %s. Give the node its data if it is one of these; else start it under a new id and with raft-actors.node.join = on"
        .formatted(
            own.node(), own.place(), greeting.from(), shown.clusterId(), shown.stores().keySet());
  }

  static String partlyRestored(NodeIdentity own, Greeting greeting) {
    return "node %s %s, but node %s %s: the new cluster would begin without what some of its nodes were given. Restore the same backup for every initial node, or for none, before the first start of any of them. A node that was started without the backup has made a store, so move its data directory aside before you restore the backup there"
        .formatted(
            greeting.from(),
            restored(greeting.origin()),
            own.node(),
            restored(own.origin()) + " beside " + own.place());
  }

  /** For a node that has a backup and no record, and meets a cluster that has begun without it. */
  static String oldClusterRuns(NodeIdentity own, String other, String cluster) {
    return "node %1$s has the restored backup %2$s in %3$s, but node %4$s still runs the old cluster %5$s, which may still accept writes. A backup begins a new cluster, and cannot be restored into single nodes, so node %1$s does not start. To go back to the backup and give up all later writes, stop all nodes and clients of the old cluster, move the data directory of every node aside, also this one, restore the backup for every initial node, and only then start them. To keep the old cluster with all its writes instead, give node %1$s its earlier data directory, or replace the node if that data is lost"
        .formatted(own.node(), own.origin(), own.place(), other, cluster);
  }

  static String otherOrigin(NodeIdentity own, Greeting greeting, NodeRecord shown) {
    return "node %s belongs to cluster %s, which %s, but node %s %s beside %s: restore the backup that the cluster begins with, into an empty data directory"
        .formatted(
            greeting.from(),
            shown.clusterId(),
            shown.origin().isEmpty()
                ? "begins with nothing"
                : "begins with backup " + shown.origin(),
            own.node(),
            restored(own.origin()),
            own.place());
  }

  private static String restored(String origin) {
    return origin.isEmpty() ? "has no restored backup" : "has the restored backup " + origin;
  }

  static String stranger(NodeIdentity own, Greeting greeting) {
    return "a node that calls itself %s said hello to %s, but raft-actors.node.initial-nodes here names %s"
        .formatted(greeting.from(), own.node(), own.nodes());
  }

  static String otherSetup(NodeIdentity own, Greeting greeting) {
    return "node %s is configured with the initial nodes %s and %d partitions, node %s with %s and %d: raft-actors.node.initial-nodes and raft-actors.node.partitions must be the same everywhere before the cluster can be created"
        .formatted(
            greeting.from(),
            greeting.nodes(),
            greeting.partitions(),
            own.node(),
            own.nodes(),
            own.partitions());
  }

  static String otherRecordSetup(NodeIdentity own, Greeting greeting, NodeRecord shown) {
    return "node %s is configured with the initial nodes %s and %d partitions, but node %s belongs to cluster %s of %s with %d: correct raft-actors.node.initial-nodes and raft-actors.node.partitions"
        .formatted(
            own.node(),
            own.nodes(),
            own.partitions(),
            greeting.from(),
            shown.clusterId(),
            shown.stores().keySet(),
            shown.partitions());
  }

  static String unknownStore(NodeIdentity own, Greeting greeting, NodeRecord shown) {
    if (!greeting.activated()) {
      return "node %s has an empty store (%s in %s), but node %s has written down cluster %s, which knows node %s by store %s and has not begun at node %s. %s"
          .formatted(
              own.node(),
              own.store(),
              own.place(),
              greeting.from(),
              shown.clusterId(),
              own.node(),
              shown.stores().get(own.node()),
              greeting.from(),
              stuck(shown, own.node()));
    }
    return "node %s has an empty store (%s in %s), but node %s says that node %s of cluster %s has store %s. Its data was lost, or the directory is not the right one: voting without the data could lose acknowledged writes, so the node does not start. Give it the directory that holds store %s; if the data is gone for good, start a node with a new id, an empty data directory, raft-actors.node.join = on and raft-actors.node.replaces = %s: it takes the place of this one"
        .formatted(
            own.node(),
            own.store(),
            own.place(),
            greeting.from(),
            own.node(),
            shown.clusterId(),
            shown.stores().get(own.node()),
            shown.stores().get(own.node()),
            own.node());
  }

  /** Advice for a node that has lost its disk before or after the cluster began: not known here. */
  private static String stuck(NodeRecord record, String node) {
    return "If no node has ever logged that cluster %s was created, its first start was interrupted, and nothing was ever stored in it: stop the nodes %s, empty the data directory (raft-actors.persistence.rocksdb.store.directory) of each of them, and start them all. If one has, node %s has lost its data: give it the directory that holds store %s"
        .formatted(record.clusterId(), record.stores().keySet(), node, record.stores().get(node));
  }

  static String lostRecord(NodeIdentity own, Greeting greeting, NodeRecord shown) {
    return "the store of node %s (%s in %s) holds no record, but node %s says that it wrote down cluster %s before that became active: the store has lost data, so the node does not start. Restore the directory as it was last"
        .formatted(own.node(), own.store(), own.place(), greeting.from(), shown.clusterId());
  }

  static String otherCluster(
      NodeIdentity own, NodeRecord record, Greeting greeting, NodeRecord shown) {
    return "node %s (store %s in %s) belongs to cluster %s, but node %s belongs to cluster %s: the data directory is that of another cluster, or raft-actors.node.initial-nodes leads to one. Correct the one that is wrong"
        .formatted(
            own.node(),
            own.store(),
            own.place(),
            record.clusterId(),
            greeting.from(),
            shown.clusterId());
  }

  static String refusedStore(
      NodeIdentity own, Greeting greeting, NodeRecord record, boolean active) {
    if (!active) {
      return "node %s came with store %s, but node %s knows it by store %s (cluster %s), and waits for that one to begin. %s"
          .formatted(
              greeting.from(),
              greeting.store(),
              own.node(),
              record.stores().get(greeting.from()),
              record.clusterId(),
              stuck(record, greeting.from()));
    }
    return "node %s came with store %s, but node %s knows it by store %s (cluster %s): it is refused until it comes with its own data"
        .formatted(
            greeting.from(),
            greeting.store(),
            own.node(),
            record.stores().get(greeting.from()),
            record.clusterId());
  }

  static String sharedStore(NodeIdentity own, Map<String, String> stores) {
    return "two initial nodes have the same store, so one directory is a copy of the other's: %s. Empty the data directories of all initial nodes and start again (seen by %s)"
        .formatted(stores, own.node());
  }
}
