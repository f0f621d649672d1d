package org.raftactors.internal.actor.machine.applying;

import java.util.function.BiFunction;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.Replaying;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.ApplyTimes;
import org.raftactors.internal.support.monitoring.Distribution;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.Monitor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the application's codec and state machine for a committed command, and says what their
 * failures mean. Belongs to the {@code StateMachineHost}.
 *
 * @param <C> commands
 * @param <R> results
 */
public final class CommandCalls<C, R> {
  private static final Logger logger = LoggerFactory.getLogger(CommandCalls.class);

  private final ApplyTimes times;
  private final ChangedKeys<C> keys;
  private final ReplicaBlueprint<C, ?, R> blueprint;
  private final UnansweredRequests.Progress progress;

  public CommandCalls(
      ReplicaBlueprint<C, ?, R> blueprint,
      UnansweredRequests.Progress progress,
      ChangedKeys<C> keys,
      ActorSystem<?> system) {
    this.times =
        new ApplyTimes(Monitor.get(system).histogram(Distribution.APPLY), blueprint.label());
    this.keys = keys;
    this.blueprint = blueprint;
    this.progress = progress;
  }

  public C decode(LogEntry entry, byte[] bytes, int offset, int length) throws Undecodable {
    Replaying.begin();
    try {
      return CodecCalls.decode(blueprint.codecs().command(), bytes, offset, length);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw new Undecodable(blueprint, entry, e);
    } finally {
      Replaying.end();
    }
  }

  /** Runs a command, and passes on whatever it throws. */
  public R call(
      BiFunction<ApplyContext, C, R> machine, ApplyContext context, LogEntry entry, C command) {
    try {
      keys.begin(command);
      R result = timed(machine, context, entry, command);
      if (keys.end()) {
        logger.warn(
            "{}: the command in entry {} has used other keys, but not the key that Codecs.withKeys"
                + " gives for it. Such a command is rejected if another partition owns those keys,"
                + " now or after a split. Pass the command's key to DiskState.of unchanged, without"
                + " a prefix",
            blueprint.label(),
            entry.position());
      }
      return result;
    } finally {
      progress.returned();
    }
  }

  R apply(StateMachine<C, ?, R> machine, ApplyContext context, LogEntry entry, C command) {
    Replaying.begin();
    try {
      return call(machine::apply, context, entry, command);
    } catch (KeyNotOwnedException | Declined e) {
      throw e; // refuses the entry, and is no failure
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          FailureCode.APPLY_FAILED,
          blueprint.label()
              + " cannot apply entry "
              + entry.position()
              + ", which every replica has to apply: deploy a state machine that can, and start"
              + " again. It threw",
          e);
    } finally {
      Replaying.end();
    }
  }

  /** Calls the state machine and measures the call, also if it throws. */
  private R timed(
      BiFunction<ApplyContext, C, R> machine, ApplyContext context, LogEntry entry, C command) {
    ReplicaClock clock = blueprint.environment().clock();
    long began = clock.nanos();
    try {
      return machine.apply(context, command);
    } finally {
      times.record(command, entry, clock.nanos() - began);
    }
  }
}
