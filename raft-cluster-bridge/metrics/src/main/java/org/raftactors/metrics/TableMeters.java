package org.raftactors.metrics;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.memory.TableBudget;

/** The request ids, tickets, timers and sessions of all replicas of a node, and their limits. */
final class TableMeters {
  private TableMeters() {}

  static void register(Meters meters, ActorSystem<?> system) {
    TableBudget budget = TableBudget.get(system);
    meters.gauge(
        "raft.table.ids",
        "Request ids that replicas keep. This includes the ids of the calls that set or"
            + " cancel a timer",
        () -> budget.usage().ids());
    meters.gauge(
        "raft.table.tickets",
        "Tickets that are open, or whose outcome is kept",
        () -> budget.usage().tickets());
    meters.gauge("raft.table.timers", "Pending timers", () -> budget.usage().timers());
    meters.gauge(
        "raft.table.sessions",
        "Records of sessions that replicas keep. A session has one record in each"
            + " partition that it has used",
        () -> budget.usage().sessions());
    meters.gauge(
        "raft.table.used.bytes",
        "Estimated heap of ids, tickets, timers and sessions",
        budget::usedBytes);
    meters.gauge(
        "raft.table.budget.bytes",
        "Budget for ids, tickets, timers and sessions. It is " + TableBudget.SETTING,
        budget::bytes);
    meters.gauge(
        "raft.table.fullest.partition.ratio",
        "Highest ratio of a partition's table to one of its limits. At 1, the table is" + " full",
        budget::fullestPartition);
    meters.counter(
        "raft.table.refusals",
        "New requests refused because of a full budget. The partition's leader counts"
            + " them, whichever node's budget was full",
        budget::refusals);
    meters.gauge(
        "raft.kept.results.bytes", "Results that are kept for retries", budget::keptResultBytes);
  }
}
