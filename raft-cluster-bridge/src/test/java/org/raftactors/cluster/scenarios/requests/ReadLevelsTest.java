package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.Token;
import org.raftactors.cluster.fixtures.Cut;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.internal.support.monitoring.Counter;
import org.raftactors.internal.support.monitoring.Monitor;

/** Leases and tokens on three nodes, before and after the leader is cut off. */
@Tag("release")
@Tag("nodes")
class ReadLevelsTest {

  private static final List<String> NODES = List.of("n1", "n2", "n3");
  private static final String KEY = "a";

  @Test
  void leasesAndTokens_neverShowAnOlderState(@TempDir Path directory) {
    try (RealCluster cluster = new RealCluster(directory, NODES.toArray(String[]::new))) {
      NODES.forEach(id -> cluster.up(id, Cut.ENABLED, "raft-actors.partition.lease-reads = on"));
      cluster.awaitReady();
      Token first = cluster.put("n1", KEY, "1").token();
      for (String node : NODES) {
        assertTokensAreHonoured(cluster, node, first);
        awaitLeaseRead(cluster, node, "1");
      }

      String former = cluster.awaitLeader(first.partition());
      List<String> others = NODES.stream().filter(id -> !id.equals(former)).toList();
      Cut cut = Cut.off(cluster.get(former).system(), cluster.roster);
      Token second = cluster.put(others.get(0), KEY, "2").token();
      Token foreign = new Token(new PartitionId(99), 1, first.term(), first.index());
      for (ReadLevel level :
          List.of(ReadLevel.LEASE, ReadLevel.atLeast(second), ReadLevel.atLeast(foreign))) {
        assertThat(done(cluster.get(former).client().read(KEY, KEY, level, Duration.ofMillis(300))))
            .as("%s", level)
            .isInstanceOf(ReadResult.Rejected.class);
        assertThat(cluster.read(others.get(1), KEY, level)).isEqualTo("2");
      }
      assertThat(cluster.read(former, KEY, ReadLevel.atLeast(first))).isEqualTo("1");
      others.forEach(node -> awaitLeaseRead(cluster, node, "2"));
      cut.heal();
    }
  }

  private static void assertTokensAreHonoured(RealCluster cluster, String node, Token token) {
    assertThat(cluster.read(node, KEY, ReadLevel.atLeast(token))).isEqualTo("1");
    Token future = new Token(token.partition(), 1, token.term(), Long.MAX_VALUE);
    Token lost = new Token(token.partition(), 1, token.term() + 1, token.index());
    for (Token wrong : List.of(future, lost)) {
      assertThat(done(cluster.get(node).client().read(KEY, KEY, ReadLevel.atLeast(wrong))))
          .isInstanceOfSatisfying(
              ReadResult.Rejected.class,
              rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.TOO_LARGE));
    }
  }

  /** Also a client that has never written finds the replica with the lease. */
  private static void awaitLeaseRead(RealCluster cluster, String node, String value) {
    long before = leaseReads(cluster);
    await()
        .atMost(LONG)
        .until(
            () -> {
              assertThat(cluster.read(node, KEY, ReadLevel.LEASE)).isEqualTo(value);
              return leaseReads(cluster) > before;
            });
  }

  private static long leaseReads(RealCluster cluster) {
    return cluster.all().stream()
        .mapToLong(each -> Monitor.get(each.system()).total(Counter.LEASE_READS))
        .sum();
  }
}
