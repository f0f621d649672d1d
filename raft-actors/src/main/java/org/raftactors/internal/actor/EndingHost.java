package org.raftactors.internal.actor;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.pekko.Children;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * Watches the host of a replica that has ended, until its state machine is closed. If the actor
 * system shuts down, now or later, and a call of the state machine does not return, the shutdown
 * goes on without the host. Its tenancy still keeps a successor in this process away from the state
 * machine.
 *
 * @param patience the nanoseconds after which a call counts as hanging
 */
record EndingHost(
    ActorSystem<?> system,
    Incarnation<?, ?, ?> incarnation,
    UnansweredRequests.Progress progress,
    long patience) {

  /** Closing may flush a database, so it gets more time than another call. */
  private static final long FOR_CLOSING = Duration.ofSeconds(30).toNanos();

  void watch() {
    long calls = progress.returnedCalls();
    Duration delay = TimerLimit.cut(Duration.ofNanos(patience));
    system.scheduler().scheduleOnce(delay, () -> look(calls), OwnActors.executor(system));
  }

  private void look(long calls) {
    if (incarnation.tenancy().isClosed()) {
      return;
    }
    if (!incarnation.tenancy().isRunning() && patience < FOR_CLOSING) {
      new EndingHost(system, incarnation, progress, FOR_CLOSING).watch();
    } else if (progress.returnedCalls() == calls && Children.areAllStopping(system)) {
      String text = "{} stops without closing its state machine, which hangs in a call";
      incarnation.monitor().failures().warn(text, incarnation.blueprint().label());
      Children.disown(incarnation.parent(), incarnation.host());
    } else {
      watch();
    }
  }
}
