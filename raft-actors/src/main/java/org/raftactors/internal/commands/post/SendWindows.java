package org.raftactors.internal.commands.post;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.step.StepBound;

/**
 * Lets the callers of a partition send no faster than its {@link Relay} delivers. It belongs to the
 * state machine's thread, and nothing here is durable.
 *
 * <p>Each target partition has a <i>window</i>, which is the weight of letters that one delivery
 * takes there in a short time. While a delivery is under way, callers may add what the next one
 * takes. So a letter waits for two deliveries at most. A lane that has a backlog leaves callers
 * less than it delivers, and a target that does not answer limits nobody.
 *
 * <p>A full window makes all callers wait, because only running a command shows where it sends. If
 * that has <i>starved</i> the partition for some seconds, the window of a slow target
 * <i>refuses</i> instead. Callers then run, and only the commands that send to the full window are
 * rejected. The partition's whole rate decides, because each window is slow if a heavy load is
 * spread over many targets.
 *
 * <p>Only the letters of callers count. So a backlog that has another cause slows no caller, unless
 * callers add to it.
 */
public final class SendWindows {

  /** Release 0.8.0 sends an eighth of this, but takes any delivery within max-entry-bytes. */
  private static final StepBound LARGEST =
      new StepBound("bytes in a window of letters", 8 * Letter.MAX_WEIGHT, 1 << 10);

  /** No letter is lighter. A window begins with two letters. */
  private static final long SMALLEST = 128;

  private static final long FIRST = 2 * SMALLEST;

  /** A round ends at its first full window, so the others must grow although they are not full. */
  private static final long GROWTH = 4;

  /** A target that is down can fill the heap's share, which must not stop other targets. */
  private static final long ALWAYS_AFFORDED = 16 << 10;

  /** A delivery should take at most this time, beside one and a half times its way's latency. */
  private static final long GOAL = Duration.ofMillis(100).toNanos();

  /** After so many late letters, other senders have slowed down, too. So the way must be long. */
  private static final int LATE_ON_A_LONG_WAY = 4;

  /** A target counts as down after three times its last delivery's time, within these bounds. */
  private static final long LEAST_PATIENCE = Duration.ofMillis(400).toNanos();

  private static final long MOST_PATIENCE = Duration.ofSeconds(2).toNanos();

  /** A partition starves while its callers wait so long, and send few letters. */
  private static final long LONG_WAIT = Duration.ofMillis(500).toNanos();

  private static final long FEW_LETTERS_A_SECOND = 25;

  /** Only a window whose last delivery took this time for each letter can refuse. */
  private static final long SLOW_LETTER = Duration.ofMillis(20).toNanos();

  /** Rejected clients pause, so the waits of a starving partition can be short for this time. */
  private static final long LONGEST_PAUSE = Duration.ofSeconds(2).toNanos();

  /** A window on a long way needs this time to grow. */
  private static final long LONGEST_STARVING = Duration.ofSeconds(4).toNanos();

  /** A slow window goes on refusing for this time after each refusal. */
  private static final long REFUSING = Duration.ofSeconds(10).toNanos();

  /** A window that was not used for so long begins anew. */
  private static final long MEMORY = Duration.ofHours(1).toNanos();

  private final LongSupplier nanos;
  private final Runnable roomMade;
  private final Map<KeyRange, Window> windows = new HashMap<>(0);
  private boolean hasRoundFilledOne;

  /** The last time at which the partition did not starve, and the letters of callers since then. */
  private long servedAt;

  private long admitted;
  private long waitsLongUntil = Long.MIN_VALUE;

  /** The second argument runs whenever a full window gets room. */
  public SendWindows(LongSupplier nanos, Runnable roomMade) {
    this.nanos = nanos;
    this.roomMade = roomMade;
    this.servedAt = nanos.getAsLong();
  }

  /**
   * Tells whether callers must wait. The relay must know the letters of all earlier rounds.
   *
   * @param waitingSince when the oldest request of the round was admitted
   */
  public boolean beginRound(long waitingSince) {
    hasRoundFilledOne = false;
    if (windows.isEmpty()) {
      return false;
    }
    long now = nanos.getAsLong();
    windows.values().removeIf(window -> window.backlog == null && now - window.usedAt > MEMORY);
    if (now > waitsLongUntil || admitted * 1e9 > FEW_LETTERS_A_SECOND * (double) (now - servedAt)) {
      servedAt = now;
      admitted = 0;
    }
    // This comes second, so that the time before the first long wait is no time of starving.
    waitsLongUntil = now - waitingSince > LONG_WAIT ? now + LONGEST_PAUSE : waitsLongUntil;
    boolean isFull = false;
    for (Window window : windows.values()) {
      window.beginRound(now);
      boolean isOverdue = now - servedAt > LONGEST_STARVING || now < window.refusesUntil;
      window.refuses = window.isFull() && window.isSlow && !window.isOwn && isOverdue;
      isFull |= window.isFull() && !window.refuses;
    }
    return isFull;
  }

  /**
   * Counts a letter that a caller's command sends in the present round, or refuses it.
   *
   * @param isOwn true within the partition, whose slow letters are a load like any other
   */
  public boolean admits(KeyRange target, boolean isOwn, long weight) {
    Window window = of(target);
    if (window.refuses) {
      window.refusesUntil = nanos.getAsLong() + REFUSING;
      return false;
    }
    admitted++;
    window.isOwn = isOwn;
    window.added += weight;
    window.room -= weight;
    hasRoundFilledOne |= window.isFull();
    return true;
  }

  /** Tells whether the present round has sent a letter that leaves no room in its window. */
  public boolean hasRoundFilledOne() {
    return hasRoundFilledOne;
  }

  Window of(KeyRange target) {
    return windows.computeIfAbsent(target, any -> new Window());
  }

  /** The window of one target. It outlasts the lanes, which tell it about their deliveries. */
  final class Window {
    private long size = FIRST;

    /** The weight that callers may still add. */
    private long room = size;

    /** The weight that callers have added since the last delivery began. */
    private long added;

    /** The weight that the lane can put into its next delivery. */
    private long capacity = Long.MAX_VALUE;

    /** Gives the weight that waits for later deliveries. It is null without a lane. */
    private @Nullable LongSupplier backlog;

    private boolean isOwn;
    private boolean isDown;
    private boolean isSlow;

    /** This holds for a whole round, so that a command may send any number of letters. */
    private boolean refuses;

    private long refusesUntil = Long.MIN_VALUE;

    /** When its lane or the last delivery has begun. */
    private long usedAt = nanos.getAsLong();

    /** The time of a delivery that no smaller window could shorten. It is 0 before the first. */
    private long latency;

    private long lastTook;

    /** The last deliveries in a row that were late although they had only one letter. */
    private int lateAlone;

    private boolean isFull() {
      return room <= 0 && !isDown;
    }

    private void beginRound(long now) {
      if (backlog != null) {
        isDown |= now - usedAt > Math.clamp(3 * lastTook, LEAST_PATIENCE, MOST_PATIENCE);
        long most = Math.min(size, capacity);
        room = Math.max(most - backlog.getAsLong(), Math.min(most, Letter.MAX_WEIGHT) / 4 - added);
      } else {
        // What has filled it has needed no delivery.
        size = room <= 0 ? Math.min(2 * size, LARGEST.get()) : size;
        usedAt = room < size ? now : usedAt;
        room = size;
      }
    }

    private void change(Runnable step) {
      boolean wasFull = isFull();
      step.run();
      if (wasFull && !isFull()) {
        roomMade.run();
      }
    }

    /** Returns the greatest weight of a delivery. */
    long heaviest() {
      return Math.max(size, Letter.MAX_WEIGHT);
    }

    void laneBegan(LongSupplier ofLane) {
      backlog = ofLane;
      capacity = Long.MAX_VALUE;
      added = 0;
      usedAt = nanos.getAsLong();
    }

    void laneEnded() {
      change(
          () -> {
            backlog = null;
            isDown = false;
            room = size;
          });
    }

    /** Notes that a delivery begins, and the weight that the next one can have. */
    void delivering(long next) {
      usedAt = nanos.getAsLong();
      capacity = next;
      added = 0;
      change(() -> room = Math.min(size, capacity));
    }

    /**
     * Notes that the delivery has arrived, and lets its time decide the size.
     *
     * @param isHeapShort true if the letters of the node have nearly used up their share
     */
    void arrived(int letters, long weight, boolean isHeapShort) {
      lastTook = nanos.getAsLong() - usedAt;
      isDown = lastTook > MOST_PATIENCE;
      isSlow = lastTook > SLOW_LETTER * letters;
      if (latency == 0) {
        latency = Math.min(lastTook, GOAL / 2); // The rest may be a wait behind other senders.
      } else if (lastTook < latency) {
        latency -= (latency - lastTook) / 4;
      }
      long fitting = weight * (GOAL + latency * 3 / 2) / Math.max(1, lastTook);
      lateAlone = fitting < weight && letters == 1 && !isDown ? lateAlone + 1 : 0;
      if (lateAlone == LATE_ON_A_LONG_WAY) {
        latency = lastTook * 3 / 4;
        lateAlone = 0;
      }
      if (fitting < weight) {
        // A window takes whole letters, so a smaller step might never get to a single one.
        long fewer = Math.min(fitting, weight - weight / letters);
        size = Math.max(SMALLEST, Math.clamp(fewer, size / 2, size));
      } else if (isHeapShort && size > ALWAYS_AFFORDED) {
        size /= 2;
      } else {
        long most = Math.min(GROWTH * size, LARGEST.get());
        size = Math.clamp(Math.min(fitting, GROWTH * weight), size, most);
      }
    }

    /** Limits nobody until a delivery arrives again. */
    void failed() {
      size = Math.min(size, Letter.MAX_WEIGHT);
      change(() -> isDown = true);
    }
  }
}
