package org.raftactors.examples.embedding;

import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/** An actor that hands its messages to a test. */
final class Replies<T> {
  private final BlockingQueue<T> received = new LinkedBlockingQueue<>();
  final ActorRef<T> ref;

  Replies(ActorSystem<?> system, String name) {
    ref =
        system.systemActorOf(
            Behaviors.<T>receiveMessage(
                message -> {
                  received.add(message);
                  return Behaviors.same();
                }),
            name,
            Props.empty());
  }

  T next() throws InterruptedException {
    return Objects.requireNonNull(received.poll(1, TimeUnit.MINUTES), "no message came");
  }
}
