package org.raftactors.admin.http;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.Explanation;
import org.raftactors.cluster.Finding;
import org.raftactors.cluster.Finding.Severity;
import org.raftactors.cluster.NodeId;

/** Explanations for a {@link FakeNode}. */
public final class Explanations {

  private static final NodeId N1 = new NodeId("n1");
  private static final NodeId N2 = new NodeId("n2");
  private static final NodeId N3 = new NodeId("n3");

  private Explanations() {}

  /**
   * As n1 sees a cluster in which n3 is away, p1 moves, and the last partition has failed on n2.
   *
   * @param message words of the application, which stand in a finding and in an event
   */
  public static Function<Optional<PartitionId>, CompletionStage<Explanation>> troubled(
      int partitions, String message) {
    PartitionId last = new PartitionId(partitions);
    Finding failed =
        new Finding(
            "replica-failed",
            Severity.CRITICAL,
            Optional.of(N2),
            List.of(last),
            "It has stopped: " + message,
            "Keep its files.",
            Map.of("appliedIndex", 7L));
    return only ->
        only.filter(id -> id.value() > partitions).isPresent()
            ? CompletableFuture.failedStage(
                new IllegalArgumentException("there is no partition " + only.get()))
            : CompletableFuture.completedStage(
                new Explanation(
                    N1,
                    Instant.EPOCH,
                    "n1 reaches 2 of 3 nodes.",
                    List.of(failed),
                    List.of(node(N1, "running"), node(N2, "running"), node(N3, "unreachable")),
                    LongStream.rangeClosed(1, partitions)
                        .mapToObj(PartitionId::new)
                        .filter(id -> only.orElse(id).equals(id))
                        .map(id -> partition(id, id.equals(last)))
                        .toList(),
                    List.of(
                        new Explanation.Event(
                            Instant.EPOCH, N2, Optional.of(last), "failure", message))));
  }

  /** As n3 sees the same cluster. */
  public static Explanation cutOff() {
    Finding expired =
        new Finding(
            "certificate",
            Severity.CRITICAL,
            Optional.of(N3),
            List.of(),
            "It has expired.",
            "Renew it.",
            Map.of());
    return new Explanation(
        N3,
        Instant.EPOCH,
        "n3 reaches 1 of 3 nodes.",
        List.of(expired),
        List.of(node(N1, "unreachable"), node(N2, "unreachable"), node(N3, "running")),
        List.of(),
        List.of());
  }

  private static Explanation.Node node(NodeId id, String condition) {
    return new Explanation.Node(
        id,
        id + ".example:2551",
        ClusterNode.State.UP,
        condition,
        false,
        2,
        1,
        Optional.of(Duration.ofMillis(2)),
        Optional.of(40L << 30));
  }

  private static Explanation.Partition partition(PartitionId id, boolean failed) {
    return new Explanation.Partition(
        id,
        failed ? Optional.empty() : Optional.of(N1),
        4,
        1_234_567,
        id.value() == 1 ? Optional.of("from n3 to n2") : Optional.empty(),
        List.of(
            new Explanation.Replica(
                N1, failed ? "candidate" : "leader", Optional.of(0L), Optional.empty()),
            new Explanation.Replica(
                N2,
                failed ? "failed" : "follower",
                Optional.of(id.value() % 600),
                Optional.empty()),
            new Explanation.Replica(N3, "unknown", Optional.empty(), Optional.empty())));
  }
}
