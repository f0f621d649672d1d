package org.raftactors.admin.internal.http;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.internal.runtime.explain.Finding.Severity;
import org.raftactors.internal.support.util.KeySpace;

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

  /** Three nodes that run, on each of which p1 has failed at the given entry. */
  public static Explanation failedAt(int... entries) {
    List<NodeId> ids = List.of(N1, N2, N3);
    PartitionId p1 = new PartitionId(1);
    String text = "The replica of p1 on %s has stopped: p1/r%d cannot apply entry %d/2.";
    return new Explanation(
        N1,
        Instant.EPOCH,
        "n1 reaches 3 of 3 nodes.",
        IntStream.range(0, entries.length)
            .mapToObj(
                i ->
                    new Finding(
                        "replica-failed",
                        Severity.CRITICAL,
                        Optional.of(ids.get(i)),
                        List.of(p1),
                        text.formatted(ids.get(i), i + 1, entries[i]),
                        "Deploy a fix.",
                        Map.of()))
            .toList(),
        ids.stream().map(id -> node(id, "running")).toList(),
        List.of(partition(p1, false)),
        List.of());
  }

  /** Four ranges, of which two merge, and a partition with a name. */
  static List<ClusterPartition> layout(String name) {
    Optional<PartitionPlan> merge =
        Optional.of(
            new PartitionPlan(
                7,
                PartitionPlan.Kind.MERGE,
                PartitionPlan.Stage.COPYING,
                new PartitionId(3),
                Optional.of(new PartitionId(2)),
                "merge p3 into p2 (on request)",
                Optional.empty(),
                Optional.empty()));
    return List.of(
        eighths(1, 0, 1, Optional.empty()),
        eighths(4, 1, 2, Optional.empty()),
        eighths(2, 2, 4, merge),
        eighths(3, 4, 8, merge),
        new ClusterPartition(
            new PartitionId(5),
            Optional.empty(),
            Optional.of(name),
            1,
            3,
            List.of(),
            Optional.empty()));
  }

  private static ClusterPartition eighths(
      long id, long from, long until, Optional<PartitionPlan> plan) {
    KeyRange range = new KeyRange(new KeySpace(1), from << 61, (until << 61) - 1);
    return new ClusterPartition(
        new PartitionId(id), Optional.of(range), Optional.empty(), 1, 3, List.of(), plan);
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
