package org.raftactors.cluster.internal.runtime.explain;

import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.internal.support.memory.TableBudget;

/** Finds out whether a node has room for more request ids, tickets, timers and sessions. */
record TableRules(NodeId node, Findings findings) {

  void apply(NodeFacts facts) {
    facts.tables().ifPresent(this::look);
  }

  private void look(NodeFacts.Tables tables) {
    if (tables.full()) {
      found(
              tables,
              "has used %s of its %s for request ids, tickets, timers and sessions, so its partitions refuse new ones"
                  .formatted(Words.size(tables.usedBytes()), Words.size(tables.budgetBytes())))
          .report(
              "Restart the node with a larger heap or a larger "
                  + TableBudget.SETTING
                  + ", or add nodes. Otherwise keep fewer: shorten id-time-to-live, use sessions"
                  + " instead of request ids, decide open tickets, and cancel timers, which do not"
                  + " expire. With StateStore.recording, the ids of commands need no heap.");
    }
    if (tables.fullestPartition() >= 1) {
      found(
              tables,
              "has a partition that is at its limit of request ids, tickets, timers or sessions,"
                  + " and refuses new ones")
          .report(
              "Split the partition that rejects with the cause table-full. Otherwise keep fewer:"
                  + " shorten id-time-to-live, close unused sessions, decide open tickets, and"
                  + " cancel timers. With StateStore.recording, the ids of commands do not count.");
    }
  }

  private Findings.Draft found(NodeFacts.Tables tables, String predicate) {
    return findings
        .of(Severity.WARNING, Code.TABLES_FULL, node + " " + predicate)
        .at(node)
        .figure("ids", tables.ids())
        .figure("tickets", tables.tickets())
        .figure("timers", tables.timers())
        .figure("sessions", tables.sessions())
        .figure("usedBytes", tables.usedBytes())
        .figure("budgetBytes", tables.budgetBytes());
  }
}
