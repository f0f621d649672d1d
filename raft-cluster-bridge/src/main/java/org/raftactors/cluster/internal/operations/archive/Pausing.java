package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Pauses the nodes for one round trip, and collects their log ends. The moment between the last
 * answer to a pause and the first request to resume is the <i>instant</i> of the round.
 *
 * @param isHurried true while nodes stop, so that a last point does not wait for those that are
 *     gone
 */
record Pausing(ActorSystem<?> system, Duration maxPause, boolean isHurried) {

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** The answers of a round, with its instant by the wall clock and by the monotonic clock. */
  record Result(long millis, long nanos, Cut cut) {}

  /** Never fails: a node that does not answer is left out. */
  CompletionStage<Result> run(List<ActorRef<ArchiveMessage.Request>> nodes) {
    ProcessEnvironment process = ProcessEnvironment.of(system);
    List<CompletableFuture<Long>> pauses = nodes.stream().map(this::pause).toList();
    return process
        .completeOnTimeout(all(pauses).thenApply(done -> true), false, maxPause.dividedBy(2))
        .thenCompose(
            complete -> {
              // All numbers are taken before any node resumes. A later answer must not count.
              List<Long> numbers =
                  pauses.stream().map(each -> each.getNow(WriteGate.NO_PAUSE)).toList();
              long millis = process.currentTimeMillis();
              long nanos = process.nanoTime();
              List<CompletableFuture<WriteGate.Opened>> answers = new ArrayList<>();
              for (int i = 0; i < nodes.size(); i++) {
                answers.add(resume(nodes.get(i), numbers.get(i)));
              }
              return all(answers)
                  .thenApplyAsync(
                      done ->
                          new Result(
                              millis,
                              nanos,
                              new Cut(answers.stream().map(CompletableFuture::join).toList())),
                      process.executor());
            });
  }

  private CompletableFuture<Long> pause(ActorRef<ArchiveMessage.Request> node) {
    return DirectAsk.<ArchiveMessage.Request, ArchiveMessage.Paused>stage(
            node,
            replyTo -> new ArchiveMessage.Pause(maxPause.toMillis(), replyTo),
            PATIENCE,
            system)
        .handle((paused, failure) -> paused == null ? WriteGate.NO_PAUSE : paused.number())
        .toCompletableFuture();
  }

  private CompletableFuture<WriteGate.Opened> resume(
      ActorRef<ArchiveMessage.Request> node, long number) {
    return DirectAsk.<ArchiveMessage.Request, ArchiveMessage.Ends>stage(
            node,
            replyTo -> new ArchiveMessage.Resume(number, replyTo),
            isHurried && number == WriteGate.NO_PAUSE ? maxPause : PATIENCE,
            system)
        .thenApply(ends -> new WriteGate.Opened(ends.unbroken(), ends.decode()))
        .exceptionally(silent -> new WriteGate.Opened(false, List.of()))
        .toCompletableFuture();
  }

  private static CompletableFuture<?> all(List<? extends CompletableFuture<?>> futures) {
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new));
  }
}
