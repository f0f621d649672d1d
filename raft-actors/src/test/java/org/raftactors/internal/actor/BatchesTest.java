package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.PartitionStatus.State;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.ProposalResult.Unknown;
import org.raftactors.RejectReason;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.UnknownReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.FinalResults;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ProposeBatch;

/** Commands that come in one message: each has its outcome, once, whatever happens. */
class BatchesTest {

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final BatchResults LAST =
      new BatchResults(0, 0, List.of(new Unknown<>(UnknownReason.STOPPED)));

  @RegisterExtension static final TestSystem kit = new TestSystem();

  private final TestProbe<BatchResults> proposer = kit.createTestProbe();

  private ProposeBatch batch(String... commands) {
    List<Payload> payloads = new ArrayList<>();
    for (String command : commands) {
      payloads.add(Payload.of(PlainCodecs.TEXT.encode(command)));
    }
    return new ProposeBatch(42, payloads, proposer.getRef());
  }

  /** One outcome for each command, and none more. */
  private List<ProposalResult<byte[]>> outcomes(int commands) {
    List<ProposalResult<byte[]>> outcomes = new ArrayList<>(Collections.nCopies(commands, null));
    while (outcomes.contains(null)) {
      BatchResults results = proposer.receiveMessage(TestPartition.CEILING);
      assertThat(results.batch()).isEqualTo(42);
      int place = results.first();
      for (ProposalResult<byte[]> result : results.results()) {
        assertThat(outcomes.set(place++, result)).as("the answer before this").isNull();
      }
    }
    return outcomes;
  }

  /** After all that could still come has come. */
  private void nothingMore() {
    proposer.getRef().tell(LAST);
    assertThat(proposer.receiveMessage(TestPartition.CEILING)).isSameAs(LAST);
  }

  private static String text(ProposalResult<byte[]> outcome) {
    return new String(((Committed<byte[]>) outcome).result(), StandardCharsets.UTF_8);
  }

  private static RejectReason reason(ProposalResult<byte[]> outcome) {
    return ((Rejected<byte[]>) outcome).reason();
  }

  @Test
  void batchedCommands_areAppliedInOrder() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    ReplicaId leader = partition.awaitLeader();
    partition.ref(leader).tell(batch("a", "b", "c"));
    List<ProposalResult<byte[]>> outcomes = outcomes(3);
    assertThat(outcomes).extracting(BatchesTest::text).containsExactly("1", "2", "3");
    assertThat(outcomes)
        .extracting(outcome -> ((Committed<byte[]>) outcome).token().index())
        .isSorted()
        .doesNotHaveDuplicates();
    assertThat(partition.ledger(leader).applied()).containsExactly("a", "b", "c");
    partition.stopAll();
    nothingMore();
  }

  @Test
  void follower_rejectsAWholeBatchAndNamesTheLeader() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    ReplicaId leader = partition.awaitLeader();
    ReplicaId other = partition.ids().stream().filter(id -> !id.equals(leader)).findAny().get();
    TestPartition.await(() -> partition.describe(other).leader().equals(Optional.of(leader)));
    partition.ref(other).tell(batch("a", "b"));
    assertThat(outcomes(2))
        .allSatisfy(
            outcome -> {
              assertThat(reason(outcome)).isEqualTo(RejectReason.NOT_LEADER);
              assertThat(((Rejected<byte[]>) outcome).leader()).contains(leader);
            });
    partition.stopAll();
    nothingMore();
  }

  @Test
  void largeResults_endTheBatchEarlyAndEachIsAnsweredOnce() {
    Verbose machine = new Verbose();
    TestPartition partition = new TestPartition(kit, 1, TestPartition.FIXED_LEADER, () -> machine);
    partition.start(ONE);
    partition.awaitLeader();

    partition.ref(ONE).tell(batch("a", "b", "c", "d", "e"));

    assertThat(outcomes(5))
        .extracting(outcome -> text(outcome).substring(0, 1))
        .containsExactly("a", "b", "c", "d", "e");
    assertThat(machine.calls).endsWith("ab|cd|e|");
    partition.stopAll();
    nothingMore();
  }

  private TestPartition start(Receipts machine) {
    TestPartition partition = new TestPartition(kit, 1, TestPartition.FIXED_LEADER, () -> machine);
    partition.resultCodec(machine);
    partition.start(ONE);
    partition.awaitLeader();
    return partition;
  }

  @Test
  void resultThatEndBatchCompletes_isSentComplete() {
    TestPartition partition = start(new StampedReceipts());

    partition.ref(ONE).tell(batch("a", "b"));

    assertThat(outcomes(2)).extracting(BatchesTest::text).containsExactly("a of 2", "b of 2");
    partition.stopAll();
  }

  @Test
  void resultsThatWaitForEndBatch_countLikeTheResultsBeforeThem() {
    Receipts machine = new StampedReceipts();
    machine.padding = 2 << 20;
    TestPartition partition = start(machine);
    partition.ref(ONE).tell(batch("a"));
    outcomes(1);

    partition.ref(ONE).tell(batch("b", "c", "d"));

    assertThat(outcomes(3))
        .extracting(outcome -> text(outcome).strip())
        .containsExactly("b of 2", "c of 2", "d of 1");
    partition.stopAll();
  }

  @Test
  void resultsThatWaitForEndBatch_endTheBatch_whenTheyAreLargeWithoutWarning() {
    List<byte[]> held = new ArrayList<>();
    Receipts machine =
        new StampedReceipts() {
          @Override
          public String apply(ApplyContext context, String name) {
            held.add(new byte[2 << 20]);
            return super.apply(context, name);
          }
        };
    TestPartition partition = start(machine);

    partition.ref(ONE).tell(batch("a", "b", "c", "d", "e", "f", "g", "h"));

    assertThat(outcomes(8)).extracting(BatchesTest::text).allMatch(text -> text.contains(" of "));
    assertThat(held).hasSize(8);
    assertThat(machine.mostWaiting).isBetween(2, 3);
    partition.stopAll();
  }

  @Test
  void resultsThatEndBatchCannotChange_areEncodedBeforeTheNextCommand() {
    class Adapter extends StampedReceipts implements FinalResults {}
    for (Receipts machine : List.of(new Receipts(), new Adapter())) {
      TestPartition partition = start(machine);

      partition.ref(ONE).tell(batch("a", "b"));

      assertThat(outcomes(2)).extracting(BatchesTest::text).containsExactly("a", "b");
      assertThat(machine.mostWaiting).isOne();
      partition.stopAll();
    }
  }

  @Test
  void unencodableResult_isLostAlone() {
    TestPartition partition =
        new TestPartition(kit, 1, TestPartition.FIXED_LEADER, FailingStateMachine::new);
    partition.start(ONE);
    partition.awaitLeader();
    partition.ref(ONE).tell(batch("a", "no result", "b"));
    List<ProposalResult<byte[]>> outcomes = outcomes(3);
    assertThat(text(outcomes.get(0))).isEqualTo("1");
    assertThat(outcomes.get(1)).isEqualTo(new Unknown<byte[]>(UnknownReason.RESULT_LOST));
    assertThat(text(outcomes.get(2))).isEqualTo("3");
    partition.stopAll();
    nothingMore();
  }

  @Test
  void fullLeader_rejectsAWholeBatch() {
    TestPartition partition = TestPartition.started(kit, 1, TestPartition.FIXED_LEADER);
    partition.awaitLeader();
    partition.full(ONE, true);
    partition.ref(ONE).tell(batch("a", "b"));
    assertThat(outcomes(2)).extracting(BatchesTest::reason).containsOnly(RejectReason.NO_SPACE);
    partition.full(ONE, false);
    partition.ref(ONE).tell(batch("c", "d"));
    assertThat(outcomes(2)).extracting(BatchesTest::text).containsExactly("1", "2");
    partition.stopAll();
    nothingMore();
  }

  @Test
  void throwingStateMachine_leavesNoCommandUnanswered() {
    TestPartition partition =
        new TestPartition(kit, 1, TestPartition.FIXED_LEADER, FailingStateMachine::new);
    partition.start(ONE);
    partition.awaitLeader();
    partition.ref(ONE).tell(batch("a", "b", "poison", "c"));
    List<ProposalResult<byte[]>> outcomes = outcomes(4);
    assertThat(outcomes.subList(2, 4)).containsOnly(new Unknown<>(UnknownReason.STOPPED));
    partition.awaitState(ONE, State.FAILED);
    partition.ref(ONE).tell(batch("d", "e"));
    assertThat(outcomes(2)).extracting(BatchesTest::reason).containsOnly(RejectReason.UNAVAILABLE);
    partition.stopAll();
    nothingMore();
  }

  @Test
  void failedWrite_leavesNoCommandUnanswered() {
    TestPartition partition = TestPartition.started(kit, 1, TestPartition.FIXED_LEADER);
    partition.awaitLeader();
    partition.store(ONE).hold();
    partition.ref(ONE).tell(batch("a", "b"));
    partition.describe(ONE);
    partition.ref(ONE).tell(batch("c", "d")); // gathers
    partition.describe(ONE);
    partition.store(ONE).failNextWrite(false);
    partition.store(ONE).release();
    List<ProposalResult<byte[]>> outcomes = new ArrayList<>(outcomes(2));
    outcomes.addAll(outcomes(2));
    assertThat(outcomes).noneMatch(Committed.class::isInstance);
    assertThat(outcomes).filteredOn(Rejected.class::isInstance).hasSize(2);
    partition.awaitLeader();
    partition.stopAll();
    nothingMore();
  }

  /** Answers each letter with 2 MiB, and notes the end of each batch with a bar. */
  private static final class Verbose implements StateMachine<String, String, String> {
    private volatile String calls = "";

    @Override
    public String apply(ApplyContext context, String letter) {
      note(letter);
      return letter.repeat(2 << 20);
    }

    @Override
    public void endBatch(long index) {
      note("|");
    }

    private synchronized void note(String call) {
      calls += call;
    }

    @Override
    public String query(String query) {
      return calls;
    }

    @Override
    public SnapshotView snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(SnapshotReader in) {
      throw new UnsupportedOperationException();
    }
  }

  /** A result names a mutable receipt, whose text the codec writes. */
  private static class Receipts implements StateMachine<String, String, String>, Codec<String> {
    final Map<String, String> waiting = new HashMap<>();
    int padding;
    int mostWaiting;

    @Override
    public String apply(ApplyContext context, String name) {
      waiting.put(name, name);
      mostWaiting = Math.max(mostWaiting, waiting.size());
      return name;
    }

    @Override
    public byte[] encode(String name) {
      return PlainCodecs.TEXT.encode(waiting.remove(name) + " ".repeat(padding));
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      return PlainCodecs.TEXT.decode(bytes, offset, length);
    }

    @Override
    public String query(String query) {
      throw new UnsupportedOperationException();
    }

    @Override
    public SnapshotView snapshot() {
      throw new UnsupportedOperationException();
    }

    @Override
    public void restore(SnapshotReader in) {
      throw new UnsupportedOperationException();
    }
  }

  /** Completes each receipt with the size of its batch. */
  private static class StampedReceipts extends Receipts {
    @Override
    public void endBatch(long index) {
      waiting.replaceAll((name, text) -> text + " of " + waiting.size());
    }
  }
}
