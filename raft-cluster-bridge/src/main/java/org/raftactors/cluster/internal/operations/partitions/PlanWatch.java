package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Tells how far plans are. The map keeps no move that has ended, so this node remembers the last
 * ones that it has seen; a restart forgets them. For any thread.
 */
public final class PlanWatch {

  private static final int KEPT_MOVES = 256;
  private static final long FIRST_PAUSE_MILLIS = 10;
  private static final long LONGEST_PAUSE_MILLIS = 250;

  private final ProcessEnvironment process;
  private final NodeState state;
  private final ReplicaQuestions replicas;

  /** Moves by plan id: the open ones with their partitions, and the last that have ended. */
  private final Map<Long, MappedPartition> moving = new HashMap<>();

  private final Map<Long, PartitionPlan> moved = new LinkedHashMap<>();
  private ClusterMap newest;

  /** Watches the maps that {@link #note} gets. */
  public PlanWatch(NodeState state, ReplicaQuestions replicas) {
    this.process = ProcessEnvironment.of(replicas.system());
    this.state = state;
    this.replicas = replicas;
    this.newest = state.map();
  }

  /** Takes in a map of the cluster, of any age. */
  public synchronized void note(ClusterMap map) {
    newest = map.version() > newest.version() ? map : newest;
    map.partitions()
        .moving()
        .forEach(each -> moving.putIfAbsent(each.move().orElseThrow().id(), each));
    for (Iterator<MappedPartition> open = moving.values().iterator(); open.hasNext(); ) {
      MappedPartition then = open.next();
      MappedPartition now = newest.partition(then.id());
      if (now == null || !now.move().equals(then.move())) {
        open.remove();
        PlanViews.endOfMove(then, newest).ifPresent(end -> moved.putIfAbsent(end.id(), end));
      }
    }
    while (moved.size() > KEPT_MOVES) {
      moved.remove(moved.keySet().iterator().next());
    }
  }

  /** The state of a plan; empty if this node has not heard of it yet. */
  private synchronized Optional<PartitionChange> stateOf(long id) {
    note(state.map());
    return id > newest.lastPlan()
        ? Optional.empty()
        : PlanViews.find(newest, id)
            .or(() -> Optional.ofNullable(moved.get(id)))
            .map(PlanViews::outcome)
            .or(
                () ->
                    Optional.of(
                        new PartitionChange.Unknown(
                            "plan %d has ended, and this node does not know how: list the partitions"
                                .formatted(id))));
  }

  /** The same, with the progress of the new replica of a move. */
  public CompletionStage<Optional<PartitionChange>> look(long id) {
    Optional<PartitionChange> found = stateOf(id);
    if (found.orElse(null) instanceof PartitionChange.Begun begun
        && begun.plan().kind() == PartitionPlan.Kind.MOVE) {
      MappedPartition partition = state.map().partition(begun.plan().partition());
      if (partition != null) {
        // A replica that has not been spawned yet never answers.
        return process
            .completeOnTimeout(
                replicas
                    .ask(partition.id(), new ReplicaId(partition.lastReplica()))
                    .toCompletableFuture(),
                Optional.empty(),
                Duration.ofMillis(LONGEST_PAUSE_MILLIS))
            .thenApplyAsync(
                status ->
                    Optional.of(new PartitionChange.Begun(withTransfer(begun.plan(), status))),
                process.executor());
      }
    }
    return CompletableFuture.completedStage(found);
  }

  private static PartitionPlan withTransfer(
      PartitionPlan plan, Optional<PartitionStatus> receiver) {
    return new PartitionPlan(
        plan.id(),
        plan.kind(),
        plan.stage(),
        plan.partition(),
        plan.target(),
        plan.text(),
        plan.failure(),
        receiver
            .map(PartitionStatus::snapshots)
            .filter(each -> each.receivingBytes() > 0)
            .map(each -> new PartitionPlan.Transfer(each.receivedBytes(), each.receivingBytes())));
  }

  /** Polls until a plan has ended, this node stops, or the result is cancelled. */
  public CompletionStage<PartitionChange> follow(
      PartitionPlan plan, Consumer<PartitionPlan> listener) {
    Poll poll = new Poll(plan.id(), listener);
    poll.await(CompletableFuture.completedStage(Optional.of(new PartitionChange.Begun(plan))));
    return poll.result;
  }

  /** One caller's wait, with one look at a time. Its timer outlives the actor system. */
  private final class Poll {
    private final long id;
    private final Consumer<PartitionPlan> listener;
    private final CompletableFuture<PartitionChange> result = new CompletableFuture<>();
    private @Nullable PartitionPlan told;
    private long pauseMillis = FIRST_PAUSE_MILLIS;

    Poll(long id, Consumer<PartitionPlan> listener) {
      this.id = id;
      this.listener = listener;
    }

    void await(CompletionStage<Optional<PartitionChange>> look) {
      var unused =
          look.thenAccept(found -> found.ifPresent(this::report))
              .whenComplete(
                  (reported, failure) -> {
                    if (state.stopped().isDone()) {
                      result.complete(
                          new PartitionChange.Unknown(
                              "this node has stopped, and plan %d goes on without it: ask another node"
                                  .formatted(id)));
                    } else if (failure != null) {
                      result.completeExceptionally(failure);
                    } else if (!result.isDone()) {
                      Executor later = process.delayed(Duration.ofMillis(pauseMillis));
                      pauseMillis = Math.min(pauseMillis * 3 / 2, LONGEST_PAUSE_MILLIS);
                      await(
                          CompletableFuture.completedStage(id)
                              .thenComposeAsync(PlanWatch.this::look, later));
                    }
                  });
    }

    private void report(PartitionChange found) {
      if (!(found instanceof PartitionChange.Begun begun)) {
        result.complete(found);
      } else if (!begun.plan().equals(told) && !result.isDone()) {
        told = begun.plan();
        listener.accept(begun.plan());
      }
    }
  }
}
