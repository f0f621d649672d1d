package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.core.Role;
import org.raftactors.fixtures.Await;
import org.raftactors.monitoring.Monitor;
import org.raftactors.monitoring.NodeEvent;
import org.raftactors.monitoring.ReplicaSample;

@Tag("long")
class BalancedLeadersTest {
  private static final NodeId DRAINED = new NodeId("c");

  private static final String MOVED_BY_COUNT =
      "leader balancing: moved p.+ from . to c, since . led . partitions and c led .";

  /**
   * A stalled machine causes elections, late transfers and slow disks. Each of these may move
   * leaders for another reason than their number, and may leave outcomes unknown.
   */
  private static final String SIGNS_OF_A_STALL =
      "pre-candidate|majority|its disk|did not take over|gives its leaderships";

  private static final String SETTINGS =
      """
      raft-actors.node.partitions = 6
      raft-actors.node.client.give-up-grace = 1m
      raft-actors.leader-balancing { enabled = on, stability = 200ms, cool-down = 1s }
      """;

  @Test
  void leaders_avoidADrainedNodeAndReturnToItUnderLoad(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "a", "b", "c")) {
      Stream.of("a", "b", "c").forEach(id -> cluster.up(id, SETTINGS));
      cluster.awaitReady();
      cluster.awaitIntroduced();
      RaftCluster operator = cluster.get("a").node().cluster();
      await()
          .atMost(LONG)
          .until(() -> done(operator.drain(DRAINED)) instanceof ClusterChange.Accepted);
      await().atMost(LONG).until(() -> counts(cluster), List.of(3L, 3L, 0L)::equals);

      long since = System.currentTimeMillis();
      List<ProposalResult<String>> outcomes = new ArrayList<>();
      await()
          .atMost(LONG)
          .until(() -> done(operator.undrain(DRAINED)) instanceof ClusterChange.Accepted);
      await()
          .atMost(LONG)
          .pollInterval(Duration.ofMillis(1))
          .until(
              () -> {
                outcomes.addAll(write(cluster.get("a").client()));
                return counts(cluster).equals(List.of(2L, 2L, 2L));
              });

      Predicate<String> reason = Pattern.compile(MOVED_BY_COUNT).asMatchPredicate();
      Predicate<String> stall = Pattern.compile(SIGNS_OF_A_STALL).asPredicate();
      await()
          .atMost(LONG)
          .untilAsserted(() -> assertThat(events(cluster, since)).anyMatch(reason.or(stall)));
      if (events(cluster, since).noneMatch(stall)) {
        assertThat(outcomes).allMatch(ProposalResult.Committed.class::isInstance);
      }
    }
  }

  @Test
  void newPartitions_areLedInTurn_withoutAnElectionTimeout(@TempDir Path directory) {
    String settings =
        """
        raft-actors.node.partitions = 6
        raft-actors.partition { election-timeout-min = 10m, election-timeout-max = 20m }
        raft-actors.partition { write-stall-timeout = 20m, lease-reads = on }
        raft-actors.partition.apply-stall-timeout = 20m
        raft-actors.leader-balancing.enabled = off
        """;
    try (RealCluster cluster = new RealCluster(directory, "a", "b", "c")) {
      Stream.of("a", "b", "c").forEach(id -> cluster.up(id, settings));

      await()
          .atMost(LONG)
          .untilAsserted(
              () -> assertThat(counts(cluster)).as(() -> describe(cluster)).containsOnly(2L));
    }
  }

  private static String describe(RealCluster cluster) {
    return cluster.all().stream()
        .map(each -> Monitor.get(each.system()))
        .flatMap(
            monitor ->
                Stream.concat(
                    monitor.replicas().stream().map(ReplicaSample::status),
                    monitor.events().stream()))
        .map(String::valueOf)
        .collect(Collectors.joining("\n"));
  }

  private static List<ProposalResult<String>> write(RaftClient<String, String, String> client) {
    List<CompletionStage<ProposalResult<String>>> sent =
        IntStream.range(0, 32).mapToObj(i -> client.propose("k" + i, "k" + i + "=v")).toList();
    return sent.stream().map(Await::done).toList();
  }

  private static List<Long> counts(RealCluster cluster) {
    return cluster.all().stream()
        .map(
            each ->
                Monitor.get(each.system()).replicas().stream()
                    .map(ReplicaSample::status)
                    .filter(
                        status ->
                            status.role() == Role.LEADER
                                && !status.partition().equals(ClusterMap.SYSTEM))
                    .count())
        .toList();
  }

  private static Stream<String> events(RealCluster cluster, long sinceMillis) {
    return cluster.all().stream()
        .flatMap(each -> Monitor.get(each.system()).events().stream())
        .filter(event -> event.timeMillis() >= sinceMillis)
        .map(NodeEvent::text);
  }
}
