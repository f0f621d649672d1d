package org.raftactors.cluster.internal.operations.archive;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.IntFunction;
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
 * @param backup empty for a restore point
 */
record Pausing(
    ActorSystem<?> system, Duration maxPause, boolean isHurried, Optional<Backup> backup) {

  /**
   * A backup needs its targets before any node resumes.
   *
   * @param patience the longest time until the nodes resume without those that have not answered
   * @param indexes gives those for the node at a place of the list, from the log ends that the
   *     nodes have named as they paused
   */
  record Backup(long id, Duration patience, BiFunction<Cut, Integer, List<Long>> indexes) {}

  private static final ArchiveMessage.Paused SILENT =
      new ArchiveMessage.Paused(WriteGate.NO_PAUSE, Optional.empty());

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** The answers of a round, with its instant by the wall clock and by the monotonic clock. */
  record Result(long millis, long nanos, Cut cut) {}

  /** Never fails: a node that does not answer is left out. */
  CompletionStage<Result> run(List<ActorRef<ArchiveMessage.Request>> nodes) {
    ProcessEnvironment process = ProcessEnvironment.of(system);
    List<CompletableFuture<ArchiveMessage.Paused>> pauses =
        nodes.stream().map(this::pause).toList();
    return process
        .completeOnTimeout(
            all(pauses).thenApply(done -> true),
            false,
            backup.map(Backup::patience).orElse(maxPause.dividedBy(2)))
        .thenCompose(
            complete -> {
              // All numbers are taken before any node resumes. A later answer must not count.
              List<ArchiveMessage.Paused> paused =
                  pauses.stream().map(each -> each.getNow(SILENT)).toList();
              IntFunction<Optional<ArchiveMessage.Targets>> targets = targets(paused);
              long millis = process.currentTimeMillis();
              long nanos = process.nanoTime();
              List<CompletableFuture<WriteGate.Opened>> answers = new ArrayList<>();
              for (int i = 0; i < nodes.size(); i++) {
                answers.add(resume(nodes.get(i), paused.get(i).number(), targets.apply(i)));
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

  private IntFunction<Optional<ArchiveMessage.Targets>> targets(
      List<ArchiveMessage.Paused> paused) {
    Cut early =
        new Cut(
            paused.stream()
                .flatMap(each -> each.ends().stream())
                .map(ends -> new WriteGate.Opened(ends.unbroken(), ends.decode()))
                .toList());
    return place ->
        backup.map(it -> new ArchiveMessage.Targets(it.id, it.indexes.apply(early, place)));
  }

  private CompletableFuture<ArchiveMessage.Paused> pause(ActorRef<ArchiveMessage.Request> node) {
    return DirectAsk.<ArchiveMessage.Request, ArchiveMessage.Paused>stage(
            node,
            replyTo -> new ArchiveMessage.Pause(maxPause.toMillis(), backup.isPresent(), replyTo),
            PATIENCE,
            system)
        .exceptionally(failure -> SILENT)
        .toCompletableFuture();
  }

  private CompletableFuture<WriteGate.Opened> resume(
      ActorRef<ArchiveMessage.Request> node,
      long number,
      Optional<ArchiveMessage.Targets> targets) {
    return DirectAsk.<ArchiveMessage.Request, ArchiveMessage.Ends>stage(
            node,
            replyTo -> new ArchiveMessage.Resume(number, targets, replyTo),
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
