package org.raftactors.cluster.internal.client.read;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;

/**
 * The reads of one client at one other node. A short query can have a long answer, so the link
 * bounds the bytes that it expects by what it has lately delivered, and lets further reads wait. It
 * also tells a slow link from a silent replica, since another copy of a read helps only with the
 * latter. The replicas of the node get equal shares, so that a silent replica does not hold up the
 * others. It has no I/O and no clock, and calls nobody. Thread-safe; times are monotonic
 * nanoseconds.
 */
public final class ReadLink {

  /** The links of one client. */
  public static final class Table {
    private static final int MAX_IDLE = 256;

    private final Map<Address, ReadLink> links = new ConcurrentHashMap<>();
    private final long timeout;

    public Table(long timeout) {
      this.timeout = timeout;
    }

    ReadLink to(Address node) {
      ReadLink known = links.get(node);
      if (known != null) {
        return known;
      } else if (links.size() >= MAX_IDLE) {
        links.values().removeIf(ReadLink::isIdle);
      }
      return links.computeIfAbsent(node, any -> new ReadLink(timeout));
    }
  }

  /** One attempt of a read. Only its link changes it. */
  static final class Turn {
    /** Run by whoever gets this turn from {@link ReadLink#leave}. */
    final Runnable send;

    private final Object replica;
    private final long deadline;
    private long since;
    private long deliveredBefore;
    private boolean isOpen;

    Turn(Object replica, long deadline, Runnable send) {
      this.replica = replica;
      this.deadline = deadline;
      this.send = send;
    }
  }

  private static final long LEAST_BUDGET = 64 << 10;
  private static final long FIRST_BUDGET = 4 << 20;
  private static final long MOST_BUDGET = 32 << 20;
  private static final int ALWAYS_OPEN = 2;

  /** So many replicas may have one open attempt each, whatever the budget is. */
  private static final int ALWAYS_ASKED = 3;

  /** A link that delivers less than a byte in this time (33 kB/s) is not why an answer is late. */
  private static final long NANOS_FOR_A_BYTE = 30_000;

  /** For how many times its own length a delay is remembered without another answer. */
  private static final int DELAY_LASTS = 4;

  private static final int MAX_LISTENERS = 512;

  private final long timeout;
  private final Map<Object, Set<Turn>> waiting = new LinkedHashMap<>();
  private final Map<Object, Integer> openAt = new HashMap<>();
  private int open;
  private int listeners;
  private long budget = FIRST_BUDGET;

  /** The expected size of a query with its answer. It rises quickly, and falls slowly. */
  private long expected = 64 << 10;

  private long delivered;
  private long answeredAt;

  /** The time that the latest answer took, if the link was busy meanwhile; otherwise zero. */
  private long delay;

  /** Takes the time within which the reads in flight should be answered. */
  ReadLink(long timeout) {
    this.timeout = timeout;
  }

  /** Returns true if an attempt may be sent now. Otherwise it waits for its turn. */
  synchronized boolean enter(Turn turn, long now) {
    turn.since = now;
    if (hasRoom(turn) && !(waiting.containsKey(turn.replica) && openBeside(turn) > 0)) {
      begin(turn, now);
    } else {
      waiting.computeIfAbsent(turn.replica, any -> new LinkedHashSet<>()).add(turn);
    }
    return turn.isOpen;
  }

  private boolean hasRoom(Turn turn) {
    return open < ALWAYS_OPEN
        || (open + 1) * expected <= budget
        || (openAt.size() < ALWAYS_ASKED && openBeside(turn) == 0);
  }

  private int openBeside(Turn turn) {
    return openAt.getOrDefault(turn.replica, 0);
  }

  private void begin(Turn turn, long now) {
    open++;
    openAt.merge(turn.replica, 1, Integer::sum);
    turn.isOpen = true;
    turn.since = now;
    turn.deliveredBefore = delivered;
  }

  /** Stops counting an attempt, if it still counts. Returns the attempts to send in its place. */
  synchronized List<Turn> leave(Turn turn, long now) {
    if (turn.isOpen) {
      turn.isOpen = false;
      open--;
      openAt.computeIfPresent(turn.replica, (same, count) -> count == 1 ? null : count - 1);
    } else {
      dequeue(turn);
    }
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Turn> admitted = new ArrayList<>();
    for (Turn next = next(now); next != null && hasRoom(next); next = next(now)) {
      dequeue(next);
      // In a lasting overload the oldest read is always about to expire, and would waste the link.
      if (next.deadline - now > Math.min(2 * delay, 2 * timeout)) {
        begin(next, now);
        admitted.add(next);
      }
    }
    return admitted;
  }

  /**
   * Chooses the oldest attempt for the replicas with the fewest open attempts. An attempt that has
   * waited long on a silent link is passed over. It will soon go to another replica, whereas
   * sending it would begin its wait anew.
   */
  private @Nullable Turn next(long now) {
    Turn best = null;
    for (Set<Turn> queue : waiting.values()) {
      Turn first = queue.iterator().next();
      if (now - Math.max(first.since, answeredAt) <= timeout / 2
          && (best == null || goesBefore(first, best))) {
        best = first;
      }
    }
    return best;
  }

  private boolean goesBefore(Turn one, Turn other) {
    int more = openBeside(one) - openBeside(other);
    return more < 0 || (more == 0 && one.since < other.since);
  }

  private void dequeue(Turn turn) {
    Set<Turn> queue = waiting.get(turn.replica);
    if (queue != null && queue.remove(turn) && queue.isEmpty()) {
      waiting.remove(turn.replica);
    }
  }

  /** Learns from an answer, however late it is. The bytes include the query. */
  synchronized void answered(Turn turn, long bytes, long now) {
    delivered += bytes;
    expected += (bytes - expected) / (bytes > expected ? 2 : 16);
    long took = now - turn.since;
    long meanwhile = delivered - turn.deliveredBefore;
    delay = meanwhile >= took / NANOS_FOR_A_BYTE ? took : 0;
    answeredAt = now;
    if (delay > timeout) {
      long inTime = (long) ((double) meanwhile * timeout / took);
      budget = Math.max(LEAST_BUDGET, Math.min(budget, inTime));
    } else if (took < timeout / 2 && (budget < FIRST_BUDGET || !waiting.isEmpty())) {
      budget = Math.min(MOST_BUDGET, budget + bytes);
    }
  }

  /** Returns the time from which an attempt counts as lost. Later answers may change it. */
  synchronized long overdueAt(Turn turn, long patience, long now) {
    long slowness = now - answeredAt <= DELAY_LASTS * delay ? 2 * delay : 0;
    long since = turn.isOpen ? turn.since : Math.max(turn.since, answeredAt);
    return since + Math.max(patience, slowness);
  }

  /**
   * Takes one of the places for attempts that await their answers beyond their deadlines. Without
   * them, a link that is slower than the deadlines would seem to be silent.
   */
  synchronized boolean startListening() {
    boolean hasPlace = listeners < MAX_LISTENERS;
    listeners += hasPlace ? 1 : 0;
    return hasPlace;
  }

  synchronized void stopListening() {
    listeners--;
  }

  private synchronized boolean isIdle() {
    return open == 0 && listeners == 0;
  }
}
