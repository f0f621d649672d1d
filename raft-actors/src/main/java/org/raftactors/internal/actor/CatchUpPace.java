package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.LogEntry;

/**
 * Holds the entries that a new learner gets from the journal to the rate of snapshots: they stand
 * in for one. Entries since the last change of members are not held, or it might never catch up
 * with a busy partition. Neither are those for voters, which a commit may wait for. Keeps nothing.
 */
record CatchUpPace(ActorContext<?> context, ReplicaBlueprint<?, ?, ?> blueprint) {

  /** Least number of reads that a second's bytes take: snapshots wait behind each. */
  private static final int READS_PER_SECOND = 8;

  /** Reads entries, perhaps fewer than wanted, and gives them when they may be sent. */
  CompletionStage<List<LogEntry>> read(
      RaftCore core,
      Effect.Fetch fetch,
      Function<Effect.Fetch, CompletionStage<List<LogEntry>>> journal) {
    boolean isHeld =
        fetch.receiver() != null
            && !core.members().isVoter(fetch.receiver())
            && fetch.firstIndex() < core.status().configurationIndex();
    if (!isHeld) {
      return journal.apply(fetch);
    }
    long most =
        Math.min(
            fetch.maxBytes(),
            blueprint.limits(context.getSystem()).bytesPerSecond() / READS_PER_SECOND);
    return journal
        .apply(
            new Effect.Fetch(fetch.receiver(), fetch.firstIndex(), fetch.lastIndex(), (int) most))
        .thenCompose(this::delay);
  }

  /** Runs on any thread. */
  private CompletionStage<List<LogEntry>> delay(List<LogEntry> entries) {
    long bytes = entries.stream().mapToLong(LogEntry::sizeBytes).sum();
    long wait =
        blueprint
            .limits(context.getSystem())
            .reserveSending(bytes, blueprint.environment().clock().nanos());
    if (wait == 0) {
      return CompletableFuture.completedStage(entries);
    }
    CompletableFuture<List<LogEntry>> due = new CompletableFuture<>();
    context
        .getSystem()
        .scheduler()
        .scheduleOnce(
            Duration.ofNanos(wait), () -> due.complete(entries), context.getExecutionContext());
    return due;
  }
}
