package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.ApplyContext;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.SnapshotReader;
import org.raftactors.UnknownReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Retry;
import org.raftactors.internal.actor.machine.StartProgress;

/** A replica takes part in its partition while its state machine is not there yet. */
@Tag("long")
class LateMachineTest {

  private static final String SETTINGS =
      """
      raft-actors.partition {
        snapshot-after-entries = 20
        snapshot-growth = 0
        log-kept-entries = 5
        log-kept-bytes = 1
        log-kept-for-followers-bytes = 1
        apply-stall-timeout = 1s
        state-machine-dispatcher = "pekko.actor.default-blocking-io-dispatcher"
      }
      """;

  /** One that waits for its turn does so until the others are done. */
  private static final String ONE_AT_A_TIME =
      """
      raft-actors.starts { max-concurrent = 1, stuck-after = 1h }
      """;

  @RegisterExtension static final TestSystem kit = new TestSystem(ONE_AT_A_TIME);

  private final Map<ReplicaId, Gate> restores = new ConcurrentHashMap<>();
  private final Map<ReplicaId, Gate> calls = new ConcurrentHashMap<>();

  private final class Gated extends Ledger {
    private final ReplicaId id;

    private Gated(ReplicaId id) {
      this.id = id;
    }

    @Override
    public synchronized void restore(SnapshotReader in) throws IOException {
      Gate.pass(restores.get(id));
      super.restore(in);
    }

    @Override
    public synchronized String apply(ApplyContext context, String command) {
      Gate.pass(calls.get(id));
      return super.apply(context, command);
    }
  }

  private TestPartition partition() {
    TestPartition partition = new TestPartition(kit, 3, Gated::new, SETTINGS);
    partition.ids().forEach(partition::start);
    return partition;
  }

  private static void commitUntilSnapshotAt(TestPartition partition, ReplicaId id, long index) {
    for (int i = 0; partition.describe(id).snapshots().newestIndex() < index; i++) {
      partition.commit("a" + i);
    }
  }

  private static PartitionStatus restoring(TestPartition partition, ReplicaId id) {
    PartitionStatus status = partition.describe(id);
    assertThat(status.state()).isEqualTo(PartitionStatus.State.RESTORING);
    assertThat(status.appliedIndex()).isZero();
    assertThat(status.caughtUp()).isFalse();
    return status;
  }

  @Test
  void writes_areCommitted_whileOneReplicaIsDownAndAnotherRestores() {
    TestPartition partition = partition();
    ReplicaId slow = partition.other(partition.awaitLeader());
    commitUntilSnapshotAt(partition, slow, 20);
    partition.stop(slow);
    Gate gate = new Gate();
    restores.put(slow, gate);
    partition.start(slow);
    gate.awaitEntered();
    partition.stop(partition.awaitLeader()); // so the last one needs a vote, too

    long index = partition.commit("b").token().index();

    PartitionStatus status = restoring(partition, slow);
    assertThat(status.detail()).isEqualTo("restoring its state machine");
    assertThat(status.durableIndex()).isGreaterThanOrEqualTo(index);
    assertThat(partition.read(slow, ReadLevel.stale(Duration.ofDays(1))))
        .isInstanceOfSatisfying(
            ReadResult.Rejected.class,
            no -> assertThat(no.reason()).isEqualTo(RejectReason.RESTORING));
    gate.open();
    assertThat(partition.awaitConverged()).endsWith("b");
    assertThat(partition.describe(slow).state()).isEqualTo(PartitionStatus.State.RUNNING);
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  @Test
  void waitingReplica_votesAndAcknowledges_whileAnotherPartitionRestores() {
    TestPartition busy = partition();
    TestPartition partition = partition();
    ReplicaId slow = busy.other(busy.awaitLeader());
    commitUntilSnapshotAt(busy, slow, 20);
    partition.commit("a");
    busy.stop(slow);
    Gate gate = new Gate();
    restores.put(slow, gate);
    busy.start(slow);
    gate.awaitEntered();
    ReplicaId waiting = partition.other(partition.awaitLeader());
    partition.stop(waiting);
    partition.start(waiting);
    partition.stop(partition.awaitLeader()); // so the last one needs a vote, too

    long index = partition.commit("b").token().index();

    PartitionStatus status = restoring(partition, waiting);
    assertThat(status.detail()).isEqualTo("its state machine waits until others have started");
    assertThat(status.durableIndex()).isGreaterThanOrEqualTo(index);
    StartProgress progress = StartProgress.of(kit.system());
    assertThat(progress.all() - progress.done()).isEqualTo(2);
    assertThat(progress.underWay()).isEqualTo(1);
    gate.open();
    assertThat(partition.awaitConverged()).startsWith("a").endsWith("b");
    TestPartition.await(() -> StartProgress.of(kit.system()).isOver());
    assertThat(busy.crashes()).isEmpty();
    assertThat(partition.crashes()).isEmpty();
    busy.stopAll();
    partition.stopAll();
  }

  @Test
  void leadersSnapshot_replacesTheLogAtOnce_whileAnotherIsRestored() {
    TestPartition partition = partition();
    ReplicaId slow = partition.other(partition.awaitLeader());
    commitUntilSnapshotAt(partition, slow, 20);
    partition.stop(slow);
    ReplicaId leader = partition.awaitLeader();
    long behind = partition.describe(leader).lastIndex();
    // Either of the two may lead later, so neither may keep the entries that the third lacks.
    for (ReplicaId id : List.of(leader, partition.other(leader))) {
      for (int i = 0; partition.describe(id).snapshots().baseIndex() <= behind; i++) {
        partition.commit("b" + i);
      }
    }
    Gate gate = new Gate();
    restores.put(slow, gate);
    partition.start(slow);
    gate.awaitEntered();
    TestPartition.await(() -> partition.describe(slow).snapshots().baseIndex() > behind);
    partition.stop(partition.other(slow));

    partition.commit("c");

    restoring(partition, slow);
    gate.open();
    assertThat(partition.awaitConverged()).contains("b0").endsWith("c");
    assertThat(partition.crashes()).isEmpty();
    partition.stopAll();
  }

  @Test
  void nextIncarnation_votes_whileACallOfThePreviousOneHangs() {
    List<?> answers =
        Retry.repeat(
            () -> CompletableFuture.completedFuture(restartTheLeaderDuringAWrite()),
            LateMachineTest::isFailedByAnElection);

    assertThat(isFailedByAnElection(answers)).as("the last answers: %s", answers).isFalse();
  }

  private static boolean isFailedByAnElection(List<?> answers) {
    return answers.size() == 1
        && (answers.get(0) instanceof ProposalResult.Rejected
            || answers.contains(new ProposalResult.Unknown<String>(UnknownReason.LEADERSHIP_LOST)));
  }

  /** Returns the answers to the write. Ends early if an election fails it before the call hangs. */
  private List<?> restartTheLeaderDuringAWrite() {
    TestPartition partition = partition();
    partition.commitOnce("a");
    ReplicaId hung = partition.awaitLeader();
    Gate gate = new Gate();
    calls.put(hung, gate);
    Clients clients = new Clients(kit);
    clients.propose(partition.ref(hung), "b");
    TestPartition.await(() -> gate.isEntered() || isFailedByAnElection(clients.to("b")));
    calls.remove(hung);
    if (isFailedByAnElection(clients.to("b"))) {
      gate.open();
      partition.assertNoEffectIfRejected("b", clients.to("b").get(0));
      assertThat(clients.total()).isEqualTo(1);
      partition.stopAll();
      return clients.to("b");
    }
    partition.store(hung).failNextWrite(false);
    TestPartition.await(() -> partition.describe(hung).detail().contains("is in a call of apply"));
    assertThat(clients.to("b"))
        .isEqualTo(List.of(new ProposalResult.Unknown<String>(UnknownReason.STOPPED)));
    partition.stop(partition.awaitLeader());

    partition.commitOnce("c");

    restoring(partition, hung);
    gate.open();
    assertThat(partition.awaitConverged()).containsExactly("a", "b", "c");
    assertThat(clients.total()).isEqualTo(1);
    partition.stopAll();
    return clients.to("b");
  }
}
