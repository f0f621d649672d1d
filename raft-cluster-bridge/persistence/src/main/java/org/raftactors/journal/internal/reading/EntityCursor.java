package org.raftactors.journal.internal.reading;

import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReadLevel;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;
import org.raftactors.journal.internal.machine.Stored;

/**
 * Reads the events of one entity by their numbers. A live query reads again whenever the poll finds
 * a change in the entity's slice. It reads only on request, so it buffers nothing, and it depends
 * on no other partition. Only the first read from the beginning may pass deleted events.
 */
public final class EntityCursor extends Cursor {

  private static final StepBound MOST_EVENTS =
      new StepBound("events in a read of a query", 1000, 4);

  private final String id;
  private final boolean isLive;
  private long next;
  private long to;
  private int limit = 100;
  private @Nullable Watch watch;
  private boolean isReading;
  private boolean hasMore = true;
  private boolean hasPlace;
  private long seenStamp;

  /** Takes inclusive bounds. A query that is not live ends at the entity's highest number. */
  public EntityCursor(
      SharedPoll poll, String id, long from, long to, boolean isLive, Receiver receiver) {
    super(poll, sliceOf(id), receiver);
    this.id = id;
    this.next = Math.max(1, from);
    this.hasPlace = from > 1;
    this.to = to;
    this.isLive = isLive;
  }

  private static BitSet sliceOf(String id) {
    BitSet slices = new BitSet();
    slices.set(Slices.of(id));
    return slices;
  }

  @Override
  boolean isLive() {
    return isLive;
  }

  @Override
  void grouped(List<Watch> owners) {
    watch = owners.isEmpty() ? null : owners.get(0);
    if (watch != null && isLive) {
      watch.listen(this);
    }
  }

  @Override
  void proceed() {
    if (next > to) {
      end(to);
    } else if (watch != null
        && isRequested()
        && !isReading
        && (hasMore || watch.changedUpTo(Slices.of(id)) > seenStamp)
        && watch.hasTurn(this)) {
      isReading = true;
      long clock = watch.clock();
      var query = new Query.Replay(id, next, to, limit);
      watch.read(this, query, ReadLevel.LINEARIZABLE, answer -> answered(answer, clock));
    }
  }

  private void answered(@Nullable Answer answer, long clockBeforeRead) {
    isReading = false;
    if (!(answer instanceof Answer.Events page)) {
      return;
    } else if (hasPlace && page.deletedTo() >= next && !poll.skipsDeleted) {
      fail(RetentionCheck.gap(id, page.deletedTo()));
      return;
    }
    hasPlace = true;
    List<Stored> batch = firstBatchOf(page.events());
    boolean isCut = batch.size() < page.events().size();
    limit = isCut ? batch.size() : Math.min(MOST_EVENTS.get(), Math.max(limit, 2 * batch.size()));
    seenStamp = clockBeforeRead;
    hasMore = isCut || page.more();
    next = Math.max(next, (hasMore ? batch.get(batch.size() - 1).number() : page.highest()) + 1);
    if (!isLive) {
      to = Math.min(to, page.highest());
    }
    emit(batch);
  }

  private List<Stored> firstBatchOf(List<Stored> events) {
    int count = 0;
    for (long bytes = 0; count < events.size() && bytes < poll.batchBytes(); count++) {
      bytes += events.get(count).size();
    }
    return List.copyOf(events.subList(0, count));
  }

  @Override
  void trim() {}

  @Override
  long bufferedBytes() {
    return 0;
  }
}
