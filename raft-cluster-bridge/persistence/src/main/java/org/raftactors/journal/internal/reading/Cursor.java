package org.raftactors.journal.internal.reading;

import java.util.BitSet;
import java.util.List;
import org.raftactors.journal.internal.machine.Stored;

/** One running query. It emits a batch of changes for each request, and ends or fails once. */
public abstract sealed class Cursor permits EntityCursor, SlicesCursor {

  final SharedPoll poll;
  private final BitSet slices;
  private final Receiver receiver;
  private List<Watch> watches = List.of();
  private boolean isRequested;
  private boolean isOpen;
  private long bytesOfBatch;

  Cursor(SharedPoll poll, BitSet slices, Receiver receiver) {
    this.poll = poll;
    this.slices = slices;
    this.receiver = receiver;
  }

  /** Begins the query. */
  public final void open() {
    isOpen = true;
    poll.add(this);
  }

  /** Asks for the next batch. The receiver must have passed on all of the last batch. */
  public final void request() {
    countBatch(0);
    isRequested = true;
    step();
  }

  /**
   * Ends the query without a word to the receiver, and frees what it holds. The last batch of a
   * query that has ended by itself counts in the buffer until this call.
   */
  public final void close() {
    countBatch(0);
    stopReading();
  }

  private void countBatch(long bytes) {
    poll.addToBatches(bytes - bytesOfBatch);
    bytesOfBatch = bytes;
  }

  private void stopReading() {
    if (isOpen) {
      isOpen = false;
      watches.forEach(watch -> watch.leave(this));
      watches = List.of();
      grouped(watches);
      poll.remove(this);
    }
  }

  /** Takes the partitions that own the query's slices now; none if the query is closed. */
  abstract void grouped(List<Watch> owners);

  /** Emits and sends whatever it can. The query is open, and knows its partitions. */
  abstract void proceed();

  /** Drops what exceeds the query's share of the buffer. */
  abstract void trim();

  abstract long bufferedBytes();

  abstract boolean isLive();

  final void regroup(List<Watch> all) {
    List<Watch> owners = all.stream().filter(watch -> watch.slices().intersects(slices)).toList();
    if (isOpen && !owners.equals(watches)) {
      watches.forEach(watch -> watch.leave(this));
      watches = owners;
      grouped(owners);
      step();
    }
  }

  final void step() {
    if (!watches.isEmpty()) {
      proceed();
    }
  }

  final boolean isRequested() {
    return isRequested;
  }

  final void emit(List<Stored> batch) {
    if (isOpen && !batch.isEmpty()) {
      isRequested = false;
      countBatch(batch.stream().mapToLong(Stored::size).sum());
      receiver.next(batch);
    }
  }

  final void end(long at) {
    stopReading();
    receiver.ended(at);
  }

  final void fail(RuntimeException failure) {
    if (isOpen) {
      close();
      receiver.failed(failure);
    }
  }
}
