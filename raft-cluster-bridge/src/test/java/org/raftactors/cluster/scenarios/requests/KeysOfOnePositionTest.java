package org.raftactors.cluster.scenarios.requests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.cluster.fixtures.Tally.committed;

import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.Ticket;
import org.raftactors.cluster.TicketOutcome;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Tally;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.support.util.KeySpace;

/** Ids and timers belong to their key, also if another key has the same position. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class KeysOfOnePositionTest {
  private static final String ONE = "account-ely54bzpobtfoa";
  private static final String OTHER = "account-g52acb6rce16ib";
  private static final int ENTRY_BYTES = 8 << 10;

  private RealCluster cluster;
  private RaftClient<String, String, String> client;

  @BeforeAll
  void start(@TempDir Path directory) {
    assertThat(new KeySpace(2).position(ONE)).isEqualTo(new KeySpace(2).position(OTHER));
    cluster = new RealCluster(directory, "n1");
    client =
        cluster
            .up("n1", Tally.APPLICATION, "raft-actors.partition.max-entry-bytes = " + ENTRY_BYTES)
            .client();
    cluster.awaitReady();
  }

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void requestId_isAnotherRequestWithAnotherKey() {
    committed(client.proposeOnce(ONE, ONE, RequestId.of("invoice-1", "")));
    committed(client.proposeOnce(OTHER, OTHER, RequestId.of("invoice-1", "")));
    assertThat(cluster.read("n1", OTHER, ReadLevel.LINEARIZABLE))
        .as("commands applied for the second key, whose request was Committed")
        .isEqualTo("1");
  }

  @Test
  void timer_isNotCancelledThroughAnotherKey() {
    committed(client.setTimer(ONE, "refund", Instant.now().plus(Duration.ofHours(1)), "refund"));
    assertThat(committed(client.cancelTimer(OTHER, "refund")))
        .as("a timer was pending for a key that never had one")
        .isFalse();
  }

  @Test
  void largestCommandOfRelease020_isStillAccepted() {
    String command = "x".repeat(ENTRY_BYTES - ExactlyOnceEntry.MAX_HEADER_BYTES);
    committed(client.setTimer(ONE, "large", Instant.now().plus(Duration.ofHours(1)), command));
    assertThat(committed(client.cancelTimer(ONE, "large"))).isTrue();
  }

  @Test
  void tickets_areDecidedOneByOne() {
    Ticket one = committed(client.prepare(ONE, "ticket", Duration.ofHours(1)));
    Ticket other = committed(client.prepare(OTHER, "ticket", Duration.ofHours(1)));
    assertThat(committed(client.rollBack(one))).isInstanceOf(TicketOutcome.RolledBack.class);
    assertThat(committed(client.commit(other))).isInstanceOf(TicketOutcome.Applied.class);
  }
}
