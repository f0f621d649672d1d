package org.raftactors.metrics;

import java.util.Optional;
import java.util.function.DoubleSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.raftactors.internal.support.monitoring.JournalSample;

/** Meters of the replicated journal for Pekko Persistence. They are 0 if it is not in use. */
final class JournalMeters {

  private JournalMeters() {}

  static void register(Meters meters, Supplier<Optional<JournalSample>> journal) {
    meters.counter(
        "raft.journal.events.written",
        "Events whose writes were confirmed",
        figure(journal, JournalSample::eventsWritten));
    meters.counter(
        "raft.journal.events.replayed",
        "Events that were handed to recovering entities",
        figure(journal, JournalSample::eventsReplayed));
    meters.counter(
        "raft.journal.states.written",
        "Confirmed writes and deletions of durable states",
        figure(journal, JournalSample::statesWritten));
    meters.counter(
        "raft.journal.snapshots.saved",
        "Snapshots of entities that were saved",
        figure(journal, JournalSample::snapshotsSaved));
    meters.counter(
        "raft.journal.stale.writes",
        "Writes that were refused because the entity had missed other writes. Two"
            + " instances of an entity have run, or a failed write was stored late",
        figure(journal, JournalSample::staleWrites));
    meters.counter(
        "raft.journal.failed.requests",
        "Reads and writes that were given up, most of them at their deadline",
        figure(journal, JournalSample::failedRequests));
    meters.counter(
        "raft.journal.unusable.values",
        "Events, snapshots and states that were too large, or could not be converted",
        figure(journal, JournalSample::unusableValues));
    meters.gauge(
        "raft.journal.waiting.recoveries",
        "Steps of recoveries that are waiting for their turn",
        figure(journal, JournalSample::waitingRecoveries));
  }

  private static DoubleSupplier figure(
      Supplier<Optional<JournalSample>> journal, ToLongFunction<JournalSample> figure) {
    return () -> journal.get().map(figure::applyAsLong).orElse(0L);
  }
}
