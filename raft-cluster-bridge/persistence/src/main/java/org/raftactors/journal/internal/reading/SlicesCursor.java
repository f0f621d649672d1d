package org.raftactors.journal.internal.reading;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.journal.internal.machine.Stamps;
import org.raftactors.journal.internal.machine.Stored;

/**
 * Merges the changes of several partitions in the order of their offsets. It emits a change only
 * when every partition is complete up to that offset, so no change can appear later before it.
 */
public final class SlicesCursor extends Cursor {

  /** Where a query ends. */
  public enum Extent {
    /** It never ends. */
    LIVE,
    /** It ends at the highest clock that its partitions have at its beginning. */
    CURRENT,
    /** It emits nothing, and ends at the same offset once all its partitions have reached it. */
    END_ONLY
  }

  private final Selection selection;
  private final Extent extent;
  private final long openedAt;
  private List<Group> groups = List.of();
  private long position;
  private long end = Long.MAX_VALUE;
  private boolean hasBegun;
  private final OffsetCheck check;
  private Optional<RetentionCheck> retention = Optional.empty();

  /** Takes the offset after which the query begins; zero is the beginning of the journal. */
  public SlicesCursor(
      SharedPoll poll, Selection selection, long offset, Extent extent, Receiver receiver) {
    super(poll, selection.slices(), receiver);
    this.selection = selection;
    this.extent = extent;
    this.position = offset;
    this.check = new OffsetCheck(this, selection.slices(), offset);
    this.openedAt = poll.nextMoment();
  }

  // The changes that have not been emitted are dropped, since their slices may have moved.
  @Override
  void grouped(List<Watch> owners) {
    int before = groups.size();
    groups = owners.stream().map(watch -> new Group(this, watch, selection, position)).toList();
    owners.forEach(watch -> watch.listen(this));
    poll.addBuffers(groups.size() - before);
  }

  @Override
  void proceed() {
    if (!hasBegun && !begin()) {
      return;
    }
    if (extent == Extent.END_ONLY) {
      advance(end);
      if (groups.stream().allMatch(group -> group.watch.clock() >= Stamps.stampOf(end))) {
        end(end);
      }
      return;
    }
    groups.forEach(group -> group.fill(end));
    if (isRequested()) {
      List<Stored> batch = takeBatch();
      var gap = retention.flatMap(ofEvents -> ofEvents.gapIn(batch));
      if (gap.isPresent()) {
        fail(gap.get());
        return;
      }
      emit(batch);
      groups.forEach(group -> group.fill(end));
    }
    long covered = covered();
    if (first().firstOffset() > covered) {
      if (covered >= end) {
        end(end);
        return;
      }
      groups.stream().filter(group -> group.complete() == covered).forEach(this::fillWithLarge);
    }
    long heldBack = groups.stream().mapToLong(Group::lastOffset).max().orElseThrow();
    advance(extent == Extent.LIVE ? heldBack : end);
  }

  // A stalled consumer must not hold a change that exceeds its share of the buffer.
  private void fillWithLarge(Group group) {
    if (group.isBeforeLarge() && isRequested()) {
      group.fillWithLarge(groups.stream().noneMatch(Group::hasLarge));
    }
  }

  @Override
  boolean isLive() {
    return extent == Extent.LIVE;
  }

  // A live query needs the linearizable poll, too. A lagging replica could otherwise give it events
  // that were deleted or erased before it began.
  private boolean begin() {
    long stamp = Stamps.stampOf(position);
    boolean isKnown = true;
    for (Group group : groups) {
      Watch watch = group.watch;
      if (!watch.confirm(openedAt)) {
        isKnown = false;
      } else if (watch.clock() < stamp) {
        fail(aboveClock(watch));
        return false;
      } else if (!check.hasPassed(watch)) {
        isKnown = false;
      }
    }
    if (isKnown && extent != Extent.LIVE) {
      end = Stamps.lastOffset(highestClock());
    }
    if (isKnown && selection.index().isOfEvents() && !poll.skipsDeleted) {
      retention = Optional.of(new RetentionCheck(position, Stamps.lastOffset(highestClock())));
    }
    hasBegun = isKnown;
    return hasBegun;
  }

  private IllegalArgumentException aboveClock(Watch watch) {
    return new IllegalArgumentException(
        ("the offset %d is above %d, which is the highest offset of slice %d so far, so later"
                + " events could be skipped. The offset comes from another journal, from a query"
                + " over other slices, or from before a restore or recovery. Rebuild the projection"
                + " from NoOffset, or begin at RaftReadJournal.currentOffset()")
            .formatted(
                position,
                Stamps.lastOffset(watch.clock()),
                watch.slices().nextSetBit(selection.minSlice())));
  }

  private List<Stored> takeBatch() {
    List<Stored> batch = new ArrayList<>();
    long covered = covered();
    long bytes = 0;
    for (Group next = first();
        next.firstOffset() <= covered && bytes < poll.batchBytes();
        next = first()) {
      Stored change = next.take();
      position = change.offset();
      bytes += change.size();
      batch.add(change);
    }
    return batch;
  }

  private long covered() {
    return groups.stream().mapToLong(Group::complete).min().orElseThrow();
  }

  private Group first() {
    Group first = groups.get(0);
    for (Group group : groups) {
      if (group.firstOffset() < first.firstOffset()) {
        first = group;
      }
    }
    return first;
  }

  private void advance(long offset) {
    long target = highestClock();
    for (Group group : groups) {
      if (group.complete() < offset) { // A group that has read ahead knows more than its watch.
        group.watch.advance(Stamps.stampOf(offset), target);
      }
    }
  }

  private long highestClock() {
    return groups.stream().mapToLong(group -> group.watch.clock()).max().orElseThrow();
  }

  @Override
  void trim() {
    groups.forEach(Group::trim);
  }

  @Override
  long bufferedBytes() {
    return groups.stream().mapToLong(Group::bytes).sum();
  }
}
