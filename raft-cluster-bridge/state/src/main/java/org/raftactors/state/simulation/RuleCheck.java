package org.raftactors.state.simulation;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.StorageFailure;
import org.raftactors.codec.bounded.CodecCalls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.testkit.actors.Mistake;

/**
 * Runs each request as if its key were alone in its partition, so that a second key never works by
 * chance. If the codecs name no keys, a caller's request has the first key that it touches.
 *
 * @param judgesExceptions true to turn a failed assertion, and an exception with which {@link Rows}
 *     refuses a call, into a {@link Mistake}. A simulation would otherwise take it for a rejection
 *     that the application intends
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
@InternalApi
public record RuleCheck<C, Q, R>(
    Codecs<C, Q, R> codecs, DiskMachine<C, Q, R> machine, boolean judgesExceptions)
    implements DiskMachine<C, Q, R> {

  private static final Pattern CALL_OF_ROWS =
      Pattern.compile("org\\.raftactors\\.state\\.(Rows?|rows\\.KeyRows.*)");

  @Override
  public R apply(ApplyContext context, C command, DiskState state) {
    Optional<String> key = context.target().or(() -> codecs.keyOfCommand(command));
    return call(new OneKey(state, command, key), one -> machine.apply(context, command, one));
  }

  @Override
  public R query(Q query, DiskState state) {
    return call(
        new OneKey(state, query, codecs.keyOfQuery(query)), one -> machine.query(query, one));
  }

  private R call(OneKey state, Function<DiskState, R> application) {
    try {
      return application.apply(state);
    } catch (RuntimeException | AssertionError e) {
      if (judgesExceptions && (e instanceof AssertionError || isOfRows(e))) {
        throw new Mistake(CodecCalls.show(state.request) + " throws " + e, e);
      }
      throw e;
    } finally {
      state.throwIfRefused(); // The application may have caught the refusal.
    }
  }

  /** A scan is left out, because it passes on the exceptions of the application's visitor. */
  private static boolean isOfRows(Throwable thrown) {
    return !(thrown instanceof StorageFailure)
        && Stream.of(thrown.getStackTrace())
            .filter(frame -> !frame.getMethodName().contains("scan"))
            .anyMatch(frame -> CALL_OF_ROWS.matcher(frame.getClassName()).matches());
  }

  /** The state with the request's key, and with the keys that the request has listed. */
  private static final class OneKey implements DiskState {
    private final DiskState state;
    private final Object request;
    private final Set<String> listed = new HashSet<>();
    private @Nullable String own;
    private @Nullable String refused;

    OneKey(DiskState state, Object request, Optional<String> key) {
      this.state = state;
      this.request = request;
      this.own = key.orElse(null);
    }

    void throwIfRefused() {
      if (refused != null) {
        throw new Mistake(
            ("%s has the key \"%s\", but touches the second key \"%s\", which can be in another"
                    + " partition. Touch only the request's key, and change another key with"
                    + " Rows.send")
                .formatted(CodecCalls.show(request), own, refused),
            new KeyNotOwnedException(refused));
      }
    }

    @Override
    public Rows of(String key) {
      refused = owns(key) ? refused : key;
      throwIfRefused();
      return state.of(key);
    }

    @Override
    public boolean owns(String key) {
      own = own == null ? key : own;
      return key.equals(own) || listed.contains(key);
    }

    @Override
    public List<String> keys(int limit) {
      return allow(state.keys(limit));
    }

    @Override
    public List<String> keysAfter(String key, int limit) {
      return allow(state.keysAfter(key, limit));
    }

    private List<String> allow(List<String> keys) {
      listed.addAll(keys);
      return keys;
    }

    @Override
    public long clock() {
      return state.clock();
    }

    @Override
    public void raiseClock(long value) {
      state.raiseClock(value);
    }
  }
}
