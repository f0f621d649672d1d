package org.raftactors.journal.plugin;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.ActorRef;
import scala.concurrent.ExecutionContext;
import scala.concurrent.Future;
import scala.concurrent.Promise;

/**
 * Answers the batches of each actor in the order of their arrival. A classic actor passes each
 * answer to its oldest waiting handler, and it can have two batches in flight after a restart. An
 * answer that overtook another would therefore acknowledge an event that is not stored yet.
 */
final class AnswerOrder {

  private static final ExecutionContext AT_ONCE = ExecutionContext.fromExecutor(Runnable::run);

  private final Map<ActorRef, CompletableFuture<?>> newest = new ConcurrentHashMap<>();

  /** Passes an outcome on, after the outcomes of the actor's earlier batches. */
  <T> Future<T> inOrder(ActorRef actor, Future<T> outcome) {
    Promise<T> answer = Promise.apply();
    CompletableFuture<Boolean> answered = new CompletableFuture<>();
    Runnable passOn =
        () ->
            outcome.onComplete(
                result -> {
                  answer.complete(result);
                  return answered.complete(newest.remove(actor, answered));
                },
                AT_ONCE);
    CompletableFuture<?> earlier = newest.put(actor, answered);
    if (earlier == null) {
      passOn.run();
    } else {
      var unused = earlier.thenRun(passOn);
    }
    return answer.future();
  }
}
