package org.raftactors.internal.actor.machine.starting;

import java.util.Arrays;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.ResultChanges;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Writes the results that a replica keeps for retries to its {@link ResultStore}, and reads them
 * back at a start. The store loses each result that the heap loses, so the same budgets bound both.
 * It is as durable as the state: if a crash loses a batch, its commands give their results again.
 *
 * <p>A result is stored as an encoded {@link Outcome}. An instance reads for one {@link
 * ExactlyOnceReplay}.
 */
public final class StoredResults {

  private final String label;
  private final Tenancy tenancy;

  /** Sorted, and null until it is needed. Most entries of a long replay have no result any more. */
  private long @Nullable [] indexes;

  StoredResults(String label, Tenancy tenancy) {
    this.label = label;
    this.tenancy = tenancy;
  }

  /**
   * Passes the changes of a batch to the store. The first batch after a start, a restore, a split
   * or a merge also deletes what an earlier state has left there. It adds the results from a
   * restored snapshot, because a start may have to do without that snapshot.
   *
   * @param before the index before the batch
   */
  public static void write(ResultStore store, ResultChanges changes, long before) {
    if (changes.fromNothing()) {
      for (long index : store.indexes()) {
        if (!changes.added().containsKey(index)) {
          store.delete(index);
        } else if (index <= before) {
          changes.added().remove(index); // It is stored already.
        }
      }
    }
    changes.removed().forEach(store::delete);
    changes.added().forEach((index, outcome) -> store.put(index, outcome.encode()));
  }

  /**
   * Returns the result of an entry that the state has applied, or null if none is stored. Blocks.
   */
  byte @Nullable [] of(LogEntry entry) {
    ResultStore store = tenancy.results();
    if (store == null || entry.kind() != EntryKind.HOSTED) {
      return null;
    }
    if (indexes == null) {
      indexes = ask(() -> Arrays.stream(store.indexes()).sorted().toArray());
    }
    if (Arrays.binarySearch(indexes, entry.index()) < 0) {
      return null;
    }
    Outcome stored =
        ask(
            () -> {
              byte[] bytes = store.get(entry.index());
              return bytes == null ? Outcome.of(Outcome.Kind.LOST) : Outcome.decode(bytes);
            });
    // Release 0.3.0 leaves the results in place when it rebuilds a state from other entries.
    return stored.term() == entry.term() ? stored.result() : null;
  }

  private <T> T ask(Supplier<T> store) {
    return tenancy.start(
        () -> {
          try {
            return store.get();
          } catch (Throwable e) {
            ApplicationFailures.rethrowIfFatal(e);
            ApplicationFailures.rethrowIfOfStorage(e);
            throw StateMachineFailure.redacted(
                FailureCode.RESULT_STORE_FAILED, label + " cannot read its ResultStore", e);
          }
        });
  }
}
