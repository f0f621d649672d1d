package org.raftactors.internal.actor;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.internal.actor.ExactlyOnceClient.body;
import static org.raftactors.internal.actor.ExactlyOnceClient.text;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import org.apache.pekko.actor.testkit.typed.javadsl.TestProbe;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.raftactors.Codecs;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.PartitionStatus;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.ReplicaSpec;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ReplicaClock;
import org.raftactors.internal.actor.machine.ReplicaEnvironment;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.CancelTimer;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Close;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.TableUsage;
import org.raftactors.internal.network.link.ReplicaLinks;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/** The budget and the expiry of a lone replica's table, with clocks that the test moves. */
@Tag("long")
class TableBudgetTest {
  @RegisterExtension
  static final TestSystem kit = new TestSystem("raft-actors.tables.memory = 64 KiB");

  private static final long KEEP = Duration.ofMinutes(10).toMillis();
  private static final Id TIMER = new Id(9, 9);
  private static final Id TICKET = new Id(8, 8);
  private static final AtomicLong GROUPS = new AtomicLong();

  private final AtomicLong skippedMillis = new AtomicLong();
  private final AtomicLong wrongByMillis = new AtomicLong();
  private final TableBudget budget = TableBudget.get(kit.system());

  @SuppressWarnings("NullAway.Init") // by start
  private ActorRef<RaftPartition.Command> replica;

  @BeforeEach
  void start() {
    ReplicaClock clock =
        new ReplicaClock() {
          @Override
          public long nanos() {
            return ReplicaClock.of(ProcessEnvironment.real()).nanos()
                + skippedMillis.get() * 1_000_000;
          }

          @Override
          public long wallClockMillis() {
            return System.currentTimeMillis() + skippedMillis.get() + wrongByMillis.get();
          }
        };
    ReplicaEnvironment environment =
        RealEnvironments.of(
            clock,
            SplittableRandom::new,
            cause -> {},
            SnapshotLimits::get,
            system -> ReplicaLinks.NONE);
    ReplicaId id = new ReplicaId(1);
    ReplicaBlueprint<String, String, String> blueprint =
        new ReplicaBlueprint<>(
            PartitionSettings.of(kit.system().settings().config()),
            new ReplicaSpec(
                "budget" + GROUPS.incrementAndGet(), new PartitionId(1), id, List.of(id)),
            new Codecs<>(PlainCodecs.TEXT, PlainCodecs.TEXT, PlainCodecs.TEXT),
            partition -> new Ledger(),
            failure -> false,
            environment);
    replica = kit.spawn(PartitionParent.create(blueprint, Map.of()));
    await().atMost(TestPartition.CEILING).until(() -> status().leaderPublished());
  }

  @AfterEach
  void stop() {
    kit.stop(replica, TestPartition.CEILING);
    await().atMost(TestPartition.CEILING).until(() -> budget.usedBytes() == 0);
  }

  private PartitionStatus status() {
    TestProbe<PartitionStatus> probe = kit.createTestProbe();
    replica.tell(new Describe(probe.ref()));
    return probe.receiveMessage(TestPartition.CEILING);
  }

  private ProposalResult<byte[]> send(byte[] entry) {
    TestProbe<ExactlyOnceResult> probe = kit.createTestProbe();
    replica.tell(new ProposeExactlyOnce(7, List.of(Payload.of(entry)), probe.ref()));
    return probe.receiveMessage(TestPartition.CEILING).results().get(0);
  }

  /** Returns the result, the kind of the outcome, or the cause of the rejection. */
  private String answer(ExactlyOnceEntry entry) {
    ProposalResult<byte[]> result = send(entry.encode());
    return result instanceof ProposalResult.Committed<byte[]> committed
        ? text(Outcome.decode(committed.result()))
        : ((Rejection) result).cause().code();
  }

  private static Once payment(long number) {
    return new Once(0, new Id(1, number), 0, KEEP, body("pay"));
  }

  private void fill() {
    for (long number = 1; !budget.isFull(); number++) {
      assertThat(answer(payment(number))).containsOnlyDigits();
      assertThat(number).isLessThan(300);
    }
  }

  /**
   * Moves both clocks. The state machine answers a request before the replica hears of it, and the
   * replica measures the quiet only from then on, so the clocks wait for the replica.
   */
  private void skip(long millis) {
    long committed = status().commitIndex();
    await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(TestPartition.CEILING)
        .until(() -> status().appliedIndex() >= committed);
    skippedMillis.addAndGet(millis);
  }

  /**
   * Moves both clocks, and returns when the entry that this causes is applied. The replica takes
   * that leap for a pause, after which it waits for one step.
   */
  private void awaitEntryAfter(long millis) {
    long committed = status().commitIndex();
    skip(millis);
    skip(ExactlyOnceTable.MAX_STEP_MILLIS);
    await()
        .pollInterval(Duration.ofMillis(2))
        .atMost(TestPartition.CEILING)
        .until(() -> status().appliedIndex() > committed);
  }

  @Test
  void fullBudget_refusesOnlyNewRequests_beforeTheLog() {
    SetTimer set = new SetTimer(0, TIMER, new Id(2, 1), KEEP, 0, KEEP, body("refund"));
    Prepare prepare = new Prepare(0, TICKET, KEEP, KEEP, body("order"));
    answer(set);
    answer(prepare);
    fill();

    long committed = status().commitIndex();
    for (ExactlyOnceEntry entry :
        List.of(
            payment(0),
            new Open(KEEP),
            new Prepare(0, new Id(8, 1), KEEP, KEEP, body("order")),
            new SetTimer(0, new Id(9, 1), new Id(2, 2), KEEP, 0, KEEP, body("refund")),
            new CancelTimer(0, new Id(9, 1), new Id(2, 3), KEEP))) {
      assertThat(answer(entry)).as("%s", entry).isEqualTo("table-budget-full");
    }
    assertThat(status().commitIndex()).isEqualTo(committed);

    assertThat(answer(payment(1))).isEqualTo("1");
    assertThat(answer(set)).isEqualTo("DONE");
    assertThat(answer(prepare)).isEqualTo("DONE");
    assertThat(answer(new Decide(0, TICKET, true, Body.NONE))).containsOnlyDigits();
    assertThat(answer(new CancelTimer(0, TIMER, new Id(2, 4), KEEP))).isEqualTo("DONE");
  }

  @Test
  void fullBudget_freesItself_withoutAnyWrite() {
    answer(new Open(KEEP));
    fill();
    awaitEntryAfter(KEEP + 1_000);
    assertThat(budget.usage()).isEqualTo(TableUsage.NONE);
    assertThat(answer(payment(0))).containsOnlyDigits();
  }

  @Test
  void id_expiresOnTime_inAQuietPartition() {
    answer(payment(1));
    skip(KEEP / 2);
    assertThat(status().leaderPublished()).isTrue();
    assertThat(budget.usage().ids()).isEqualTo(1);
    awaitEntryAfter(KEEP / 2 + 1_000);
    assertThat(answer(payment(1))).isEqualTo("2");
  }

  @Test
  void id_outlivesALeapOfTheOnlyClock() {
    answer(payment(1));
    wrongByMillis.set(Duration.ofHours(1).toMillis());
    for (int entry = 0; entry < 200; entry++) {
      skip(100);
      answer(new Close(new LaneId(9, 9)));
    }
    assertThat(answer(payment(1))).isEqualTo("1");
  }

  @Test
  void quietEntry_isRefused_whenAClientSendsIt() {
    assertThat(((Rejection) send(Envelope.quiet(KEEP))).cause())
        .isEqualTo(RejectCause.REQUEST_MALFORMED);
  }
}
