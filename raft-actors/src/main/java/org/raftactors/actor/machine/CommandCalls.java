package org.raftactors.actor.machine;

import java.util.function.BiFunction;
import org.raftactors.ApplyContext;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.StateMachine;
import org.raftactors.core.log.LogEntry;
import org.raftactors.monitoring.ApplicationFailures;
import org.raftactors.post.Declined;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls the application's codec and state machine for a committed command, and says what their
 * failures mean. Belongs to the {@link StateMachineHost}.
 *
 * @param <C> commands
 * @param <R> results
 */
final class CommandCalls<C, R> {
  private static final Logger logger = LoggerFactory.getLogger(CommandCalls.class);

  private final ChangedKeys<C> keys;
  private final ReplicaBlueprint<C, ?, R> blueprint;
  private final UnansweredRequests.Progress progress;

  CommandCalls(
      ReplicaBlueprint<C, ?, R> blueprint,
      UnansweredRequests.Progress progress,
      ChangedKeys<C> keys) {
    this.keys = keys;
    this.blueprint = blueprint;
    this.progress = progress;
  }

  C decode(LogEntry entry, byte[] bytes, int offset, int length) throws Undecodable {
    try {
      return blueprint.codecs().command().decode(bytes, offset, length);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw new Undecodable(blueprint, entry, e);
    }
  }

  /** Runs a command, and passes on whatever it throws. */
  R call(BiFunction<ApplyContext, C, R> machine, ApplyContext context, LogEntry entry, C command) {
    try {
      keys.begin(command);
      R result = machine.apply(context, command);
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
    try {
      return call(machine::apply, context, entry, command);
    } catch (KeyNotOwnedException | Declined e) {
      throw e; // refuses the entry, and is no failure
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw StateMachineFailure.redacted(
          blueprint.label()
              + " cannot apply entry "
              + entry.position()
              + ", which every replica has to apply: deploy a state machine that can, and start"
              + " again. It threw",
          e);
    }
  }
}
