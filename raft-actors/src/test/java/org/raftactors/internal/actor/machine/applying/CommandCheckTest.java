package org.raftactors.internal.actor.machine.applying;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ProposalResult.Committed;
import org.raftactors.ProposalResult.Rejected;
import org.raftactors.Propose;
import org.raftactors.RejectReason;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.TestPartition;
import org.raftactors.internal.actor.TestSystem;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ProposeBatch;

/** Commands that the replicas could not apply do not enter the log. */
class CommandCheckTest {

  @RegisterExtension static final TestSystem kit = new TestSystem();

  /** Not tried again by any client, of this release or an earlier one. */
  private static final ProposalResult<byte[]> FOR_GOOD =
      new Rejected<>(RejectReason.TOO_LARGE, Optional.empty(), Duration.ZERO);

  /** No UTF-8, which the codec of the partition reads. */
  private static final byte[] UNREADABLE = {'a', -1};

  @Test
  void leader_refusesAnUnreadableCommandAndContinues() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    ReplicaId leader = partition.awaitLeader();
    TestProbe<ProposalResult<byte[]>> proposer = kit.createTestProbe();
    partition.ref(leader).tell(Propose.encoded(UNREADABLE, proposer.getRef()));
    assertThat(proposer.receiveMessage(TestPartition.CEILING)).isEqualTo(FOR_GOOD);
    partition.commit("b");
    assertThat(partition.awaitConverged()).containsExactly("b");
    partition.stopAll();
  }

  @Test
  void refusedCommand_isNotDecoded() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    ReplicaId leader = partition.awaitLeader();
    ReplicaId away = partition.other(leader);
    partition.stop(away);
    TestProbe<TransferOutcome> transfer = kit.createTestProbe();
    TestProbe<ProposalResult<byte[]>> proposer = kit.createTestProbe();
    TestProbe<BatchResults> batch = kit.createTestProbe();
    partition.ref(leader).tell(new TransferLeadership(Optional.of(away), transfer.getRef()));
    partition.ref(leader).tell(Propose.encoded(UNREADABLE, proposer.getRef()));
    partition
        .ref(leader)
        .tell(new ProposeBatch(7, List.of(Payload.of(UNREADABLE)), batch.getRef()));
    assertThat(proposer.receiveMessage(TestPartition.CEILING))
        .isInstanceOf(Rejected.class)
        .isNotEqualTo(FOR_GOOD);
    assertThat(batch.receiveMessage(TestPartition.CEILING).results().get(0))
        .isInstanceOf(Rejected.class)
        .isNotEqualTo(FOR_GOOD);
    partition.stopAll();
  }

  @Test
  void unreadableCommand_isRefusedAlone_inABatch() {
    TestPartition partition = TestPartition.started(kit, 1);
    ReplicaId leader = partition.awaitLeader();
    TestProbe<BatchResults> proposer = kit.createTestProbe();
    List<Payload> commands =
        List.of(
            Payload.of(PlainCodecs.TEXT.encode("a")),
            Payload.of(UNREADABLE),
            Payload.of(PlainCodecs.TEXT.encode("b")));
    partition.ref(leader).tell(new ProposeBatch(7, commands, proposer.getRef()));
    ProposalResult<?>[] outcomes = new ProposalResult<?>[commands.size()];
    for (int left = outcomes.length; left > 0; ) {
      BatchResults some = proposer.receiveMessage(TestPartition.CEILING);
      for (int i = 0; i < some.results().size(); i++, left--) {
        outcomes[some.first() + i] = some.results().get(i);
      }
    }
    assertThat(outcomes[1]).isEqualTo(FOR_GOOD);
    assertThat(outcomes[0]).isInstanceOf(Committed.class);
    assertThat(outcomes[2]).isInstanceOf(Committed.class);
    assertThat(partition.ledger(leader).applied()).containsExactly("a", "b");
    partition.stopAll();
  }

  @Test
  void command_isRefused_whenItChangedAfterItsProposal() {
    TestPartition partition = TestPartition.started(kit, 3, TestPartition.FIXED_LEADER);
    ReplicaId leader = partition.awaitLeader();
    TestProbe<ProposalResult<byte[]>> proposer = kit.createTestProbe();
    byte[] buffer = PlainCodecs.TEXT.encode("good");
    Propose propose = Propose.encoded(buffer, proposer.getRef());
    buffer[0] = 'f';
    partition.ref(leader).tell(propose);
    assertThat(proposer.receiveMessage(TestPartition.CEILING)).isEqualTo(FOR_GOOD);
    partition.commit("b");
    assertThat(partition.awaitConverged()).containsExactly("b");
    partition.stopAll();
  }
}
