package org.raftactors.internal.actor;

import java.time.Duration;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.RejectCause;
import org.raftactors.internal.actor.lookup.ReplicaNode;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.host.Incarnation;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.recording.RunningCommand;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Aborts a recorded command that runs for too long, and suspends its key, so that no retry can hold
 * up the next leader. Belongs to one incarnation's shell; only the appended suspension is durable.
 *
 * <p>A command is charged only for the time between punctual ticks at which it does not wait for a
 * slow disk. So neither a pause of the process nor a slow disk is blamed on a key. The shell gives
 * no verdict itself: a suspension voids the round, and the next round rejects the key's commands.
 */
final class CommandWatch {

  private static final long MILLI = 1_000_000;

  /** A tick that is later than this shows that the process has stood still. */
  private static final long LATE = 200 * MILLI;

  /** The time that an aborted command has for ending, before its replica gives it up. */
  private static final long GRACE = 500 * MILLI;

  private final ActorSystem<?> system;
  private final Incarnation<?, ?, ?> incarnation;
  private final RaftCore core;
  private final UnansweredRequests host;
  private final long timeout;
  private final long stallTimeout;

  private @Nullable RunningCommand watched;
  private long charged;
  private long tickedAt;

  CommandWatch(
      ActorSystem<?> system,
      Incarnation<?, ?, ?> incarnation,
      RaftCore core,
      UnansweredRequests host) {
    this.system = system;
    this.incarnation = incarnation;
    this.core = core;
    this.host = host;
    this.stallTimeout = incarnation.blueprint().settings().core().applyStallTimeout();
    long set = timeoutOf(system);
    this.timeout = set == Long.MAX_VALUE ? stallTimeout : set;
  }

  /** Reads the setting, in nanoseconds. The value auto gives {@link Long#MAX_VALUE}. */
  static long timeoutOf(ActorSystem<?> system) {
    var in = SettingsReader.ofExtension(system.settings().config(), "raft-actors.recording");
    return in.is("command-timeout", "auto")
        ? Long.MAX_VALUE
        : in.duration("command-timeout", Duration.ofSeconds(1), Duration.ofHours(1)).toNanos();
  }

  /** Called before the core gets the same tick, at which a stalled leader would hand over. */
  void tick(long dueAt, long now) {
    RunningCommand command = host.progress().running();
    if (command != null && command.failure() == null) {
      charged = command.equals(watched) ? charged : 0;
      if (!command.waitsForDisk(now) && now - dueAt <= LATE) {
        charged += now - Math.max(tickedAt, command.beganAt);
      }
      long granted = command.grantedMillis * MILLI;
      long limit = Math.max(stallTimeout, granted);
      boolean isToBlame = charged >= limit;
      // Short pauses delay the hand-over, or else a slow command would pass from leader to leader.
      boolean waits = !isToBlame && now - command.beganAt - charged <= limit / 2;
      core.machine().excuse(command.beganAt + (waits ? limit + limit / 2 : granted));
      if (charged >= Math.max(timeout, granted)
          || (isToBlame && core.machine().givesWayForStall(now))) {
        abort(command, now);
      }
    }
    watched = command;
    tickedAt = now;
  }

  private void abort(RunningCommand command, long now) {
    ReplicaNode node = incarnation.blueprint().node();
    RuntimeException place = command.timeout();
    core.machine().excuse(now + GRACE);
    // Only the operator of a node can resume a key whose command never ends.
    if (command.key == null || node.id().isEmpty() || !core.proposals().canInterpose()) {
      command.abort(place, null);
      return;
    }
    long id = ProcessEnvironment.of(system).random().nextLong();
    String type = command.type.getName();
    Suspension suspension =
        new Suspension(command.key, type, id, Suspension.Stage.HANGING, 0, 0, 0);
    if (command.abort(new Declined(RejectCause.KEY_SUSPENDED), suspension)) {
      long position = node.keySpace().position(command.key);
      var entry =
          new ExactlyOnceEntry.Plain(position, suspension.request(Suspension.Stage.HANGING, 0));
      core.proposals().interpose(Payload.of(entry.encode()), now);
      String text = "{} suspends a key, because its {} has run for {} ms. Run explain for the key";
      String label = incarnation.blueprint().label();
      incarnation.monitor().failures().error(text, label, type, charged / MILLI, place);
    }
  }

  /** Aborts the command of a replica that has ended, and looks after its host. */
  void close(long now) {
    RunningCommand command = host.progress().running();
    if (command != null) {
      command.abort(new Declined(RejectCause.COMMAND_FAILED), null);
    }
    boolean hangs = command != null || core.machine().condition(now) == MachineCondition.STALLED;
    new EndingHost(system, incarnation, host.progress(), hangs ? 2 * GRACE : stallTimeout).watch();
  }
}
