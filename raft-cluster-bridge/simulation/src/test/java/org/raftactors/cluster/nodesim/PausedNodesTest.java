package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.machine.RemoteProcess;

/** The monotonic clock of a paused process goes on, and its sockets keep what arrives. */
@Tag("long")
class PausedNodesTest {

  private static final String LIFE = "raft-actors.node.client.exactly-once.id-time-to-live";

  /** Each partition has its own race between its timer and its requests. */
  private static final Map<String, Object> SETTINGS =
      Map.of(LIFE, "1m", "raft-actors.node.partitions", 8);

  private static final List<String> KEYS = IntStream.range(0, 16).mapToObj(i -> "k" + i).toList();

  /** The shorter pauses end when the timers of the partitions are just due. */
  @ParameterizedTest
  @CsvSource({"1, 200000", "3, 200000", "1, 60500", "3, 60500"})
  void timelyRetry_isNotAppliedAgain_afterAPauseOfAllNodes(int nodes, int millis) {
    try (var cluster = new CountingCluster(nodes, SETTINGS)) {
      RemoteProcess client = cluster.remote(Map.of(LIFE, "1m"));
      cluster.pass(3);
      KEYS.forEach(key -> cluster.await(write(client, key), 30).resultOrThrow());

      cluster.site.machines().forEach(each -> each.process().process().pause());
      var retries = KEYS.stream().map(key -> write(client, key)).toList();
      cluster.world.runFor(Duration.ofMillis(millis));
      cluster.site.machines().forEach(each -> each.process().process().resume());
      cluster.pass(20);

      assertThat(retries).allMatch(CompletableFuture::isDone);
      assertThat(KEYS.stream().map(cluster::appliedTo)).containsOnly(1L);
    }
  }

  private static CompletableFuture<ProposalResult<String>> write(RemoteProcess client, String key) {
    return CountingCluster.in(
        client, () -> client.client(key).proposeOnce(key, key + " x", RequestId.forCommand("x")));
  }
}
