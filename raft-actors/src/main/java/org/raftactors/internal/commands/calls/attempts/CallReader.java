package org.raftactors.internal.commands.calls.attempts;

import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.StoredCalls;

/** Reads calls from disk into a queue, in one step on the state machine's thread. */
final class CallReader {

  /** Opening a scan costs as much as reading so many calls. */
  private static final int COST_OF_SCAN = 8;

  /** Every id is below this text. */
  private static final String BEHIND_ALL_IDS = "~";

  private final StoredCalls stored;
  private final CallQueue queue;
  private final CallRunner runner;
  private int taken;

  /** The calls that were passed since the last one was taken. */
  private int passed;

  CallReader(StoredCalls stored, CallQueue queue) {
    this.stored = stored;
    this.queue = queue;
    this.runner = queue.runner;
  }

  void readNew(PendingCall call) {
    read(call, (schedule, found) -> schedule.add(queue, found));
  }

  void readFavourite(PendingCall call) {
    if (isSelected(call, null)) {
      readOutOfTurn(call, false);
    }
  }

  /** Reads some further calls of the key that has made a successful call. */
  void readProvenKey(PendingCall done) {
    int most = CallSchedule.MOST_AHEAD_OF_A_KEY;
    for (PendingCall call : stored.scan(done.position(), done.position(), null, most).calls()) {
      if (isSelected(call, null) && !readOutOfTurn(call, true)) {
        return;
      }
    }
  }

  private boolean readOutOfTurn(PendingCall call, boolean isProven) {
    return read(call, (schedule, found) -> schedule.addOutOfTurn(queue, found, isProven));
  }

  private boolean isSelected(PendingCall call, OldCalls.@Nullable Lane lane) {
    return call.kind().equals(queue.kind)
        && runner.ask(schedule -> schedule.selects(queue, lane, call));
  }

  /** Returns false if the call may not be attempted. From now on, the listener keeps it current. */
  private boolean read(PendingCall call, BiPredicate<CallSchedule, StoredCall> add) {
    StoredCall found = stored.find(call.key(), call.id());
    if (found == null) {
      return false;
    } else if (stored.isBlocked(call.key())) {
      runner.note(schedule -> schedule.holdBack(queue, call));
      return false;
    }
    return runner.ask(schedule -> add.test(schedule, found));
  }

  /** Reads the old calls that the runner wants. Returns false if all rows were read in vain. */
  boolean readOld(int mostRows) {
    for (int rows = 0; rows < mostRows; ) {
      int wanted = runner.ask(schedule -> schedule.wantedOld(queue));
      int read = wanted > 0 ? readPage(wanted, mostRows) : 0;
      if (read == 0) {
        return true;
      }
      rows += read;
    }
    return taken > 0;
  }

  /** Returns the cost in rows. Pages grow while they hold only calls of other kinds or ages. */
  private int readPage(int wanted, int mostRows) {
    KeyScan scan = runner.<@Nullable KeyScan>ask(schedule -> schedule.nextKeyScan(queue));
    if (scan != null) {
      int most = Math.min(wanted, CallSchedule.MOST_AHEAD_OF_A_KEY);
      return readKey(scan, Math.min(mostRows, Math.max(most, passed)));
    }
    OldCalls.Lane lane = runner.<OldCalls.@Nullable Lane>ask(schedule -> queue.old.next());
    return lane == null ? 0 : readLane(lane, Math.min(mostRows, Math.max(wanted, passed)));
  }

  private void offer(PendingCall call, OldCalls.@Nullable Lane lane) {
    boolean isTaken =
        isSelected(call, lane) && read(call, (schedule, found) -> schedule.addOld(queue, found));
    taken += isTaken ? 1 : 0;
    passed = isTaken ? 0 : passed + 1;
  }

  private int readLane(OldCalls.Lane lane, int limit) {
    StoredCalls.Page page =
        stored.scan(lane.firstPosition(), lane.lastPosition(), lane.resume, limit);
    int before = taken;
    page.calls().forEach(call -> offer(call, lane));
    int given = taken - before;
    int rows = COST_OF_SCAN + page.calls().size();
    byte[] next = placeAfter(page, lane);
    runner.note(schedule -> lane.scanned(rows, given, next));
    return rows;
  }

  /** Skips the rest of a key that is blocked, or that has a scan of its own. */
  private byte @Nullable [] placeAfter(StoredCalls.Page page, OldCalls.Lane lane) {
    if (page.next() == null || page.calls().isEmpty()) {
      return page.next();
    }
    PendingCall last = page.calls().get(page.calls().size() - 1);
    if (!last.kind().equals(queue.kind)) {
      return page.next();
    } else if (stored.isBlocked(last.key())) {
      runner.note(
          schedule -> {
            schedule.holdBack(queue, last);
            queue.old.postpone(last.position(), lane); // The other calls may have other ages.
          });
    } else if (!runner.ask(schedule -> queue.old.hasKeyScan(last.key()))) {
      return page.next();
    }
    return stored.placeOf(last.key(), BEHIND_ALL_IDS);
  }

  /** The scan of a blocked key ends once a call is held back, for a lane finds that call again. */
  private int readKey(KeyScan scan, int limit) {
    StoredCalls.Page page =
        stored.scan(scan.position, scan.position, stored.placeOf(scan.key, scan.next), limit);
    int before = taken;
    boolean hasMore = page.next() != null;
    boolean isHeldBack = false;
    for (PendingCall call : page.calls()) {
      if (!scan.passes(call)) {
        hasMore = false;
        break;
      } else if (call.kind().equals(queue.kind) && stored.isBlocked(scan.key)) {
        runner.note(schedule -> schedule.holdBack(queue, call));
        isHeldBack = true;
        break;
      }
      offer(call, null);
    }
    boolean goesOn = !isHeldBack && (hasMore || scan.goRound());
    int given = taken - before;
    int rows = COST_OF_SCAN + page.calls().size();
    runner.note(schedule -> queue.old.scanned(scan, rows, given, goesOn));
    return rows;
  }
}
