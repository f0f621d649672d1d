package org.raftactors.state.internal.rows;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * The state as one request may touch it, in production and in the test kits. A request has its own
 * key, the keys that it has listed, and those that {@link #owns} has confirmed. Any other key is
 * refused even if the partition has it, so that no split changes which requests work.
 *
 * <p>Only code that runs at one replica may use this class: a recording leader's draft, or a query.
 * A command that each replica runs from the log must keep its outcome in every release.
 */
public final class OneKey implements DiskState {

  final DiskState state;
  private final boolean alone;
  private final Set<String> further = new HashSet<>();
  private @Nullable String own;
  private @Nullable KeyNotOwnedException refusal;

  /**
   * Limits a state to one request.
   *
   * @param key of the request. If it is empty, the request has the first key that it uses and has
   *     neither listed nor confirmed
   * @param alone true to answer {@link #owns} as if the key were alone in its partition
   */
  public OneKey(DiskState state, Optional<String> key, boolean alone) {
    this.state = state;
    this.own = key.orElse(null);
    this.alone = alone;
  }

  /** Calls the application, and throws a refusal even if the application has caught it. */
  public <R> R run(Function<DiskState, R> application) {
    R result;
    try {
      result = application.apply(this);
    } catch (Exception e) {
      throwIfRefused();
      throw e;
    }
    throwIfRefused();
    return result;
  }

  /** Returns the request's key, or null while that is unknown. */
  public @Nullable String own() {
    return own;
  }

  public @Nullable KeyNotOwnedException refusal() {
    return refusal;
  }

  private void throwIfRefused() {
    if (refusal != null) {
      throw refusal;
    }
  }

  private boolean allows(String key) {
    Objects.requireNonNull(key, "key");
    own = own == null && !further.contains(key) ? key : own;
    return key.equals(own) || further.contains(key);
  }

  @Override
  public Rows of(String key) {
    if (refusal == null && !allows(key)) {
      refusal = new KeyNotOwnedException(key);
    }
    throwIfRefused();
    return state.of(key);
  }

  @Override
  public boolean owns(String key) {
    if (!state.owns(key)) {
      return false;
    } else if (!alone) {
      further.add(key);
    }
    return allows(key);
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
    further.addAll(keys);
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
