package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.commands.post.SendWindows;
import org.raftactors.internal.core.Round;

/**
 * Lets the commands of callers wait at a recording leader while one of its {@link SendWindows} is
 * full. They wait in the leader's ordinary queue, which rejects further writes as overloaded once
 * that takes too long. Belongs to the {@link HostPost}; nothing is durable.
 */
final class CallerHold {

  /** No event says that a target is silent, so a hold ends after this time, and may begin anew. */
  private static final Duration LONGEST_HOLD = Duration.ofMillis(50);

  final SendWindows windows;

  private final ActorRef<RaftPartition.Command> shell;
  private final HostTasks tasks;

  /** Ends the present hold, and is null without one. */
  private @Nullable Cancellable timer;

  private boolean skipsCallers;
  private int promised;

  CallerHold(ActorRef<RaftPartition.Command> shell, HostTasks tasks, LongSupplier nanos) {
    this.shell = shell;
    this.tasks = tasks;
    this.windows = new SendWindows(nanos, this::release);
  }

  /** Begins a round. Returns true if nothing of it may run, which the shell is told. */
  boolean holds(Round round) {
    skipsCallers = windows.beginRound(round.firstAdmittedAt());
    promised = round.promised();
    if (!skipsCallers || promised > 0) {
      return false;
    }
    shell.tell(new ShellMessage.HoldCallers(round));
    if (timer == null) {
      timer = tasks.after(LONGEST_HOLD, this::release);
    }
    return true;
  }

  /** Tells whether the present round may go on with the request at a place. */
  boolean mayRun(int place) {
    return place < promised || !(skipsCallers || windows.hasRoundFilledOne());
  }

  private void release() {
    if (timer != null) {
      timer.cancel();
      timer = null;
      shell.tell(ShellMessage.ReleaseCallers.INSTANCE);
    }
  }
}
