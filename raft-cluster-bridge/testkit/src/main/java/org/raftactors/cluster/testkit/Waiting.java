package org.raftactors.cluster.testkit;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeStatus;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.runtime.explain.Explanation;

/** Waits for the nodes of a test cluster, and explains a wait that fails. */
final class Waiting {
  private static final Duration PAUSE = Duration.ofMillis(20);
  private static final Duration ONE_ANSWER = Duration.ofSeconds(5);

  private final Duration timeout;
  private final Collection<TestNode> nodes;

  Waiting(Duration timeout, Collection<TestNode> nodes) {
    this.timeout = timeout;
    this.nodes = nodes;
  }

  <T> T until(String goal, Supplier<Optional<T>> attempt) {
    long start = System.nanoTime();
    Optional<T> found = attempt.get();
    while (found.isEmpty()) {
      if (timeout.minusNanos(System.nanoTime() - start).isNegative()) {
        throw timedOut(goal);
      }
      try {
        TimeUnit.MILLISECONDS.sleep(PAUSE.toMillis());
      } catch (InterruptedException e) {
        throw interrupted(e);
      }
      found = attempt.get();
    }
    return found.get();
  }

  <T> T result(String goal, CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().get(timeout.toMillis(), TimeUnit.MILLISECONDS);
    } catch (TimeoutException e) {
      throw timedOut(goal);
    } catch (ExecutionException e) {
      throw new AssertionError("Waiting for " + goal + " failed: " + e.getCause(), e.getCause());
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  /**
   * Nodes are ready before that. If a fault interrupts the forming, a node may end in order to join
   * again, and a test has no supervisor that restarts it.
   */
  void untilPekkoClusterIsFormed() {
    until(
        "the forming of the Pekko cluster",
        () -> Optional.of(nodes).filter(all -> all.stream().allMatch(Waiting::hasFormed)));
  }

  private static boolean hasFormed(TestNode node) {
    TestNode.Run run = node.run();
    return !run.system().settings().config().getBoolean("raft-actors.node.form-cluster")
        || run.node().nodes().stream().allMatch(NodeStatus::reachable);
  }

  boolean isReady(TestNode node) {
    Optional<String> end = node.ownEnd();
    if (end.isPresent()) {
      throw new AssertionError("Node " + node.id() + " has ended: " + end.get());
    }
    RaftNode running = node.run().node();
    return node.hasJoined() && answer(running.ready()).orElse(false);
  }

  Optional<PartitionStatus> status(TestNode node, Function<RaftNode, PartitionId> partition) {
    if (!node.hasJoined()) {
      return Optional.empty();
    }
    RaftNode running = node.run().node();
    PartitionId wanted = partition.apply(running);
    return answer(running.partitions()).orElse(List.of()).stream()
        .filter(status -> status.partition().equals(wanted))
        .findFirst();
  }

  private AssertionError timedOut(String goal) {
    StringBuilder text =
        new StringBuilder("Waited %d ms in vain for %s.".formatted(timeout.toMillis(), goal));
    for (TestNode node : nodes) {
      text.append("\nNode ").append(node.id()).append(": ").append(describe(node));
    }
    return new AssertionError(text.toString());
  }

  private static String describe(TestNode node) {
    if (!node.isRunning()) {
      return node.ownEnd().orElse("not running");
    }
    RaftNode running = node.run().node();
    String health =
        answer(running.health())
            .map(each -> each.ready() ? "ready" : String.join("; ", each.problems()))
            .orElse("no answer");
    return health + answer(running.cluster().explain()).map(Waiting::describe).orElse("");
  }

  private static String describe(Explanation explanation) {
    return explanation.findings().stream()
        .map(each -> "\n  [%s] %s %s".formatted(each.code(), each.text(), each.remedy()))
        .collect(Collectors.joining("", "\n  Explanation: " + explanation.summary(), ""));
  }

  private static <T> Optional<T> answer(CompletionStage<T> stage) {
    try {
      return Optional.of(stage.toCompletableFuture().get(ONE_ANSWER.toSeconds(), TimeUnit.SECONDS));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      throw interrupted(e);
    }
  }

  private static IllegalStateException interrupted(InterruptedException cause) {
    Thread.currentThread().interrupt();
    return new IllegalStateException("interrupted while waiting for the test cluster", cause);
  }
}
