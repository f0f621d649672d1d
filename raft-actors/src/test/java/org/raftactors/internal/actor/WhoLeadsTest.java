package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.requests.BatchResults;
import org.raftactors.internal.support.requests.ProposeBatch;

/**
 * A replica whose state machine does not serve leaves leadership to one whose does, and says so.
 */
@Tag("long")
class WhoLeadsTest {

  private static final String IMPATIENT =
      """
      raft-actors.partition {
        apply-stall-timeout = 1s
        state-machine-dispatcher = "pekko.actor.default-blocking-io-dispatcher"
      }
      """;

  @RegisterExtension static final TestSystem kit = new TestSystem();

  /** Applies as many commands as it is allowed to. */
  private static final class Stepwise extends Ledger {
    private final Semaphore steps = new Semaphore(1);

    @Override
    public synchronized String apply(ApplyContext context, String command) {
      steps.acquireUninterruptibly();
      return super.apply(context, command);
    }
  }

  private static void awaitAnotherThan(TestPartition partition, ReplicaId former) {
    TestPartition.await(() -> !partition.awaitLeader().equals(former));
  }

  @Test
  void leader_handsOver_whileItsStateMachineHangs() {
    Retry.commit(unusedId -> hangTheLeaderInAWrite());
  }

  /** Uses a new partition. Ends early if an election fails the write before the leader hangs. */
  private static CompletableFuture<ProposalResult<String>> hangTheLeaderInAWrite() {
    TestPartition partition = new TestPartition(kit, 3, IMPATIENT, GatedLedger::new);
    partition.ids().forEach(partition::start);
    partition.commitOnce("a");
    ReplicaId former = partition.awaitLeader();
    partition.awaitConverged();
    Gate gate = GatedLedger.of(partition, former).holdApplies();
    CompletableFuture<ProposalResult<String>> waiting =
        partition.propose(former, "b").toCompletableFuture();
    TestPartition.await(() -> waiting.isDone() || !partition.describe(former).detail().isEmpty());
    if (waiting.isDone()) {
      gate.open();
      partition.assertNoEffectIfRejected("b", Await.done(waiting));
      partition.stopAll();
      assertThat(Await.done(waiting)).isNotInstanceOf(ProposalResult.Committed.class);
      return waiting;
    }

    awaitAnotherThan(partition, former);

    partition.commitOnce("c");
    PartitionStatus status = partition.describe(former);
    assertThat(status.state()).isEqualTo(PartitionStatus.State.RUNNING);
    assertThat(status.detail()).contains("raft-actors.partition.apply-stall-timeout");
    gate.open();
    assertThat(Await.done(waiting)).isInstanceOf(ProposalResult.Committed.class);
    assertThat(partition.awaitConverged()).hasSize(3);
    TestPartition.await(() -> partition.describe(former).detail().isEmpty());
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
    return waiting;
  }

  @Test
  void staleRead_isRefused_whileTheStateMachineHangs() {
    TestPartition partition =
        new TestPartition(kit, 3, IMPATIENT + TestPartition.FIXED_LEADER, GatedLedger::new);
    partition.ids().subList(0, 2).forEach(partition::start);
    partition.commit("a");
    // Only this follower has the short stall timeout, so the leader never hands over.
    ReplicaId hung = partition.ids().get(2);
    partition.reconfigure(TestPartition.FIXED_LEADER + IMPATIENT);
    partition.start(hung);
    partition.awaitConverged();
    Gate gate = GatedLedger.of(partition, hung).holdApplies();
    partition.commit("b");
    gate.awaitEntered();
    TestPartition.await(() -> !partition.describe(hung).detail().isEmpty());

    assertThat(partition.read(hung, ReadLevel.stale(Duration.ofDays(1))))
        .isInstanceOfSatisfying(
            ReadResult.Rejected.class,
            rejected -> assertThat(rejected.reason()).isEqualTo(RejectReason.UNAVAILABLE));
    gate.open();
    partition.stopAll();
  }

  @Test
  void stateMachine_serves_whileALongBatchMakesProgress() {
    TestPartition partition = new TestPartition(kit, 1, IMPATIENT, Stepwise::new);
    partition.ids().forEach(partition::start);
    partition.commit("a");
    ReplicaId id = partition.awaitLeader();
    Semaphore steps = ((Stepwise) partition.ledger(id)).steps;
    long applied = partition.describe(id).commitIndex();
    // The proposer hears of its command before the replica does.
    TestPartition.await(() -> partition.describe(id).appliedIndex() == applied);
    List<Payload> commands = Collections.nCopies(5000, Payload.of(PlainCodecs.TEXT.encode("b")));
    partition
        .ref(id)
        .tell(new ProposeBatch(1, commands, kit.<BatchResults>createTestProbe().getRef()));
    TestPartition.await(() -> !partition.describe(id).detail().isEmpty());

    TestPartition.await(
        () -> {
          steps.release();
          return partition.describe(id).detail().isEmpty();
        });

    assertThat(partition.describe(id).appliedIndex()).isEqualTo(applied);
    steps.release(commands.size());
    partition.stopAll();
  }

  @Test
  void leader_handsOverAndKeepsStoringTheLog_whenItsStateMachineIsBlocked() {
    TestPartition partition = TestPartition.started(kit, 3);
    partition.commit("a");
    ReplicaId former = partition.awaitLeader();
    // The host reports a blocked machine last. A report in its name must not overtake its others.
    long committed = partition.describe(former).commitIndex();
    TestPartition.await(() -> partition.describe(former).appliedIndex() >= committed);
    partition.ref(former).tell(new ShellMessage.MachineBlocked(99, "no command has type 7"));

    awaitAnotherThan(partition, former);

    ReplicaId leader = partition.awaitLeader();
    partition.ids().stream()
        .filter(id -> !id.equals(former) && !id.equals(leader))
        .forEach(partition::stop); // now the blocked replica is needed for every commit
    partition.commit("b");
    PartitionStatus status = partition.describe(former);
    assertThat(status.state()).isEqualTo(PartitionStatus.State.RUNNING);
    assertThat(status.detail()).contains("blocked at entry 99", "no command has type 7");
    assertThat(status.appliedIndex()).isLessThan(status.durableIndex());
    partition.stopAll();
  }

  @Test
  void leader_handsOver_whenItHangsInAQuery() {
    TestPartition partition = new TestPartition(kit, 3, IMPATIENT, GatedLedger::new);
    partition.ids().forEach(partition::start);
    partition.commit("a");
    partition.awaitConverged();
    ReplicaId former = partition.awaitLeader();
    Gate gate = GatedLedger.of(partition, former).holdQueries();
    try {
      // An election can reject a read before it reaches the state machine.
      TestPartition.await(
          () -> {
            var read = partition.ask(former, "all", ReadLevel.LINEARIZABLE).toCompletableFuture();
            TestPartition.await(() -> gate.isEntered() || read.isDone());
            return gate.isEntered() || !partition.awaitLeader().equals(former);
          });
      awaitAnotherThan(partition, former);
    } finally {
      gate.open();
      partition.stopAll();
    }
  }
}
