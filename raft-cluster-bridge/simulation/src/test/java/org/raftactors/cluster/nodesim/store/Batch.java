package org.raftactors.cluster.nodesim.store;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.StoreRules;
import org.raftactors.persistence.rocksdb.internal.StoreRules.HighMark;

/**
 * One durable batch, which also stands for the state of its store after that batch. Batches never
 * change and each knows its predecessor, so a copy of a store only has to name its last batch. The
 * batch number 0 is the empty store.
 */
public final class Batch {

  private final int id;
  private final UUID storeId;
  private final long number;
  private final @Nullable Batch previous;
  private final @Nullable HighMark markBefore;
  private final List<Change> changes;

  /** A cache, which is handed on to the next batch. */
  private @Nullable StoreContents contents;

  private boolean announced;

  Batch(int id, UUID storeId) {
    this.id = id;
    this.storeId = storeId;
    this.number = 0;
    this.previous = null;
    this.markBefore = null;
    this.changes = List.of();
  }

  Batch(int id, Batch previous, HighMark markBefore, List<Change> changes) {
    this.id = id;
    this.storeId = previous.storeId;
    this.number = previous.number + 1;
    this.previous = previous;
    this.markBefore = markBefore;
    this.changes = List.copyOf(changes);
    StoreContents inherited = previous.contents();
    previous.contents = null;
    changes.forEach(inherited::apply);
    this.contents = inherited;
  }

  public UUID storeId() {
    return storeId;
  }

  /** Returns the number that {@code syncedBatch} reports for this batch. */
  public long number() {
    return number;
  }

  /** Returns the changes, in the order in which they took effect. */
  public List<Change> changes() {
    return changes;
  }

  /**
   * Returns all that the store holds after this batch. The result is valid until the store writes
   * again, so keep the batch instead of the result. The call costs nothing for the last batch of a
   * store; for an earlier batch it replays the history once.
   */
  public StoreContents contents() {
    if (contents == null) {
      Deque<Batch> history = new ArrayDeque<>();
      for (Batch each = this; each != null; each = each.previous) {
        history.push(each);
      }
      StoreContents replayed = new StoreContents();
      history.forEach(each -> each.changes.forEach(replayed::apply));
      contents = replayed;
    }
    return contents;
  }

  /** Returns true at the first call for a batch that has changes. */
  boolean announce() {
    boolean first = !announced && number > 0;
    announced = true;
    return first;
  }

  int id() {
    return id;
  }

  Batch previous() {
    return Objects.requireNonNull(previous, "the store has no batch that could be lost");
  }

  /** Takes the place of the running hash, by which the real store tells histories apart. */
  long history() {
    return number == 0 ? 0 : id;
  }

  StoreVerdict verdict(@Nullable HighMark mark) {
    return StoreRules.verdict(storeId, number, history(), markBefore, mark);
  }

  @Override
  public String toString() {
    return "batch " + number + " of the store " + storeId;
  }
}
