package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.util.FullDisk;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Attempts to get the snapshot of one partition, again and again, until there is one or patience
 * ends: from the best node first, then from all that have a replica. A node that has no room for
 * the snapshot is soon left alone. Each attempt follows the one before, so only one thread at a
 * time is here.
 */
final class SnapshotSearch {

  private static final Duration PAUSE = Duration.ofMillis(200);

  /** Part of the patience during which only the best node is asked: it may wait for a leader. */
  private static final int BEST_ALONE = 10;

  /** Time for which a snapshot is asked for again that is refused; writing one may take longer. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** Copies that may break off in the middle before the search ends. */
  private static final int MOST_BROKEN_OFF = 5;

  /** Attempts at a node without room. The deletion of an older snapshot may still free some. */
  private static final int MOST_WITHOUT_ROOM = 3;

  private final ProcessEnvironment process;
  private final PartitionId partition;
  private final Duration within;

  private final Duration patience;
  private final Supplier<List<NodeId>> holders;
  private final Function<NodeId, CompletionStage<SnapshotStore.Content>> attempt;
  private final BooleanSupplier cancelled;
  private final Executor executor;
  private final Map<NodeId, String> problems = new TreeMap<>();
  private final Map<NodeId, Integer> withoutRoom = new TreeMap<>();

  /** Nodes still to be asked before the next pause. */
  private final Deque<NodeId> round = new ArrayDeque<>();

  private long since;
  private int brokenOff;
  private boolean asksAll;

  /**
   * Does not begin yet.
   *
   * @param within longest time for writing the snapshot
   * @param holders nodes that have a replica now, the best first
   * @param attempt asks one of them
   * @param cancelled true once nobody needs it any more
   * @param executor goes on after a pause
   */
  SnapshotSearch(
      ProcessEnvironment process,
      PartitionId partition,
      Duration within,
      Supplier<List<NodeId>> holders,
      Function<NodeId, CompletionStage<SnapshotStore.Content>> attempt,
      BooleanSupplier cancelled,
      Executor executor) {
    this.process = process;
    this.since = process.nanoTime();
    this.partition = partition;
    this.patience = within.compareTo(PATIENCE) < 0 ? within : PATIENCE;
    this.within = within;

    this.holders = holders;
    this.attempt = attempt;
    this.cancelled = cancelled;
    this.executor = executor;
  }

  /** Makes the next attempt, and those after it. */
  CompletionStage<SnapshotStore.Content> next() {
    if (round.isEmpty()) {
      List<NodeId> all = holders.get();
      List<NodeId> present =
          all.stream()
              .filter(node -> withoutRoom.getOrDefault(node, 0) < MOST_WITHOUT_ROOM)
              .filter(node -> !BackupFailure.STUCK.isIn(problems.get(node)))
              .toList();
      if (present.isEmpty() && !all.isEmpty()) {
        return CompletableFuture.failedStage(new IOException(problem()));
      }
      round.addAll(asksAll ? present : present.subList(0, Math.min(1, present.size())));
    }
    NodeId node = round.poll();
    if (node == null) {
      return goOn(null);
    }
    return attempt
        .apply(node)
        .handle(
            (content, failure) ->
                content != null
                    ? CompletableFuture.completedStage(content)
                    : afterFailure(node, Stages.cause(failure)))
        .thenCompose(stage -> stage);
  }

  private CompletionStage<SnapshotStore.Content> afterFailure(
      NodeId node, @Nullable Throwable cause) {
    if (cause instanceof UnsupportedOperationException) {
      return CompletableFuture.failedStage(cause);
    }
    String reason = Restoration.reason(cause);
    problems.put(node, reason);
    boolean isLate = !asksAll && isOver(since, patience) && !isOver(since, within);
    if (isLate || BackupFailure.STUCK.isIn(reason)) {
      since = process.nanoTime(); // This node may have used up the time of the other nodes.
      asksAll = true;
    }
    if (FullDisk.isNamedIn(reason)) {
      withoutRoom.merge(node, 1, Integer::sum);
      asksAll = true;
    }
    boolean copied = cause instanceof Borrowing.BrokenOff;
    asksAll |= copied || process.nanoTime() - since >= patience.toNanos() / BEST_ALONE;
    if (copied && ++brokenOff < MOST_BROKEN_OFF) {
      since = process.nanoTime(); // the copy took its time
    }
    return goOn(cause);
  }

  private CompletionStage<SnapshotStore.Content> goOn(@Nullable Throwable cause) {
    if (!round.isEmpty() && !cancelled.getAsBoolean()) {
      return next();
    }

    if (cancelled.getAsBoolean() || isOver(since, patience)) {
      return CompletableFuture.failedStage(new IOException(problem(), cause));
    }
    return CompletableFuture.completedFuture(partition)
        .thenComposeAsync(again -> next(), process.delayed(PAUSE, executor));
  }

  private boolean isOver(long start, Duration allowed) {
    return Duration.ofNanos(process.nanoTime() - start).compareTo(allowed) >= 0;
  }

  private String problem() {
    return problems.isEmpty()
        ? "no node with a replica can be reached"
        : problems.entrySet().stream()
            .map(each -> "no snapshot on node " + each.getKey() + ": " + each.getValue())
            .collect(Collectors.joining("; "));
  }
}
