package org.raftactors.examples.embedding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.sun.management.ThreadMXBean;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.typed.ActorSystem;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.testkit.TestCluster;
import org.raftactors.examples.wallet.Wallet;
import org.raftactors.fixtures.Retry;

/**
 * Bounds the bytes that three nodes allocate for a lone request on the leader's node. The bounds
 * are at least a tenth above the figures without the second compiler, which only lowers them.
 * Timers, elections and other tests only add to a sample, so the test samples until some are low
 * enough.
 */
@Tag("long")
class AllocationTest {
  private static final ThreadMXBean THREADS = (ThreadMXBean) ManagementFactory.getThreadMXBean();
  private static final int LOW_SAMPLES = 10;
  private static final int MOST_SAMPLES = 3_000;
  private static final int REQUESTS_IN_SAMPLE = 4;

  private static final Map<ActorSystem<?>, RaftApplication<Wallet.Command, String, Wallet.Result>>
      APPLICATIONS = new ConcurrentHashMap<>();

  private static TestCluster cluster;
  private static RaftClient<Wallet.Command, String, Wallet.Result> client;

  @BeforeAll
  static void start() {
    assumeTrue(Runtime.getRuntime().maxMemory() < 30L << 30, "references take four bytes");
    cluster =
        TestCluster.builderPerSystem(
                system -> APPLICATIONS.computeIfAbsent(system, Wallet::application))
            .start();
    NodeId leader = cluster.leaderOf("alice");
    client =
        cluster.client(leader, Objects.requireNonNull(APPLICATIONS.get(cluster.system(leader))));
  }

  @AfterAll
  static void stop() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void loneWrite_allocatesFewBytes() {
    var deposit = new Wallet.Deposit("alice", 1);

    assertAllocatesAtMost(
        77_000, () -> Retry.commit(id -> client.proposeOnce(deposit, RequestId.of(id, ""))));
  }

  @Test
  void loneRead_allocatesFewBytes() {
    assertAllocatesAtMost(
        35_000, () -> Retry.read(() -> client.read("alice", ReadLevel.LINEARIZABLE)));
  }

  /** One low sample is not enough, because a follower's work may slip into the next sample. */
  private static void assertAllocatesAtMost(long bytes, Runnable request) {
    var all = new LongSummaryStatistics();
    int low = 0;
    while (low < LOW_SAMPLES && all.getCount() < MOST_SAMPLES) {
      long sample = sample(request);
      all.accept(sample);
      low += sample <= bytes ? 1 : 0;
    }

    assertThat(low).as("samples of at most %s bytes among %s", bytes, all).isEqualTo(LOW_SAMPLES);
    assertThat(all.getMin()).isPositive();
  }

  private static long sample(Runnable request) {
    long[] threads = THREADS.getAllThreadIds();
    long[] before = THREADS.getThreadAllocatedBytes(threads);
    for (int i = 0; i < REQUESTS_IN_SAMPLE; i++) {
      request.run();
    }
    long[] bytes = THREADS.getThreadAllocatedBytes(threads);
    Arrays.setAll(bytes, i -> Math.max(0, bytes[i] - before[i])); // A thread may have ended.
    return Arrays.stream(bytes).sum() / REQUESTS_IN_SAMPLE;
  }
}
