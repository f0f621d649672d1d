package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.accepted;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.support.memory.TableBudget;

/** A node that only follows has too little memory for the request ids of its partitions. */
@Tag("release")
@Tag("nodes")
class FullTableBudgetTest {
  private static final Duration NEVER = Duration.ofHours(1);

  private static boolean isRefused(ProposalResult<?> result) {
    return result instanceof Rejection no && no.cause().equals(RejectCause.TABLE_BUDGET_FULL);
  }

  @Test
  void leader_refusesNewRequests_whileAFollowerHasNoRoom(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, "n1", "n2")) {
      RealCluster.Running large = cluster.up("n1", Tally.APPLICATION);
      RealCluster.Running small =
          cluster.up("n2", Tally.APPLICATION, TableBudget.SETTING + " = 64 KiB");
      cluster.awaitReady();
      cluster.awaitIntroduced();
      accepted(() -> large.node().cluster().drain(new NodeId("n2")));
      RaftClient<String, String, String> client = small.client();
      ProposalResult<String> first =
          done(client.proposeOnce("key", "a", RequestId.of("first", "")));

      done(client.setTimer("key", "large", Instant.now().plus(NEVER), "x".repeat(64 << 10)));

      AtomicInteger ids = new AtomicInteger();
      await()
          .pollInterval(Duration.ofMillis(20))
          .atMost(LONG)
          .until(
              () ->
                  isRefused(
                          done(
                              client.proposeOnce(
                                  "key",
                                  "a",
                                  RequestId.of("id" + ids.incrementAndGet(), ""),
                                  NEVER)))
                      && TableBudget.get(large.system()).refusals() > 0);

      assertThat(TableBudget.get(large.system()).isFull()).isFalse();
      await()
          .atMost(LONG)
          .untilAsserted(
              () ->
                  assertThat(done(large.node().cluster().explain()).findings())
                      .anyMatch(
                          found ->
                              found.code().equals("tables-full")
                                  && found.text().startsWith("n2 ")));
      assertThat(done(client.renewingSession().propose("key", "a", NEVER)))
          .matches(FullTableBudgetTest::isRefused);
      assertThat(done(client.proposeOnce("key", "a", RequestId.of("first", "")))).isEqualTo(first);
      assertThat(
              Retry.repeat(
                  () -> client.propose("key", "a"), ProposalResult.Unknown.class::isInstance))
          .isInstanceOf(ProposalResult.Committed.class);
    }
  }
}
