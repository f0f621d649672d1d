package org.raftactors.internal.actor;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.serialization.SerializationExtension;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.PartitionStatus;
import org.raftactors.PartitionStatus.State;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.UnknownReason;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.testkit.internal.actors.JournalStore;

/** Crashes that a restart cures, crashes that stay, and what the clients are told. */
class CrashTest {

  private static final ReplicaId ONE = new ReplicaId(1);

  @RegisterExtension static final TestSystem kit = new TestSystem();

  @Test
  void replica_respawnsWithWhatIsDurable_afterAFailedWrite() {
    TestPartition partition = TestPartition.started(kit, 1);
    partition.awaitLeader();
    for (String command : List.of("a", "b", "c")) {
      partition.commit(command);
    }
    TestStore store = partition.store(ONE);
    store.hold();
    store.failNextWrite(false);
    Clients clients = new Clients(kit);
    for (int i = 0; i < 20; i++) {
      clients.propose(partition.ref(ONE), "lost" + i);
    }
    partition.describe(ONE); // all of them have been handled
    Ledger before = partition.ledger(ONE);
    store.release();

    TestPartition.await(() -> clients.total() == 20);
    for (int i = 0; i < 20; i++) {
      // Those of the failed write are unknown; those behind it were never appended.
      assertThat(clients.to("lost" + i))
          .hasSize(1)
          .first()
          .isIn(
              new ProposalResult.Unknown<String>(UnknownReason.STOPPED),
              rejected(clients.to("lost" + i)));
    }
    partition.awaitLeader();
    partition.commit("d");
    assertThat(partition.ledger(ONE)).isNotSameAs(before);
    assertThat(partition.ledger(ONE).applied()).containsExactly("a", "b", "c", "d");
    assertThat(clients.total()).isEqualTo(20);
    partition.stopAll();
  }

  private static Object rejected(List<ProposalResult<String>> answers) {
    return answers.stream()
        .filter(ProposalResult.Rejected.class::isInstance)
        .findFirst()
        .map(Object.class::cast)
        .orElse("no rejection");
  }

  @Test
  @DisplayName("120: a write that failed may be there after all, and its proposer was told unknown")
  void failedWrite_mayBeDurableAndIsAnsweredUnknown() {
    TestPartition partition = TestPartition.started(kit, 1);
    partition.awaitLeader();
    partition.commit("a");
    partition.store(ONE).failNextWrite(true);

    ProposalResult<String> result = partition.proposed(ONE, "b");

    assertThat(result).isEqualTo(new ProposalResult.Unknown<String>(UnknownReason.STOPPED));
    partition.awaitLeader();
    partition.commit("c");
    assertThat(partition.ledger(ONE).applied()).containsExactly("a", "b", "c");
    partition.stopAll();
  }

  @Test
  void hungWrite_stopsTheReplica_untilTheStoreAnswers() {
    TestPartition partition =
        TestPartition.started(kit, 1, "raft-actors.partition.write-stall-timeout = 1s");
    partition.awaitLeader();
    partition.commit("a");
    TestStore store = partition.store(ONE);
    store.hold();

    ProposalResult<String> result = partition.proposed(ONE, "b");

    assertThat(result).isEqualTo(new ProposalResult.Unknown<String>(UnknownReason.STOPPED));
    // The next incarnation waits for the store, and says so.
    partition.awaitState(ONE, State.RESTORING);
    assertThat(partition.proposed(ONE, "c"))
        .isInstanceOfSatisfying(
            ProposalResult.Rejected.class,
            r -> assertThat(r.reason()).isEqualTo(RejectReason.RESTORING));
    store.release();
    partition.awaitLeader();
    partition.commit("d");
    assertThat(partition.ledger(ONE).applied()).containsExactly("a", "b", "d");
    assertThat(partition.crashes()).singleElement().isInstanceOf(StorageStalled.class);
    partition.stopAll();
  }

  @Test
  void parent_answers_whileThereIsNoReplica() {
    TestPartition partition =
        TestPartition.started(
            kit,
            1,
            "raft-actors.partition { restart-backoff-min = 30s, restart-backoff-max = 30s }");
    partition.awaitLeader();
    partition.commit("a");
    partition.store(ONE).failNextWrite(false);
    partition.proposed(ONE, "b");

    partition.awaitState(ONE, State.RESTARTING);
    assertThat(partition.describe(ONE).detail()).contains("the disk fails");
    assertThat(partition.proposed(ONE, "c"))
        .isInstanceOfSatisfying(
            ProposalResult.Rejected.class,
            r -> {
              assertThat(r.reason()).isEqualTo(RejectReason.UNAVAILABLE);
              assertThat(r.retryAfter()).isPositive();
            });
    assertThat(partition.read(ONE, ReadLevel.LINEARIZABLE))
        .isInstanceOfSatisfying(
            ReadResult.Rejected.class,
            r -> assertThat(r.reason()).isEqualTo(RejectReason.UNAVAILABLE));
    partition.stopAll();
  }

  /** A sender tries another replica then: all of them would stop, one after the other. */
  @Test
  void throwingQuery_isRejectedAndTheReplicaContinues() {
    TestPartition partition =
        new TestPartition(kit, 1, TestPartition.FIXED_LEADER, FailingStateMachine::new);
    partition.start(ONE);
    partition.awaitLeader();
    partition.commit("a");

    ReadResult<String> poisoned = partition.read(ONE, "poison", ReadLevel.LINEARIZABLE);
    assertThat(poisoned)
        .isInstanceOfSatisfying(
            ReadResult.Rejected.class,
            r -> assertThat(r.reason()).isEqualTo(RejectReason.UNAVAILABLE));

    assertThat(partition.describe(ONE).state()).isEqualTo(State.RUNNING);
    partition.commit("b");
    assertThat(partition.read(ONE, ReadLevel.LINEARIZABLE)).isInstanceOf(ReadResult.Answered.class);
    partition.stopAll();
  }

  @Test
  void unencodableResult_isLostAndTheReplicaContinues() {
    TestPartition partition =
        new TestPartition(kit, 1, TestPartition.FIXED_LEADER, FailingStateMachine::new);
    partition.start(ONE);
    partition.awaitLeader();

    TestProbe<ProposalResult<byte[]>> proposer = kit.createTestProbe();
    byte[] command = "no result".getBytes(StandardCharsets.UTF_8);
    partition.ref(ONE).tell(Propose.encoded(command, proposer.getRef()));
    assertThat(proposer.receiveMessage(TestPartition.CEILING))
        .isEqualTo(new ProposalResult.Unknown<byte[]>(UnknownReason.RESULT_LOST));

    partition.commit("b");
    assertThat(partition.ledger(ONE).applied()).containsExactly("no result", "b");
    partition.stopAll();
  }

  @Test
  @DisplayName("54, S-15: a state machine that throws fails its replica for good")
  void replica_failsForGood_whenItsStateMachineThrows() {
    AtomicInteger made = new AtomicInteger();
    TestPartition partition =
        new TestPartition(
            kit,
            1,
            TestPartition.FIXED_LEADER,
            () -> {
              made.incrementAndGet();
              return new FailingStateMachine();
            });
    partition.start(ONE);
    partition.awaitLeader();
    partition.commit("a");
    TestStore store = partition.store(ONE);
    store.hold();
    Clients clients = new Clients(kit);
    for (String command : List.of("b", "poison", "third", "fourth")) {
      clients.propose(partition.ref(ONE), command);
    }
    partition.describe(ONE);
    store.release();

    partition.awaitState(ONE, State.FAILED);
    TestPartition.await(() -> clients.total() == 4);
    var unknown = new ProposalResult.Unknown<String>(UnknownReason.STOPPED);
    assertThat(clients.to("poison")).containsExactly(unknown);
    for (String command : List.of("third", "fourth")) {
      // A later command may still wait for its batch when the state machine fails.
      assertThat(clients.to(command)).hasSize(1);
      if (clients.to(command).get(0) instanceof ProposalResult.Rejected<String> rejected) {
        assertThat(rejected.reason()).isEqualTo(RejectReason.UNAVAILABLE);
        assertThat(store.events())
            .noneMatch(event -> new String(event.bytes(), ISO_8859_1).contains(command));
      } else {
        assertThat(clients.to(command)).containsExactly(unknown);
      }
    }
    assertThat(clients.to("b")).hasSize(1);
    PartitionStatus status = partition.describe(ONE);
    assertThat(status.detail()).contains("cannot stand it").contains("cannot apply entry");
    assertThat(partition.proposed(ONE, "e"))
        .isInstanceOfSatisfying(
            ProposalResult.Rejected.class,
            r -> assertThat(r.reason()).isEqualTo(RejectReason.UNAVAILABLE));
    assertThat(made).hasValue(1);
    partition.stopAll();
  }

  /** Claims to have kept more than it can have. */
  private static final class Ahead extends Ledger {
    @Override
    public long durableIndex() {
      return 1000;
    }
  }

  @Test
  void replica_fails_whenItsStateMachineIsAheadOfTheLog() {
    TestPartition partition = new TestPartition(kit, 1, "", Ahead::new);
    partition.start(ONE);
    partition.awaitState(ONE, State.FAILED);
    assertThat(partition.describe(ONE).detail()).contains("1000").contains("0/0");
    partition.stopAll();
  }

  @Test
  void replica_failsAndKeepsItsFiles_whenAnEventIsDamaged() {
    TestPartition partition = TestPartition.started(kit, 1);
    partition.awaitLeader();
    partition.commit("a");
    partition.stopAll();
    TestStore store = partition.store(ONE);
    int events = store.events().size();
    store.damage(events - 2, 20);

    partition.start(ONE);

    partition.awaitState(ONE, State.FAILED);
    assertThat(partition.describe(ONE).detail()).contains("damaged");
    assertThat(store.events()).hasSize(events);
    partition.stopAll();
  }

  @Test
  void replica_failsAndKeepsItsFiles_whenTheJournalReportsDamage() {
    TestPartition partition = TestPartition.started(kit, 1);
    partition.awaitLeader();
    partition.commit("a");
    partition.stopAll();
    TestStore store = partition.store(ONE);
    int events = store.events().size();
    store.refuse(2, new TestStore.BadRecord("record 2 has a bad checksum"));

    partition.start(ONE);

    partition.awaitState(ONE, State.FAILED);
    assertThat(partition.describe(ONE).detail())
        .contains("the journal is damaged", "record 2 has a bad checksum", "Start the node again");
    assertThat(store.events()).hasSize(events);
    partition.stopAll();
  }

  @Test
  @DisplayName("116: a recovery that fails is begun again, until it comes to an end")
  void recovery_isRepeated_untilTheJournalCanBeRead() {
    TestPartition partition = TestPartition.started(kit, 1);
    partition.awaitLeader();
    partition.commit("a");
    partition.stopAll();
    TestStore store = partition.store(ONE);
    store.refuse(2, new UncheckedIOException(new IOException("busy, says the test")));
    partition.start(ONE);

    partition.awaitState(ONE, State.RESTARTING);
    TestPartition.await(() -> store.refusals() > 1);
    store.mend();

    partition.commit("b");
    assertThat(partition.ledger(ONE).applied()).containsExactly("a", "b");
    partition.stopAll();
  }

  @Test
  void replica_fails_whenItsJournalViolatesAnInvariant() throws Exception {
    TestPartition partition = TestPartition.started(kit, 1);
    partition.awaitLeader();
    partition.commit("a");
    partition.stopAll();
    TestStore store = partition.store(ONE);
    // Behind a gap: no write of ours could have made this.
    Written event =
        new Written(
            new HardState(9, ONE),
            SnapshotBase.initial(Configuration.ofVoters(List.of(ONE))),
            new LogPosition(500, 9),
            List.of(),
            0);
    var serializer =
        SerializationExtension.get(Adapter.toClassic(kit.system())).serializerFor(Written.class);
    store.forge(
        new JournalStore.Event(
            store.highest() + 1, serializer.identifier(), "w", serializer.toBinary(event)));

    partition.start(ONE);

    partition.awaitState(ONE, State.FAILED);
    assertThat(partition.describe(ONE).detail()).contains("invariant").contains("gap");
    partition.stopAll();
  }
}
