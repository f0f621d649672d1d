package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.serialization.Serialization;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializer;
import org.apache.pekko.serialization.Serializers;

/** The actors at which one client gets its answers. */
final class Endpoints {
  private final SimulatedSystem system;
  private final Serialization serialization;
  private final List<ActorRef<?>> actors = new ArrayList<>();

  Endpoints(SimulatedSystem system) {
    this.system = system;
    this.serialization = SerializationExtension.get(system.classic());
  }

  List<ActorRef<?>> actors() {
    return actors;
  }

  /** Spawns one. If it is remote, answers become bytes on their way. */
  ActorRef<Object> waiting(boolean remote, Consumer<Object> answered) {
    ActorRef<Object> replyTo =
        system.spawn(
            Behaviors.receiveMessage(
                answer -> {
                  answered.accept(remote ? throughBytes(answer) : answer);
                  return Behaviors.same();
                }),
            "request");
    actors.add(replyTo);
    return replyTo;
  }

  Object throughBytes(Object message) {
    Serializer serializer = serialization.findSerializerFor(message);
    return serialization
        .deserialize(
            serializer.toBinary(message),
            serializer.identifier(),
            Serializers.manifestFor(serializer, message))
        .get();
  }
}
