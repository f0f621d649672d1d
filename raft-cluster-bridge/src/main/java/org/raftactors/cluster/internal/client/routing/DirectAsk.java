package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.japi.function.Function;
import org.raftactors.cluster.internal.support.pekko.Internals;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.jdk.javaapi.FutureConverters;

/**
 * Asks an actor and hears the answer on the thread that brings it. The {@code CompletionStage} of
 * {@link AskPattern} would run whatever depends on it on the default executor of {@code
 * CompletableFuture}: a new thread for each answer on a machine with one or two processors.
 */
public final class DirectAsk {

  private DirectAsk() {}

  /** The same as a stage. All that depends on it directly must be quick. */
  public static <M, A> CompletionStage<A> stage(
      ActorRef<M> actor,
      Function<ActorRef<A>, M> message,
      Duration timeout,
      ActorSystem<?> system) {
    CompletableFuture<A> stage = new CompletableFuture<>();
    Future<A> answer =
        FutureConverters.asScala(
            AskPattern.ask(
                Internals.uniquely(actor, actor::tell, ProcessEnvironment.of(system).random()),
                message,
                timeout,
                system.scheduler()));
    answer.onComplete(
        outcome ->
            outcome.isSuccess()
                ? stage.complete(outcome.get())
                : stage.completeExceptionally(outcome.failed().get()),
        ExecutionContext.parasitic$.MODULE$);
    return stage;
  }

  /**
   * Asks as {@link #stage} does, but completes on the executor of the process. Use it if what
   * depends on the answer may take time, or may be code of the application.
   */
  public static <M, A> CompletionStage<A> detached(
      ActorRef<M> actor,
      Function<ActorRef<A>, M> message,
      Duration timeout,
      ActorSystem<?> system) {
    return Stages.plain(
        DirectAsk.<M, A>stage(actor, message, timeout, system),
        ProcessEnvironment.of(system).executor());
  }

  /**
   * Asks.
   *
   * @param way sends the message to the actor
   * @param answered gets the answer; must be quick
   * @param lost called if there is none within the time
   */
  public static <M, A> void ask(
      ActorRef<M> actor,
      Consumer<M> way,
      Function<ActorRef<A>, M> message,
      Duration timeout,
      ClientEnvironment environment,
      Consumer<A> answered,
      Runnable lost) {
    Future<A> answer =
        FutureConverters.asScala(
            AskPattern.ask(
                Internals.uniquely(actor, way, environment.random()),
                message,
                timeout,
                environment.scheduler()));
    answer.onComplete(
        outcome -> {
          if (outcome.isSuccess()) {
            answered.accept(outcome.get());
          } else {
            lost.run();
          }
          return null;
        },
        ExecutionContext.parasitic$.MODULE$);
  }
}
