package org.raftactors.examples.recipes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.examples.recipes.Faults.eventually;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.embedding.Stock;

/** Splits a hot range and merges it again when it is quiet, each with a killed leader. */
@Tag("release")
@Tag("nodes")
class RangeRecipesTest {
  private static final NodeId CALLER = new NodeId("n1");
  private static final PartitionId P1 = new PartitionId(1);
  private static final List<String> ARTICLES =
      IntStream.range(0, 20).mapToObj(i -> "article-" + i).toList();

  @Test
  void stock_survivesASplitAndAMerge_despiteKilledLeaders() {
    var application = RaftApplication.of(Stock.CODECS, partition -> new Stock());
    try (TestCluster cluster =
        TestCluster.builder(application)
            .settings(Faults.PATIENT_CLIENTS)
            .settings("raft-actors { node.partitions = 1, placement.report-interval = 500ms }")
            .timeout(Faults.LONG)
            .start()) {
      Faults faults = new Faults(cluster, node -> {});
      ClusterPartitions partitions = cluster.node(CALLER).cluster().partitions();
      var session = cluster.client(CALLER, application).renewingSession();
      addOne(cluster, session, 1);

      faults.changeWithKill(P1, CALLER, all -> all.splitAt("article-7"));
      PartitionId child = partitions.ownerOf("article-7").id();
      assertThat(child).isNotEqualTo(P1);
      addOne(cluster, session, 2);

      QuietRanges quiet = new QuietRanges(1, 100, 1 << 20);
      NodeId leader = faults.leaderAwayFrom(child, CALLER);
      CompletionStage<?> first =
          eventually().until(() -> begin(quiet, partitions), Optional::isPresent).get();
      cluster.kill(leader);
      faults.restartKilled();
      cluster.await(first);
      eventually()
          .until(
              () -> {
                cluster.await(quiet.mergeOnePair(partitions));
                return partitions.list().size() == 1;
              });
      addOne(cluster, session, 3);
      assertThat(cluster.await(quiet.mergeOnePair(partitions))).isEmpty();
    }
  }

  /** Returns the end of a merge as soon as its plan is open or done, or empty if none began. */
  private static Optional<CompletionStage<Optional<PartitionChange>>> begin(
      QuietRanges quiet, ClusterPartitions partitions) {
    var end = quiet.mergeOnePair(partitions).toCompletableFuture();
    eventually()
        .pollInterval(Duration.ofMillis(5))
        .until(() -> end.isDone() || isMerging(partitions));
    return isMerging(partitions) || partitions.list().size() == 1
        ? Optional.of(end)
        : Optional.empty();
  }

  private static boolean isMerging(ClusterPartitions partitions) {
    return partitions.list().stream().anyMatch(each -> each.plan().isPresent());
  }

  private static void addOne(TestCluster cluster, RaftSession<Stock.Add, Long> session, long sum) {
    var all = ARTICLES.stream().map(each -> session.propose(each, new Stock.Add(each, 1))).toList();
    all.forEach(added -> assertThat(cluster.await(added).resultOrThrow()).isEqualTo(sum));
  }
}
