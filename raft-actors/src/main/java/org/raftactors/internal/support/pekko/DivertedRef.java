package org.raftactors.internal.support.pekko;

import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.typed.ActorRef;

/**
 * A reference that has the path of an actor, but hands its messages to a function. It supports
 * nothing but {@code tell}, so it can be neither asked nor watched. In a message of this library,
 * it is serialized as that actor.
 *
 * @param waits tells whether anybody still waits for a message. Any thread may ask
 */
public record DivertedRef<T>(ActorRef<T> remote, Consumer<T> way, BooleanSupplier waits)
    implements ActorRef<T> {

  public DivertedRef(ActorRef<T> remote, Consumer<T> way) {
    this(remote, way, () -> true);
  }

  @Override
  public void tell(T message) {
    way.accept(message);
  }

  @Override
  public ActorPath path() {
    return remote.path();
  }

  @Override
  public <U extends T> ActorRef<U> narrow() {
    return unsafeUpcast();
  }

  @Override
  @SuppressWarnings("unchecked") // The caller vouches for the type.
  public <U> ActorRef<U> unsafeUpcast() {
    return (ActorRef<U>) this;
  }

  @Override
  public int compareTo(ActorRef<?> other) {
    return path().compareTo(other.path());
  }

  @Override
  public String toString() {
    return remote.toString();
  }
}
