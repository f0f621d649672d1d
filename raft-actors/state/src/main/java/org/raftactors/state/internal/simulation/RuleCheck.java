package org.raftactors.state.internal.simulation;

import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.StorageFailure;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.rows.OneKey;
import org.raftactors.testkit.internal.actors.Mistake;

/**
 * Runs each request as if its key were alone in its partition, and turns a refusal of {@link
 * OneKey} into a failure of the test, which names both keys.
 *
 * @param judgesExceptions true to turn a failed assertion, and an exception with which {@link Rows}
 *     refuses a call, into a {@link Mistake}. A simulation would otherwise take it for a rejection
 *     that the application intends
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public record RuleCheck<C, Q, R>(
    Codecs<C, Q, R> codecs, DiskMachine<C, Q, R> machine, boolean judgesExceptions)
    implements DiskMachine<C, Q, R> {

  private static final Pattern CALL_OF_ROWS =
      Pattern.compile("org\\.raftactors\\.state\\.(Rows?|internal\\.rows\\.KeyRows.*)");

  @Override
  public R apply(ApplyContext context, C command, DiskState state) {
    Optional<String> key = context.target().or(() -> codecs.keyOfCommand(command));
    return call(command, new OneKey(state, key, true), one -> machine.apply(context, command, one));
  }

  @Override
  public R query(Q query, DiskState state) {
    return call(
        query, new OneKey(state, codecs.keyOfQuery(query), true), one -> machine.query(query, one));
  }

  private R call(Object request, OneKey state, Function<DiskState, R> application) {
    try {
      return state.run(application);
    } catch (RuntimeException | AssertionError e) {
      KeyNotOwnedException refusal = state.refusal();
      if (refusal != null) {
        throw new Mistake(
            ("%s has the key \"%s\", but touches the second key \"%s\", which can be in another"
                    + " partition. Touch only the request's key, and change another key with"
                    + " Rows.send")
                .formatted(CodecCalls.show(request), state.own(), refusal.key()),
            refusal);
      } else if (judgesExceptions && (e instanceof AssertionError || isOfRows(e))) {
        throw new Mistake(CodecCalls.show(request) + " throws " + e, e);
      }
      throw e;
    }
  }

  /** A scan is left out, because it passes on the exceptions of the application's visitor. */
  private static boolean isOfRows(Throwable thrown) {
    return !(thrown instanceof StorageFailure)
        && Stream.of(thrown.getStackTrace())
            .filter(frame -> !frame.getMethodName().contains("scan"))
            .anyMatch(frame -> CALL_OF_ROWS.matcher(frame.getClassName()).matches());
  }
}
