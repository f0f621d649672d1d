package org.raftactors.internal.network.remoting;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.raftactors.internal.support.process.RemotingSockets.Socket;
import org.raftactors.internal.support.util.BackOff;

/**
 * The rule of {@link ConnectionWatch} for one address: when to ping it, and which of its sockets to
 * reset. Time is counted in the ticks of the watch, so a {@linkplain #paused pause} of this process
 * alone makes nobody look silent. It belongs to the watch's actor, except for {@link #use} and
 * {@link #isMarkDue}. Nothing is durable.
 *
 * <p>Each socket has its own time to bring an answer, which begins when it is found established. So
 * a long cut causes only one reset, and does not lengthen the back-off. Nor is a connection reset
 * that has just been opened at the end of a cut.
 */
final class WatchedAddress {

  /** The two connections of remoting to an address. Pings take turns between them. */
  enum Lane {
    MESSAGES,
    CONTROL;

    private Lane other() {
      return this == MESSAGES ? CONTROL : MESSAGES;
    }
  }

  /** Ticks between two pings while messages are sent to the address. */
  private static final int PING_EVERY = 2;

  /** The same afterwards. A client may die just after its last request, and return elsewhere. */
  private static final int IDLE_PING_EVERY = 10;

  private static final int FORGOTTEN_AFTER = 60;

  /** Ticks for which a connection may be found silent at first. Each reset doubles them. */
  private static final int LEAST_PATIENCE = 4;

  /**
   * The end of that doubling, however long a tick is. It is low, because a proxy may accept
   * connections during a cut that never work. A process that has never answered gets this time at
   * once, since it may still be loading the classes for its first handshake. The next mark also
   * arrives within this time, even with half of a link of 1 Mbit/s.
   */
  private static final Duration MOST_PATIENCE = Duration.ofSeconds(6);

  /** Ticks without a reset after which the back-off begins anew. */
  private static final int CALM_AFTER = 40;

  private static final long BYTES_PER_MARK = 128 << 10;

  /** Marks end after so many bytes without an answer, so that they cannot fill remoting's queue. */
  private static final long MOST_MARKED_BYTES = 32 << 20;

  /** A socket as it was found last, and the tick since which it has been in that state. */
  private record Seen(Socket socket, long since) {}

  private final long attemptTicks;
  private final AtomicLong bytesSinceAnswer = new AtomicLong();
  private volatile boolean isUsed = true;
  private Map<Socket, Seen> seen = new HashMap<>();
  private BackOff patience;
  private long now;
  private long usedAt;
  private long pingedAt = -IDLE_PING_EVERY;
  private long resetAt;
  private long markedAt = Integer.MIN_VALUE;
  private Lane lane = Lane.MESSAGES;
  private boolean hasAnswered;
  private boolean awaitsAnswer;
  private int resets;

  /** True if only the control lane is silent, which no backlog of messages explains. */
  private boolean isControlOverdue;

  /** Begins to watch. An attempt to connect is ended when it has been found for so many ticks. */
  WatchedAddress(Duration tick, long attemptTicks) {
    this.attemptTicks = attemptTicks;
    long most = MOST_PATIENCE.plus(tick).minusNanos(1).dividedBy(tick); // Rounds up.
    this.patience = BackOff.of(LEAST_PATIENCE, Math.max(LEAST_PATIENCE, most));
  }

  /** Notes that a message is sent to the address. Any thread may call this. */
  void use() {
    if (!isUsed) { // Most calls then write nothing that other processors must fetch.
      isUsed = true;
    }
  }

  /**
   * Counts the bytes of a message, and tells whether a mark should precede it. After a reset, marks
   * would keep the other side from finding its own connection dead. Any thread may call this.
   */
  boolean isMarkDue(long bytes) {
    long before = bytesSinceAnswer.getAndAdd(bytes);
    return before < MOST_MARKED_BYTES && before % BYTES_PER_MARK + bytes >= BYTES_PER_MARK;
  }

  /** Notes that a mark has crossed the network, in either direction. */
  void marked() {
    markedAt = isControlOverdue ? markedAt : now;
  }

  /** Returns how often established connections were reset since the last answer. */
  int resets() {
    return resets;
  }

  boolean isForgotten() {
    return now - usedAt >= FORGOTTEN_AFTER;
  }

  boolean awaitsAnswer() {
    return awaitsAnswer;
  }

  /**
   * Takes the answer to a ping. An answer on the other lane suffices if there is only one
   * connection, because the awaited lane is then not silent, but has yet to connect.
   */
  void answered(Lane on) {
    if (awaitsAnswer && (on == lane || established() < Lane.values().length)) {
      lane = on.other();
      hasAnswered = true;
      awaitsAnswer = false;
      resets = 0;
      seen.clear();
      bytesSinceAnswer.updateAndGet(bytes -> bytes % BYTES_PER_MARK);
    }
    isControlOverdue = awaitsAnswer && lane == Lane.CONTROL;
  }

  private long established() {
    return seen.values().stream().filter(each -> each.socket().isEstablished()).count();
  }

  /**
   * Counts a pause of this process towards the least time of the sockets that were silent before
   * it. Each of them still has the longest patience left, in which its answer can be read.
   */
  void paused(long missedTicks, long leastTicks) {
    long earliest = now + patience.longest() - leastTicks;
    seen.replaceAll(
        (socket, state) -> {
          long since = Math.max(earliest, state.since() - missedTicks);
          return since < state.since() ? new Seen(state.socket(), since) : state;
        });
  }

  /**
   * Ends a tick, and resets the sockets that have been silent for too long.
   *
   * @param sockets the present sockets if an answer is awaited, and otherwise none
   * @param leastTicks the least time for which any socket is spared
   * @return the lanes on which to send a ping now
   */
  List<Lane> tick(List<Socket> sockets, long leastTicks) {
    now++;
    if (isUsed) {
      isUsed = false;
      usedAt = now;
    }
    if (!awaitsAnswer && now - resetAt >= CALM_AFTER) {
      patience = patience.reset();
    }
    note(sockets);
    boolean isConnected = resetSilent(sockets, leastTicks);
    boolean isBusy = awaitsAnswer || usedAt > pingedAt;
    // Without a connection, pings would only fill remoting's queue, and make it call a gone client.
    if (now - pingedAt < (isBusy ? PING_EVERY : IDLE_PING_EVERY)
        || (awaitsAnswer && !isConnected)) {
      return List.of();
    }
    List<Lane> lanes = awaitsAnswer ? List.of(Lane.values()) : List.of(lane);
    pingedAt = now;
    awaitsAnswer = true;
    return lanes;
  }

  private void note(List<Socket> sockets) {
    boolean isDraining = sockets.stream().anyMatch(this::hasDrained);
    Map<Socket, Seen> next = new HashMap<>();
    for (Socket socket : sockets) {
      Seen before = seen.get(socket);
      long since =
          before == null || isDraining || before.socket().isEstablished() != socket.isEstablished()
              ? now
              : before.since();
      next.put(socket, new Seen(socket, since));
    }
    seen = next;
  }

  private boolean hasDrained(Socket socket) {
    Seen before = seen.get(socket);
    return before != null && socket.hasDrainedSince(before.socket());
  }

  /** Returns true if an established connection remains. */
  private boolean resetSilent(List<Socket> sockets, long leastTicks) {
    long allowed = hasAnswered ? patience.pause() : patience.longest();
    boolean remains = false;
    for (Socket socket : sockets) {
      Seen state = seen.get(socket);
      long silentFor = state == null ? 0 : now - state.since();
      if (silentFor < Math.max(leastTicks, socket.isEstablished() ? allowed : attemptTicks)
          || (socket.isEstablished() && now - markedAt <= patience.longest())) {
        remains |= socket.isEstablished();
        continue;
      }
      socket.reset();
      if (socket.isEstablished() && resetAt != now) {
        resetAt = now;
        resets++;
        bytesSinceAnswer.addAndGet(MOST_MARKED_BYTES); // Ends the marks until the next answer.
        patience = patience.doubled();
      }
    }
    return remains;
  }
}
