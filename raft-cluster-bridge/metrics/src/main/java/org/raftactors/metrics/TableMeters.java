package org.raftactors.metrics;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.support.memory.TableBudget;

/** The request ids, tickets, timers and sessions of all replicas of a node, and their limits. */
final class TableMeters {
  private TableMeters() {}

  static void register(Meters meters, ActorSystem<?> system) {
    TableBudget budget = TableBudget.get(system);
    meters.gauge("raft.table.ids", "Request ids that replicas keep", () -> budget.usage().ids());
    meters.gauge(
        "raft.table.tickets",
        "Tickets that are open, or whose outcome is kept",
        () -> budget.usage().tickets());
    meters.gauge("raft.table.timers", "Pending timers", () -> budget.usage().timers());
    meters.gauge(
        "raft.table.sessions",
        "Records of sessions that replicas keep",
        () -> budget.usage().sessions());
    meters.gauge(
        "raft.table.used.bytes",
        "Estimated heap of ids, tickets, timers and sessions",
        budget::usedBytes);
    meters.gauge("raft.table.budget.bytes", "The value of " + TableBudget.SETTING, budget::bytes);
    meters.gauge(
        "raft.table.fullest.partition.ratio",
        "Highest ratio of a partition's table to one of its limits",
        budget::fullestPartition);
    meters.counter(
        "raft.table.refusals", "New requests refused because of a full budget", budget::refusals);
    meters.gauge(
        "raft.kept.results.bytes", "Results that are kept for retries", budget::keptResultBytes);
  }
}
