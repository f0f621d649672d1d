package org.raftactors.internal.commands.calls.attempts;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.PendingCall;

/**
 * Knows where a partition has calls of one kind that wait only on disk. Positions are divided into
 * slots, and each slot takes a bit, however many calls it has. A slot is either due or postponed.
 * To find a call, a scan passes at most the other calls of its slot, which are about 60 of a
 * million.
 *
 * <p>Calls are also divided into lanes by their age, which doubles from one lane to the next. The
 * lanes take turns. So a call waits only behind calls of about its age, and not behind all those
 * that have kept failing for days.
 *
 * <p>A lane passes only two calls of a key, and leaves the others to a {@link KeyScan}. Those scans
 * take turns, and together count as one more lane. Belongs to a {@link CallQueue}.
 */
final class OldCalls {

  private static final int SLOT_BITS = 14;
  private static final int SHIFT = Long.SIZE - SLOT_BITS;
  private static final int LANES = 12;

  /** A call may hold its place for long, so it costs its lane as much as reading so many rows. */
  private static final long ROWS_FOR_A_CALL = 128;

  /** Due slots that lie side by side within a group of this size share one scan. */
  private static final int GROUP = 64;

  private static final int CALLS_OF_A_KEY = 2;

  /** The lanes wait while so many keys have scans of their own. */
  private static final int MOST_KEY_SCANS = 1_000;

  /** The calls of one range of ages. */
  final class Lane {
    private final BitSet due = new BitSet(0);
    private final BitSet postponed = new BitSet(0);
    private int from;
    private int to = -1;
    private int probed = -1;

    /** The place at which the scan of its slots goes on, or null if it has ended. */
    byte @Nullable [] resume;

    private long turn;
    private @Nullable String lastKey;
    private int callsOfLastKey;

    /** The scan to which it has left its last call, if any. */
    private @Nullable KeyScan lastScan;

    /**
     * The more a lane has read and given, the longer it waits for its next turn. So a lane that a
     * large backlog has outgrown adds few rows to each attempt.
     */
    void scanned(int rows, int given, byte @Nullable [] next) {
      turn += rows + given * ROWS_FOR_A_CALL;
      resume = next;
    }

    long firstPosition() {
      return (firstSlot + from) << SHIFT;
    }

    long lastPosition() {
      return ((firstSlot + to) << SHIFT) | (-1L >>> SLOT_BITS);
    }

    private boolean isDue() {
      return resume != null || !due.isEmpty();
    }

    private void hurry(int at) {
      if (postponed.get(at)) {
        postponed.clear(at);
        due.set(at);
      }
    }
  }

  private final long firstSlot;
  private final @Nullable Lane[] byAge = new Lane[LANES];
  private final List<Lane> lanes = new ArrayList<>(0);
  private final Map<String, KeyScan> keyScans = new LinkedHashMap<>(0);
  private long turn;
  private long turnOfKeys;
  private int probedLane;

  OldCalls(long firstPosition) {
    this.firstSlot = firstPosition >>> SHIFT;
  }

  Lane laneOf(long ageMillis) {
    long minutes = Math.max(0, ageMillis) / CallQueue.YOUNG_MILLIS;
    int at = Math.min(LANES - 1, Long.SIZE - Long.numberOfLeadingZeros(minutes));
    Lane lane = byAge[at];
    if (lane == null) {
      lane = new Lane();
      byAge[at] = lane;
      lanes.add(lane);
    }
    return lane;
  }

  private int slotOf(long position) {
    return (int) ((position >>> SHIFT) - firstSlot) & ((1 << SLOT_BITS) - 1);
  }

  void makeDue(long position, long ageMillis) {
    laneOf(ageMillis).due.set(slotOf(position));
  }

  void postpone(long position, long ageMillis) {
    postpone(position, laneOf(ageMillis));
  }

  void postpone(long position, Lane lane) {
    lane.postponed.set(slotOf(position));
  }

  /** Makes sure that a lane finds a call that has grown into it, but does not end a pause. */
  void keep(long position, Lane lane) {
    if (!lane.postponed.get(slotOf(position))) {
      lane.due.set(slotOf(position));
    }
  }

  /** Tells whether a lane is due, or the scan of a key that has room. */
  boolean isDue(Predicate<String> hasRoom) {
    return dueLane() != null || dueKey(hasRoom) != null;
  }

  private @Nullable Lane dueLane() {
    Lane first = null;
    for (Lane lane : lanes) {
      first = lane.isDue() && (first == null || lane.turn < first.turn) ? lane : first;
    }
    return keyScans.size() < MOST_KEY_SCANS ? first : null;
  }

  private @Nullable KeyScan dueKey(Predicate<String> hasRoom) {
    for (KeyScan scan : keyScans.values()) {
      if (hasRoom.test(scan.key)) {
        return scan;
      }
    }
    return null;
  }

  /** Tells whether a call that a lane has met is left to the scan of its key. */
  boolean leavesToKeyScan(Lane lane, PendingCall call, RandomGenerator random) {
    lane.callsOfLastKey = call.key().equals(lane.lastKey) ? lane.callsOfLastKey + 1 : 1;
    lane.lastKey = call.key();
    KeyScan scan = keyScans.get(call.key());
    if (scan == null && lane.callsOfLastKey > CALLS_OF_A_KEY) {
      scan = new KeyScan(call, HexFormat.of().toHexDigits(random.nextInt()));
      keyScans.put(call.key(), scan);
    } else if (scan != null && (lane.callsOfLastKey == 1 || scan != lane.lastScan)) {
      scan.repeat(); // Another lane may have begun the scan behind this call.
    }
    lane.lastScan = scan;
    return scan != null;
  }

  boolean hasKeyScan(String key) {
    return keyScans.containsKey(key);
  }

  /** Returns the scan of a key that has room, unless it is the turn of a lane. */
  @Nullable KeyScan nextKey(Predicate<String> hasRoom) {
    Lane lane = dueLane();
    return lane != null && lane.turn <= turnOfKeys ? null : dueKey(hasRoom);
  }

  void scanned(KeyScan scan, int rows, int given, boolean goesOn) {
    turn = Math.max(turn, turnOfKeys);
    turnOfKeys = turn + rows + given * ROWS_FOR_A_CALL;
    keyScans.remove(scan.key);
    if (goesOn) {
      keyScans.put(scan.key, scan);
    }
  }

  boolean hasPostponed() {
    return lanes.stream().anyMatch(lane -> !lane.postponed.isEmpty());
  }

  /** Returns the lane whose slots are to be scanned next, or null if nothing is due. */
  @Nullable Lane next() {
    Lane lane = dueLane();
    if (lane == null) {
      return null;
    }
    turn = Math.max(turn, lane.turn); // A lane saves no turns while nothing is due in it.
    lane.turn = turn;
    if (lane.resume == null) {
      lane.lastKey = null;
      lane.from = following(lane.due, lane.to);
      int endOfGroup = lane.from + GROUP - (int) ((firstSlot + lane.from) % GROUP);
      lane.to = Math.min(endOfGroup, lane.due.nextClearBit(lane.from)) - 1;
      lane.due.clear(lane.from, lane.to + 1);
    }
    return lane;
  }

  private static int following(BitSet slots, int slot) {
    int next = slots.nextSetBit(slot + 1);
    return next >= 0 ? next : slots.nextSetBit(0);
  }

  void hurryAll() {
    for (Lane lane : lanes) {
      lane.due.or(lane.postponed);
      lane.postponed.clear();
    }
  }

  void hurry(long position) {
    lanes.forEach(lane -> lane.hurry(slotOf(position)));
  }

  /** Makes one postponed slot due, and another one each time. */
  void hurryOne() {
    for (int left = LANES; left > 0; left--) {
      probedLane = (probedLane + 1) % LANES;
      Lane lane = byAge[probedLane];
      if (lane != null && !lane.postponed.isEmpty()) {
        lane.probed = following(lane.postponed, lane.probed);
        lane.hurry(lane.probed);
        return;
      }
    }
  }
}
