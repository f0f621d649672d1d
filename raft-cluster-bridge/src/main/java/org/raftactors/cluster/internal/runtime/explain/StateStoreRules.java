package org.raftactors.cluster.internal.runtime.explain;

import org.raftactors.cluster.NodeId;

/** Reports the trouble of the database that holds the rows of a node's state machines. */
record StateStoreRules(NodeId node, Findings findings) {

  void apply(NodeFacts.StateStore store) {
    switch (store.condition()) {
      case "FULL" ->
          found(Code.STATE_STORE_FULL, "has no room for its rows", store)
              .report(
                  "Enlarge the disk or delete other files. Of the node's files, delete only the"
                      + " folder \"damaged\" in "
                      + store.directory()
                      + ", if it exists and other nodes have the partitions. No restart is"
                      + " needed.");
      case "DAMAGED" ->
          found(Code.STATE_STORE_DAMAGED, "is rebuilding its rows after damage", store)
              .report(
                  "Wait until its replicas have rebuilt their rows from their snapshots and logs."
                      + " Check the disk, and replace the node if the damage returns.");
      default ->
          found(Code.STATE_STORE_FAILING, "cannot use its rows", store)
              .report(
                  "Check the disk, the permissions of "
                      + store.directory()
                      + " and the limit of open files. The state store keeps trying to open.");
    }
  }

  private Findings.Draft found(Code code, String predicate, NodeFacts.StateStore store) {
    return findings.warning(code, node + " " + predicate + ": " + store.problem()).at(node);
  }
}
