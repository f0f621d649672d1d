package org.raftactors.internal.support.codec;

import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.pekko.DivertedRef;

/**
 * References as an actor system writes and resolves them. Looks the resolver up late: serializers
 * are made while the actor system starts.
 */
final class SystemRefs implements Refs {

  private final ExtendedActorSystem system;
  private volatile @Nullable ActorRefResolver resolver;

  SystemRefs(ExtendedActorSystem system) {
    this.system = system;
  }

  @Override
  public String toText(ActorRef<?> ref) {
    ActorRef<?> actor = ref instanceof DivertedRef<?> diverted ? diverted.remote() : ref;
    return resolver().toSerializationFormat(actor);
  }

  @Override
  public <T> ActorRef<T> resolve(String text) {
    return resolver().resolveActorRef(text);
  }

  private ActorRefResolver resolver() {
    ActorRefResolver known = resolver;
    if (known == null) {
      known = ActorRefResolver.get(Adapter.toTyped(system));
      resolver = known;
    }
    return known;
  }
}
