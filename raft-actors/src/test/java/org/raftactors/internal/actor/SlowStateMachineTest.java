package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PlainCodecs;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.core.membership.ReplicaId;

/** Reads that wait for a state machine are bounded; more are rejected as overloaded. */
class SlowStateMachineTest {

  private static final ReplicaId ONE = new ReplicaId(1);

  private static final int MAX_READS = 5;

  private static final String SETTINGS =
      """
      raft-actors.partition {
        max-pending-reads = 5
        state-machine-dispatcher = "pekko.actor.default-blocking-io-dispatcher"
      }
      """;

  @RegisterExtension static final TestSystem kit = new TestSystem();

  @Test
  void unansweredReads_areBounded_atEveryLevel() {
    TestPartition partition = new TestPartition(kit, 1, SETTINGS, GatedLedger::new);
    partition.start(ONE);
    partition.awaitLeader();
    Gate gate = GatedLedger.of(partition, ONE).holdQueries();
    TestProbe<ReadResult<String>> stale = kit.createTestProbe();
    TestProbe<ReadResult<String>> linearizable = kit.createTestProbe();

    for (int i = 0; i < 2 * MAX_READS; i++) {
      read(partition, ReadLevel.stale(Duration.ofDays(1)), stale);
    }
    for (int i = 0; i < MAX_READS; i++) {
      read(partition, ReadLevel.LINEARIZABLE, linearizable);
    }

    assertOverloaded(receive(stale, MAX_READS));
    assertOverloaded(receive(linearizable, MAX_READS));
    gate.open();
    assertThat(receive(stale, MAX_READS)).allMatch(ReadResult.Answered.class::isInstance);
    partition.stopAll();
  }

  private static void read(
      TestPartition partition, ReadLevel level, TestProbe<ReadResult<String>> replyTo) {
    partition.ref(ONE).tell(Read.of(PlainCodecs.TEXT, "all", level, replyTo.ref()));
  }

  private static List<ReadResult<String>> receive(
      TestProbe<ReadResult<String>> probe, int expected) {
    List<ReadResult<String>> results = new ArrayList<>();
    for (int i = 0; i < expected; i++) {
      results.add(probe.receiveMessage(TestPartition.CEILING));
    }
    return results;
  }

  private static void assertOverloaded(List<ReadResult<String>> results) {
    assertThat(results)
        .allSatisfy(
            result ->
                assertThat(result)
                    .isInstanceOfSatisfying(
                        ReadResult.Rejected.class,
                        r -> assertThat(r.reason()).isEqualTo(RejectReason.OVERLOADED)));
  }
}
