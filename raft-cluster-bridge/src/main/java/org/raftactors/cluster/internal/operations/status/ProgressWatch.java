package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.operations.status.NodeProgress.Stage;
import org.raftactors.cluster.internal.runtime.state.NodeRefusal;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Follows one node through its stages by polling, one poll at a time, until it is done, this node
 * stops or the result is cancelled. Changes nothing.
 */
public final class ProgressWatch {

  private static final NodeProgress DONE = new NodeProgress(Stage.DONE, 0);

  /** Outlives the actor system, whose end has to be reported, too. */
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final ProcessEnvironment process;
  private final NodeState state;
  private final NodeId node;
  private final Consumer<NodeProgress> listener;
  private final CompletableFuture<Done> result = new CompletableFuture<>();
  private @Nullable NodeProgress last;

  public ProgressWatch(
      ProcessEnvironment process, NodeState state, NodeId node, Consumer<NodeProgress> listener) {
    this.process = process;
    this.state = state;
    this.node = node;
    this.listener = listener;
  }

  /** Follows this node until it is ready. */
  public CompletionStage<Done> joined(Supplier<CompletionStage<Boolean>> ready) {
    return poll(
        () -> {
          // A refusal fails the start only a moment after the node has stopped.
          boolean wasRefused =
              state.stopped().isDone() && state.refusal().map(NodeRefusal::join).isPresent();
          if (state.started().isCompletedExceptionally()
              || (wasRefused && !state.started().isDone())) {
            return state.started().thenApply(never -> DONE);
          }
          requireRunning();
          return ready.get().thenApply(this::joining);
        });
  }

  private NodeProgress joining(boolean ready) {
    MappedNode own = state.map().node(node);
    if (ready) {
      return DONE;
    } else if (!state.isMapped() || own == null) {
      return new NodeProgress(Stage.CONTACTING, 0);
    }
    return own.standing() == NodeStanding.JOINING
        ? new NodeProgress(Stage.ADMITTED, 0)
        : new NodeProgress(Stage.RECEIVING, held(partition -> partition.move().isPresent()));
  }

  /** Follows a node until it is gone. */
  public CompletionStage<Done> left() {
    return poll(() -> CompletableFuture.completedStage(leaving()));
  }

  private NodeProgress leaving() {
    NodeStanding standing = known().standing();
    if (standing == NodeStanding.GONE) {
      return DONE;
    } else if (standing != NodeStanding.LEAVING) {
      throw new IllegalStateException("node " + node + " is not leaving");
    }
    requireRunning();
    return new NodeProgress(Stage.LEAVING, held(partition -> true));
  }

  /** Follows a node until other nodes lead all of its partitions. */
  public CompletionStage<Done> drained(ClusterReports reports) {
    return poll(
        () -> {
          if (known().mayLead()) {
            throw new IllegalStateException("node " + node + " is not being drained");
          }
          return reports.readiness(Set.of()).thenApply(this::draining);
        });
  }

  private NodeProgress draining(ClusterReadiness found) {
    // With all majorities there, a partition without a leader is one that has not been needed yet.
    Predicate<MappedPartition> waits =
        partition ->
            Optional.ofNullable(found.leaders().get(partition.id()))
                .map(node::equals)
                .orElse(!found.ready());
    int left = held(waits) + (waits.test(state.map().system()) ? 1 : 0);
    return left == 0 ? DONE : new NodeProgress(Stage.DRAINING, left);
  }

  private int held(Predicate<MappedPartition> counts) {
    return (int)
        state.map().partitions().all().stream()
            .filter(partition -> partition.replicaOn(node) != null && counts.test(partition))
            .count();
  }

  private MappedNode known() {
    MappedNode known = state.map().node(node);
    if (known == null) {
      throw new IllegalArgumentException("there is no node " + node);
    }
    return known;
  }

  private void requireRunning() {
    if (state.stopped().isDone()) {
      throw new IllegalStateException(
          "the node that was asked has stopped: "
              + state.refusal().map(NodeRefusal::text).orElse("ask another one"));
    }
  }

  private CompletionStage<Done> poll(Supplier<CompletionStage<NodeProgress>> look) {
    var unused =
        CompletableFuture.completedStage(look)
            .thenCompose(Supplier::get)
            .thenAccept(this::report)
            .whenComplete(
                (reported, failure) -> {
                  if (failure != null) {
                    result.completeExceptionally(failure);
                  } else if (!result.isDone()) {
                    process.delayed(PAUSE).execute(() -> poll(look));
                  }
                });
    return result;
  }

  private void report(NodeProgress progress) {
    if (!progress.equals(last) && !result.isDone()) {
      last = progress;
      listener.accept(progress);
    }
    if (progress.stage() == Stage.DONE) {
      result.complete(Done.getInstance());
    }
  }
}
