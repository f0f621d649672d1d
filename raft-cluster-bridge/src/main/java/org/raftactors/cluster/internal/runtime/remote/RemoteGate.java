package org.raftactors.cluster.internal.runtime.remote;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.internal.client.once.ExactlyOnceGate;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.state.MapMessage.Permission;
import org.raftactors.internal.support.format.Feature;

/**
 * The gate for exactly-once requests of a client without a replica. The client's map tells whether
 * the format level suffices. If it does not, a node is asked to raise the level. Thread-safe.
 */
final class RemoteGate implements ExactlyOnceGate {

  /** The time for which a node's answer counts. It is renewed after half of this time. */
  static final long VALID = Duration.ofSeconds(2).toNanos();

  /** The least time between two questions. */
  static final long PAUSE = Duration.ofMillis(50).toNanos();

  private record Answer(Permission permission, long at) {}

  private final boolean owners;
  private final Supplier<ClusterMap> maps;
  private final LongSupplier nanos;
  private final Consumer<Boolean> askNode;
  private volatile @Nullable Answer answer;
  private long askedAt;

  /**
   * Makes a gate.
   *
   * @param owners true for request ids and timers, which use the highest level if they can
   * @param askNode sends the question for this kind of gate, without blocking
   */
  RemoteGate(
      boolean owners, Supplier<ClusterMap> maps, LongSupplier nanos, Consumer<Boolean> askNode) {
    this.owners = owners;
    this.maps = maps;
    this.nanos = nanos;
    this.askNode = askNode;
    this.askedAt = nanos.getAsLong() - PAUSE;
  }

  void answered(Permission permission) {
    answer = new Answer(permission, nanos.getAsLong());
  }

  @Override
  public boolean admitsOwners() {
    return owners && maps.get().allows(Feature.KEY_OWNERS);
  }

  @Override
  public boolean isOpen() {
    if (!maps.get().allows(Feature.HOSTED_ENTRIES)) {
      return false;
    }
    return !owners || admitsOwners() || permission().filter(Permission::open).isPresent();
  }

  @Override
  public Optional<String> ask() {
    askUnlessJustAsked();
    return permission().flatMap(Permission::refusal);
  }

  private Optional<Permission> permission() {
    Answer last = answer;
    long age = last == null ? VALID : nanos.getAsLong() - last.at();
    if (age >= VALID / 2) {
      askUnlessJustAsked();
    }
    return last == null || age >= VALID ? Optional.empty() : Optional.of(last.permission());
  }

  private synchronized void askUnlessJustAsked() {
    long now = nanos.getAsLong();
    if (now - askedAt >= PAUSE) {
      askedAt = now;
      askNode.accept(owners);
    }
  }
}
