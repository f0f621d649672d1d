package org.raftactors.metrics;

import io.micrometer.core.instrument.Tags;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;

/**
 * Meters of things that come and go, such as replicas: a group for each set of tags. Updated under
 * the lock of the binder; scrapes read the last value of a member on any thread.
 *
 * @param <V> figures of one member
 */
final class MeterFamily<V> {

  private record Member<V>(Meters meters, AtomicReference<V> value) {}

  private final Meters parent;
  private final BiConsumer<Meters, Supplier<V>> register;
  private final Map<Tags, Member<V>> members = new HashMap<>();

  MeterFamily(Meters parent, BiConsumer<Meters, Supplier<V>> register) {
    this.parent = parent;
    this.register = register;
  }

  /** Makes these the members: the meters of all others are removed. */
  void update(Map<Tags, V> present) {
    for (Tags gone :
        members.keySet().stream().filter(tags -> !present.containsKey(tags)).toList()) {
      Objects.requireNonNull(members.remove(gone)).meters().remove();
    }
    present.forEach(
        (tags, value) -> members.computeIfAbsent(tags, any -> add(tags, value)).value().set(value));
  }

  private Member<V> add(Tags tags, V first) {
    Member<V> member = new Member<>(parent.with(tags), new AtomicReference<>(first));
    register.accept(member.meters(), () -> Objects.requireNonNull(member.value().get()));
    return member;
  }

  void remove() {
    update(Map.of());
  }
}
