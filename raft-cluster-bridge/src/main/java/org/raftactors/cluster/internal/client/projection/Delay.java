package org.raftactors.cluster.internal.client.projection;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ProjectionDelays;
import org.raftactors.internal.support.monitoring.ProjectionDelays.Report;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Measures and reports how far a runner is behind. That is the time since it last made progress or
 * had nothing to do, or the age of its oldest waiting command if that is greater. Owned by the
 * runner's actor.
 */
final class Delay {
  private static final String SLOW = "its handler or its offset store is slow, or does not return";

  private final String name;
  private final String address;
  private final ProcessEnvironment process;
  private final ProjectionDelays reports;
  private long since;
  private String reason = SLOW;

  /** True from a start after a failed runner until the first tick, which replaces its report. */
  private boolean isRestart;

  // These three say what has happened since the last tick.
  private boolean advanced;
  private boolean caughtUp;
  private boolean hindered;

  Delay(String name, ActorSystem<?> system) {
    this.name = name;
    this.address = system.address().hostPort();
    this.process = ProcessEnvironment.of(system);
    this.reports = ProjectionDelays.get(system);
    // A runner that is restarted after each failure must not hide how long that has gone on.
    Optional<Long> inherited = reports.inheritedMillis(name);
    this.isRestart = inherited.isPresent();
    this.since = process.nanoTime() - 1_000_000 * inherited.orElse(0L);
  }

  void advanced() {
    advanced = true;
  }

  void caughtUp() {
    caughtUp = true;
  }

  /** Notes a failure, whose delay ends with the next progress. */
  void failed(String why) {
    reason = why;
  }

  /** Notes that a part of the data is missing, so that progress with the rest does not count. */
  void hindered(String why) {
    reason = advanced || caughtUp || reason.equals(SLOW) ? why : reason;
    hindered = true;
  }

  void tick(Optional<Instant> oldestCommand, boolean feedsItself) {
    if ((advanced || caughtUp) && !hindered) {
      since = process.nanoTime();
      reason = SLOW;
    }
    // The age compares two wall clocks, so it is used only while there is a lasting backlog.
    Instant oldest = oldestCommand.filter(any -> !caughtUp).orElseGet(process::now);
    long millis = atLeast(Duration.between(oldest, process.now()).toMillis());
    reports.note(this, new Report(name, address, millis, reason, false, feedsItself));
    forgetPredecessor();
    advanced = false;
    caughtUp = false;
    hindered = false;
  }

  void ended(@Nullable Throwable failure, boolean moves) {
    if (failure == null) {
      forgetPredecessor();
    } else {
      String why = String.valueOf(LogText.redact(failure).getMessage());
      reports.ended(new Report(name, address, atLeast(0), why, true), isRestart || moves);
    }
    reports.forget(this);
  }

  private void forgetPredecessor() {
    if (isRestart) {
      reports.forget(name);
      isRestart = false;
    }
  }

  private long atLeast(long ageMillis) {
    return Math.max(ageMillis, (process.nanoTime() - since) / 1_000_000);
  }
}
