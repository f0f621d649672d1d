package org.raftactors.cluster.internal.client.routing;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.internal.core.step.StepBound;

/**
 * Bounds the bytes of commands that one client has on the link to one other node, for all
 * partitions and kinds of writes together. Bytes that remoting has taken cannot be withdrawn, even
 * after their deadline, whereas a command that waits in the client can still be rejected.
 *
 * <p>The outcomes of commands say little about the link, since a partition may be slow or stopped.
 * So the link asks the node for <b>receipts</b>. A receipt travels after the commands, and shows
 * that all earlier bytes have left the link. The <b>window</b> follows what the link delivers
 * within a timeout. Thread-safe, and no call of its surroundings may call back at once. Times are
 * monotonic nanoseconds.
 *
 * <p>The timeout is {@code suspect-after}. The window is between 64 KiB and 32 MiB, and one more
 * command may exceed it. Further writes wait in the client, and are rejected as overloaded when too
 * little of their time is left for the measured speed of the link. A pause of the node does not
 * count as a slow link.
 */
public final class WriteLink {

  /** The way to the node, and the time. */
  interface Surroundings {
    long now();

    /** Asks for a receipt, and runs the task if it arrives. */
    void askForReceipt(Runnable arrived);

    void schedule(long nanos, Runnable task);
  }

  /** A pipeline that has found no room. */
  public interface Waiter {
    /**
     * Tells it to ask again. Must be quick.
     *
     * @param isSilent true if no receipt has come for a while, so that the node may have stopped
     */
    void wake(boolean isSilent);
  }

  private static final int LEAST_WINDOW = 64 << 10;
  private static final long FIRST_WINDOW = 512 << 10;
  private static final StepBound MOST_WINDOW =
      new StepBound("bytes in the window of a client", 32 << 20, LEAST_WINDOW);
  private static final int RECEIPTS_IN_A_WINDOW = 4;

  private final long timeout;
  private final Surroundings surroundings;
  private final Set<Waiter> waiting = new LinkedHashSet<>();
  private long window = Math.min(FIRST_WINDOW, MOST_WINDOW.get());
  private boolean isWatching;
  private long heardAt = Long.MIN_VALUE;

  // The pace of the link before each of the last two receipts that covered new bytes.
  private double nanosPerByte;
  private double earlierNanosPerByte;
  private long measuredAt = Long.MIN_VALUE;

  // These count all bytes since the link was made.
  private long sent;
  private long askedFor;
  private long measured;
  private long arrived;

  /** Takes the time within which the bytes on the link should arrive. */
  WriteLink(long timeout, Surroundings surroundings) {
    this.timeout = timeout;
    this.surroundings = surroundings;
  }

  /**
   * Returns the time that a message and its answer may need while the link is full. The faster of
   * the last two receipts counts, since a single late receipt shows only a silence of the node.
   */
  synchronized long timeWhenFull() {
    return 2 * Math.min(timeout, (long) (window * Math.min(nanosPerByte, earlierNanosPerByte)));
  }

  /** Returns true if a message of any size may leave. Otherwise the waiter is woken once. */
  synchronized boolean hasRoom(Waiter waiter) {
    if (sent - arrived < window) {
      return true;
    }
    waiting.add(waiter);
    if (askedFor < sent) {
      ask();
    }
    if (!isWatching) {
      isWatching = true;
      long since = surroundings.now();
      surroundings.schedule(timeout / 2, () -> watch(since));
    }
    return false;
  }

  /**
   * Counts a message that was handed to remoting.
   *
   * @return to be run when the message is answered, which makes room even if no receipt comes
   */
  synchronized Runnable sent(long bytes) {
    sent += bytes;
    if (sent - askedFor >= window / RECEIPTS_IN_A_WINDOW) {
      ask();
    }
    long upTo = sent;
    return () -> arrived(upTo);
  }

  private void ask() {
    long upTo = sent;
    long queued = sent - arrived;
    long askedAt = surroundings.now();
    askedFor = upTo;
    surroundings.askForReceipt(() -> received(upTo, queued, askedAt));
  }

  private synchronized void received(long upTo, long queued, long askedAt) {
    heardAt = surroundings.now();
    if (upTo <= measured) {
      return;
    }
    earlierNanosPerByte = nanosPerByte;
    nanosPerByte = (double) (heardAt - Math.max(askedAt, measuredAt)) / (upTo - measured);
    measuredAt = heardAt;
    long took = heardAt - askedAt;
    if (took > timeout) {
      long inTime = (long) ((double) queued * timeout / took);
      window = Math.max(LEAST_WINDOW, Math.min(window, inTime));
    } else if (took < timeout / 2 && (window < FIRST_WINDOW || !waiting.isEmpty())) {
      window = Math.min(MOST_WINDOW.get(), window + Math.min(window, upTo - measured));
    }
    measured = upTo;
    arrived(upTo);
  }

  private synchronized void arrived(long upTo) {
    arrived = Math.max(arrived, upTo);
    if (!waiting.isEmpty() && sent - arrived < window) {
      wakeAll(false, 1); // the first waiter may take all the room, so they take turns
    }
  }

  /** Receipts can be lost, and the node may have been replaced as the leader. */
  private synchronized void watch(long since) {
    isWatching = false;
    boolean isSilent = heardAt <= since;
    if (isSilent && !waiting.isEmpty()) {
      ask();
    }
    wakeAll(isSilent, 0);
  }

  private void wakeAll(boolean isSilent, int first) {
    List<Waiter> all = new ArrayList<>(waiting);
    waiting.clear();
    Collections.rotate(all, -first);
    all.forEach(waiter -> waiter.wake(isSilent));
  }

  synchronized boolean hasWaiters() {
    return isWatching;
  }
}
