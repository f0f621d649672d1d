package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.Timer;
import java.util.TimerTask;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Real time, except that a pause of the whole JVM counts for less than an election timeout. A busy
 * machine would otherwise cause elections in tests that are about something else. A thread reads
 * the clock often, so a long gap between two readings is a pause.
 */
final class ClockWithoutPauses implements ReplicaClock {

  private static final long LONGEST_GAP = Duration.ofMillis(300).toNanos();
  private static final long READ_EVERY_MILLIS = 50;

  static final ReplicaClock INSTANCE = new ClockWithoutPauses();

  private final ReplicaClock real = ReplicaClock.of(ProcessEnvironment.real());
  private long lastReading = real.nanos();
  private long skipped;

  private ClockWithoutPauses() {
    TimerTask reading =
        new TimerTask() {
          @Override
          public void run() {
            long unused = nanos();
          }
        };
    new Timer("clock-without-pauses", true).schedule(reading, 0, READ_EVERY_MILLIS);
  }

  @Override
  public synchronized long nanos() {
    long now = real.nanos();
    skipped += Math.max(0, now - lastReading - LONGEST_GAP);
    lastReading = now;
    return now - skipped;
  }

  @Override
  public long wallClockMillis() {
    return real.wallClockMillis();
  }
}
