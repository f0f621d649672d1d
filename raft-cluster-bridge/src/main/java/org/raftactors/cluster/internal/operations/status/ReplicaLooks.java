package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.pattern.Patterns;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.runtime.explain.ReplicaFacts;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.pekko.OwnActors;

/** Asks replicas how they are, and asks again those that have a backlog. Keeps nothing. */
record ReplicaLooks(
    ActorSystem<?> system, Map<PartitionId, ActorRef<RaftPartition.Command>> replicas) {

  private static final Duration PATIENCE = Duration.ofMillis(1_500);

  /** Questions under way at once: those to another node share a bounded queue with its votes. */
  private static final StepBound AT_ONCE = new StepBound("replicas in a step of a look", 500, 4);

  /** The facts of those that answer. */
  CompletionStage<List<ReplicaFacts>> look() {
    return describe(List.copyOf(replicas.keySet())).thenCompose(this::again);
  }

  private CompletionStage<List<ReplicaFacts>> again(List<PartitionStatus> first) {
    Map<PartitionId, ReplicaFacts> facts = new TreeMap<>();
    first.forEach(status -> facts.put(status.partition(), ReplicaFacts.of(status)));
    List<PartitionId> busy =
        facts.values().stream()
            .filter(ReplicaFacts::hasBacklog)
            .map(each -> each.status().partition())
            .toList();
    CompletionStage<List<PartitionStatus>> second =
        busy.isEmpty()
            ? CompletableFuture.completedStage(List.of())
            : Patterns.after(
                ReplicaFacts.WINDOW,
                system.classicSystem().scheduler(),
                OwnActors.executor(system),
                () -> describe(busy));
    return second.thenApply(
        statuses -> {
          statuses.forEach(
              status ->
                  facts.computeIfPresent(
                      status.partition(), (id, earlier) -> earlier.then(status)));
          return List.copyOf(facts.values());
        });
  }

  private CompletionStage<List<PartitionStatus>> describe(List<PartitionId> ids) {
    if (ids.isEmpty()) {
      return CompletableFuture.completedStage(List.of());
    }
    List<CompletableFuture<Optional<PartitionStatus>>> asked =
        ids.stream().limit(AT_ONCE.get()).map(this::describe).toList();
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenComposeAsync(
            done -> describe(ids.subList(asked.size(), ids.size())), OwnActors.executor(system))
        .thenApply(
            rest ->
                Stream.concat(asked.stream().flatMap(each -> each.join().stream()), rest.stream())
                    .toList());
  }

  private CompletableFuture<Optional<PartitionStatus>> describe(PartitionId id) {
    return StatusQuestion.tryAsk(Objects.requireNonNull(replicas.get(id)), PATIENCE, system);
  }
}
