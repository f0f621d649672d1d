package org.raftactors.journal.internal.reading;

import org.raftactors.journal.internal.connection.QuerySettings;

/**
 * Times the rounds of the poll. Time is cut into slots of one poll interval, and each slot has at
 * most one round. A round normally runs at the end of its slot, and earlier if somebody waits for
 * it. So a write can wake the poll without raising the number of rounds.
 */
final class Rounds {

  // An idle poll delays the next change by at most this fraction of the time without changes.
  private static final int IDLE_TIME_PER_INTERVAL = 20;

  private final Port port;
  private final long interval;
  private final long idleInterval;
  private final Runnable round;
  private long slotBegins;
  private long activeAt;
  private boolean isRunning;
  private boolean isHurried;
  private boolean hasTimer;
  private long timerDue;

  Rounds(Port port, QuerySettings settings, Runnable round) {
    this.port = port;
    this.interval = settings.pollInterval().toNanos();
    this.idleInterval = settings.idlePollInterval().toNanos();
    this.round = round;
    this.slotBegins = port.nanoTime();
    this.activeAt = slotBegins;
  }

  void start() {
    isRunning = true;
    active();
  }

  void stop() {
    isRunning = false;
    isHurried = false;
  }

  /** Runs the next round as soon as its slot has begun. */
  void hurry() {
    isHurried = true;
    active();
  }

  /** Returns to the normal interval, if the poll has slowed down. */
  void active() {
    activeAt = port.nanoTime();
    setTimer();
  }

  private long due() {
    long slowed = (slotBegins - activeAt) / IDLE_TIME_PER_INTERVAL;
    return slotBegins + (isHurried ? 0 : Math.min(idleInterval, Math.max(interval, slowed)));
  }

  private void setTimer() {
    long due = due();
    if (isRunning && (!hasTimer || due - timerDue < 0)) {
      hasTimer = true;
      timerDue = due;
      port.schedule(Math.max(0, due - port.nanoTime()), () -> onTimer(due));
    }
  }

  private void onTimer(long due) {
    if (!hasTimer || due != timerDue) {
      return;
    }
    hasTimer = false;
    long now = port.nanoTime();
    if (isRunning && now - due() >= 0) {
      // A timer that is a little late does not shift the slots.
      slotBegins += Math.max(interval, now - slotBegins - interval / 2);
      isHurried = false;
      round.run();
    }
    setTimer();
  }
}
