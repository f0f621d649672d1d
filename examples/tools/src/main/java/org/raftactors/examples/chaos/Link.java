package org.raftactors.examples.chaos;

import java.io.IOException;
import java.net.Socket;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/**
 * Connections that one node makes to one other, and the faults imposed on them. Faults may overlap:
 * the worst one counts. Thread-safe by its monitor.
 */
final class Link {

  /** From good to bad. */
  enum Mode {
    PASS,
    /** The present connections stay open, but never carry anything again. New connections work. */
    FORGET,
    SLOW,
    /** The connections share a bandwidth. */
    NARROW,
    /** No byte passes, connections stay open; afterwards everything arrives with TCP's back-off. */
    BLACK_HOLE,
    /** Connections are reset, and new ones as soon as they are made. */
    SEVER
  }

  private record Imposed(Mode mode, long delayNanos) {}

  private static final long FIRST_RETRANSMISSION = TimeUnit.MILLISECONDS.toNanos(200);
  private static final long LONGEST_RETRANSMISSION = TimeUnit.MINUTES.toNanos(2);

  private final Map<Integer, Imposed> imposed = new HashMap<>();
  private final Set<Socket> sockets = new HashSet<>();
  private final Set<Socket> dead = new HashSet<>();
  private Mode mode = Mode.PASS;
  private long delayNanos;
  private long nanosForAMebibyte;
  private long busyUntil = System.nanoTime();
  private long affected;

  synchronized void impose(int fault, Mode worse, long delayMillis) {
    imposed.put(fault, new Imposed(worse, TimeUnit.MILLISECONDS.toNanos(delayMillis)));
    update();
    if (worse == Mode.FORGET) {
      affected += sockets.size();
      dead.addAll(sockets);
    }
    if (mode == Mode.SEVER) {
      List<Socket> severed = new ArrayList<>(sockets);
      sockets.clear();
      affected += severed.size();
      severed.forEach(Link::reset);
    }
  }

  synchronized void lift(int fault) {
    imposed.remove(fault);
    update();
  }

  private void update() {
    mode = Mode.PASS;
    delayNanos = 0;
    nanosForAMebibyte = 0;
    for (Imposed one : imposed.values()) {
      mode = one.mode().compareTo(mode) > 0 ? one.mode() : mode;
      if (one.mode() == Mode.NARROW) {
        nanosForAMebibyte = Math.max(nanosForAMebibyte, one.delayNanos());
      } else {
        delayNanos = Math.max(delayNanos, one.delayNanos());
      }
    }
    notifyAll();
  }

  /** Number of chunks of bytes held up or delayed, and of connections reset, so far. */
  synchronized long affected() {
    return affected;
  }

  synchronized long delayNanos() {
    return delayNanos;
  }

  /** Registers a socket; resets it and returns false while the connections are severed. */
  synchronized boolean admit(Socket socket) {
    if (mode == Mode.SEVER) {
      affected++;
      reset(socket);
      return false;
    }
    sockets.add(socket);
    return true;
  }

  synchronized void forget(Socket socket) {
    sockets.remove(socket);
    dead.remove(socket);
  }

  /** Tells whether a firewall has forgotten the connection of a socket. */
  synchronized boolean isDead(Socket socket) {
    return dead.contains(socket);
  }

  /** Waits for as long as a narrow link takes for these bytes, after those of other connections. */
  synchronized void awaitBandwidth(int bytes) throws InterruptedException {
    if (nanosForAMebibyte > 0) {
      long now = System.nanoTime();
      busyUntil = (busyUntil - now > 0 ? busyUntil : now) + nanosForAMebibyte * bytes / (1 << 20);
      awaitPassage(busyUntil);
    }
  }

  /**
   * Waits until bytes may pass that are due at the given time. In a black hole, they are tried
   * again as TCP does it: after 200 ms, and then after twice the last wait, up to two minutes.
   *
   * @return true if the bytes have met a black hole
   */
  synchronized boolean awaitPassage(long due) throws InterruptedException {
    boolean waited = false;
    long next = due;
    long retransmission = 0;
    while (true) {
      long left = next - System.nanoTime();
      if (mode != Mode.BLACK_HOLE && left <= 0) {
        return retransmission > 0;
      }
      affected += waited ? 0 : 1;
      waited = true;
      if (left <= 0) {
        retransmission =
            Math.min(LONGEST_RETRANSMISSION, Math.max(FIRST_RETRANSMISSION, 2 * retransmission));
        next = System.nanoTime() + retransmission;
      } else {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    }
  }

  /** Closes with a reset instead of an orderly end. */
  static void reset(Socket socket) {
    try {
      socket.setSoLinger(true, 0);
    } catch (IOException alreadyClosed) {
      // Then there is nothing left to reset.
    }
    try {
      socket.close();
    } catch (IOException e) {
      throw new IllegalStateException("a socket cannot be closed", e);
    }
  }
}
