package org.raftactors.cluster.internal.support.pekko;

import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.ActorCell;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRefProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.FunctionRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.RecipientRef;
import org.apache.pekko.actor.typed.internal.InternalRecipientRef;
import org.apache.pekko.actor.typed.internal.adapter.ActorRefAdapter;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.Mailbox;
import org.apache.pekko.dispatch.TaskInvocation;
import org.apache.pekko.dispatch.ThreadPoolConfig;
import org.jspecify.annotations.Nullable;
import scala.runtime.BoxedUnit;

/** Small things that Pekko can do, but does not offer in its API. */
public final class Internals {

  private Internals() {}

  /** Tells whether the actor system has begun to shut down or terminate, in whatever way. */
  public static boolean isTerminating(ActorSystem<?> system) {
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    return classic.isTerminating() || classic.guardian().isTerminated();
  }

  /** Tells whether a task of a dispatcher runs an actor. */
  public static boolean isMailbox(Runnable task) {
    return task instanceof Mailbox;
  }

  /** Returns the path of the actor that a task of a dispatcher runs, or null for another task. */
  public static @Nullable ActorPath actorOf(Runnable task) {
    ActorCell actor = task instanceof Mailbox mailbox ? mailbox.actor() : null;
    return actor == null ? null : actor.self().path();
  }

  /**
   * Returns what the runs of a task have in common: an actor's mailbox, or else the class of the
   * task. Pekko wraps such a task anew each time, in an object that calls its {@code hashCode}.
   */
  public static Object kindOf(Runnable task) {
    return task instanceof TaskInvocation wrapper ? wrapper.runnable().getClass() : task;
  }

  /** Scales a pool with the number of processors, as Pekko's own executors do. */
  public static int poolSize(int least, double factor, int most) {
    return ThreadPoolConfig.scaledPoolSize(least, factor, most);
  }

  /**
   * Makes a reference that passes each message to a function on the sender's thread. It is not
   * registered anywhere.
   *
   * @param receiver returns false for a message that becomes a dead letter
   */
  public static <T> ActorRef<T> functionRef(
      ActorSystem<?> system, String prefix, Predicate<Object> receiver) {
    ExtendedActorSystem classic = (ExtendedActorSystem) system.classicSystem();
    ActorRefProvider provider = classic.provider();
    return Adapter.toTyped(
        new FunctionRef(
            provider.tempPath(prefix),
            provider,
            classic,
            (sender, message) -> {
              if (!receiver.test(message)) {
                classic.deadLetters().tell(message, sender);
              }
              return BoxedUnit.UNIT;
            }));
  }

  /**
   * Cancels a future when an actor of this actor system stops, or at once if it has stopped. An
   * actor of another process is not watched, because Pekko quarantines a watched process that it
   * takes for dead.
   */
  public static void cancelWith(
      ActorSystem<?> system, ActorRef<?> actor, CompletableFuture<?> work) {
    if (actor instanceof ActorRefAdapter<?> typed && typed.classicRef().isLocal()) {
      // A watcher gets no message other than the notice of the end.
      Predicate<Object> ended = notice -> work.cancel(false) || work.isDone();
      var watcher = (FunctionRef) Adapter.toClassic(functionRef(system, "raft-wait", ended));
      watcher.watch(typed.classicRef());
      var unused = work.whenComplete((result, failure) -> watcher.unwatch(typed.classicRef()));
    }
  }

  /**
   * Gives an ask a reply address that no other ask has. Pekko numbers these addresses from zero in
   * each actor system, so a late answer to a node that has restarted could otherwise be taken for
   * the answer to another read.
   *
   * @param way sends the question to the actor
   */
  public static <M> RecipientRef<M> uniquely(
      ActorRef<M> actor, Consumer<M> way, RandomGenerator random) {
    return new Uniquely<>(actor, way, random);
  }

  private record Uniquely<M>(ActorRef<M> actor, Consumer<M> way, RandomGenerator random)
      implements InternalRecipientRef<M> {
    @Override
    public void tell(M message) {
      way.accept(message);
    }

    @Override
    public ActorRefProvider provider() {
      return ((InternalRecipientRef<?>) actor).provider();
    }

    @Override
    public boolean isTerminated() {
      return ((InternalRecipientRef<?>) actor).isTerminated();
    }

    @Override
    public String refPrefix() {
      return Long.toHexString(random.nextLong());
    }

    @Override
    public String toString() {
      return actor.toString();
    }
  }
}
