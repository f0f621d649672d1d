package org.raftactors.internal.actor;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.actor.ExactlyOnceClient.HOUR;
import static org.raftactors.internal.actor.ExactlyOnceClient.body;
import static org.raftactors.internal.actor.ExactlyOnceClient.text;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotResult;
import org.raftactors.StateMachine;
import org.raftactors.TakeSnapshot;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.fixtures.Await;
import org.raftactors.internal.actor.machine.LogDamaged;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Decide;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Fire;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Open;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Prepare;
import org.raftactors.internal.core.once.ExactlyOnceEntry.SetTimer;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Outcome.Kind;
import org.raftactors.internal.core.once.ResultList;
import org.raftactors.internal.support.memory.TableBudget;
import org.raftactors.internal.support.requests.ExactlyOnceResult;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/** Sessions, request ids, tickets and timers in real replicas, with snapshots in files. */
class ExactlyOnceEntriesTest {
  @RegisterExtension
  static final TestSystem kit = new TestSystem("raft-actors.kept-results.memory = 100000 B");

  private static final ReplicaId ONE = new ReplicaId(1);
  private static final ReplicaId TWO = new ReplicaId(2);
  private static final ReplicaId THREE = new ReplicaId(3);
  private static final Id ID = new Id(1, 1);

  @TempDir Path directory;

  @SuppressWarnings("NullAway.Init") // by create
  private TestPartition partition;

  @SuppressWarnings("NullAway.Init")
  private ExactlyOnceClient client;

  private void create(
      int size, String more, Supplier<StateMachine<String, String, String>> machines) {
    partition =
        new TestPartition(kit, size, ExactlyOnceClient.settings(directory, 1) + more, machines);
    client = new ExactlyOnceClient(kit, partition);
  }

  @AfterEach
  void stop() {
    partition.stopAll();
    assertThat(partition.crashes()).allMatch(LogDamaged.class::isInstance);
  }

  private static Codec<String> withoutQuestions() {
    return new Codec<>() {
      @Override
      public byte[] encode(String value) {
        return value.getBytes(UTF_8);
      }

      @Override
      public String decode(byte[] bytes, int offset, int length) {
        if (bytes[offset] == '?') {
          throw new IllegalArgumentException("unknown command");
        }
        return new String(bytes, offset, length, UTF_8);
      }
    };
  }

  private static Body list(String first, String second) {
    return Body.listOf(
        List.of(Command.of("debit", first.getBytes(UTF_8)), Command.of(second.getBytes(UTF_8))));
  }

  private static String word(ProposalResult<byte[]> result) {
    return result instanceof ProposalResult.Rejected<byte[]> no
        ? no.reason().name()
        : text(Outcome.decode(((ProposalResult.Committed<byte[]>) result).result()));
  }

  private List<ExactlyOnceEntry> log(ReplicaId id) {
    return partition.events(id).stream()
        .flatMap(event -> event.entries().stream())
        .filter(entry -> entry.kind() == EntryKind.HOSTED)
        .map(entry -> ExactlyOnceEntry.decode(entry.payload()))
        .toList();
  }

  @Test
  @Tag("long")
  void copies_getTheFirstResult_fromReceivedAndRestoredSnapshots() {
    create(3, "", Ledger::new);
    partition.start(ONE);
    partition.start(TWO);
    List<ExactlyOnceEntry> requests =
        List.of(
            new Numbered(5, client.open(), 1, 0, 0, body("a")),
            new Once(5, ID, 7, HOUR, body("b")));
    assertThat(requests).map(each -> text(client.send(each))).containsExactly("1", "2");
    client.send(new Prepare(5, ID, HOUR, HOUR, body("c")));
    client.idle();
    client.compact(ONE);
    client.compact(TWO);

    partition.start(THREE);
    client.awaitState(THREE, "a,b");
    client.lead(THREE);
    partition.stop(ONE);
    partition.start(ONE);

    for (ReplicaId leader : List.of(THREE, ONE)) {
      client.lead(leader);
      assertThat(requests).map(each -> text(client.send(each))).containsExactly("1", "2");
      assertThat(text(client.send(new Decide(5, ID, true, Body.NONE)))).isEqualTo("3");
    }
    assertThat(partition.awaitConverged()).containsExactly("a", "b", "c");
    assertThat(log(THREE))
        .contains(new Decide(5, ID, true, body("c")))
        .noneMatch(Open.class::isInstance);
  }

  @Test
  void timers_fireOnceInAnIdlePartition_afterAChangeOfLeader() {
    create(3, "", Ledger::new);
    partition.ids().forEach(partition::start);
    client.send(new SetTimer(5, ID, ID, HOUR, Long.MAX_VALUE - 1, 0, body("never")));
    client.send(new SetTimer(6, ID, ID, HOUR, 0, 50, body("a")));
    client.awaitState(ONE, "a");
    client.send(new SetTimer(7, ID, ID, HOUR, 0, 500, body("b")));
    ReplicaId old = partition.awaitLeader();
    client.lead(partition.other(old));
    partition.stop(old);

    client.awaitState(partition.other(old), "a,b");
    partition.start(old);
    assertThat(partition.awaitConverged()).containsExactly("a", "b");
  }

  @Test
  @Tag("long")
  void timer_fires_whileOnlyTheFollowersHaveDiskSpace() {
    create(3, "", Ledger::new);
    partition.ids().forEach(partition::start);
    client.send(new SetTimer(7, ID, ID, HOUR, 0, 500, body("a")));
    ReplicaId leader = partition.awaitLeader();

    partition.full(leader, true);

    TestPartition.await(() -> partition.ledger(leader).applied().contains("a"));
    assertThat(partition.awaitConverged()).containsExactly("a");
  }

  @Test
  void manyTimers_takeOneEntryEach_withOrWithoutRoomAtTheLeader() {
    create(
        1,
        TestPartition.FIXED_LEADER
            + "raft-actors.partition { max-entry-bytes = 1 KiB, max-append-bytes = 2 KiB,"
            + " max-write-bytes = 2 KiB, max-uncommitted-bytes = 2 KiB }",
        Ledger::new);
    partition.start(ONE);
    client.idle();
    long due = System.currentTimeMillis() + 700;
    for (int i = 0; i < 10; i++) {
      client.send(new SetTimer(i, ID, ID, HOUR, due, 0, body(i + " ".repeat(700))));
    }

    TestPartition.await(() -> partition.ledger(ONE).applied().size() >= 10);
    for (int i = 10; i < 20; i++) { // with room for more, each is due until its entry is applied
      client.send(new SetTimer(i, ID, ID, HOUR, 0, 0, body("small")));
    }
    TestPartition.await(() -> partition.ledger(ONE).applied().size() >= 20);
    client.idle();
    assertThat(log(ONE)).filteredOn(Fire.class::isInstance).hasSize(20);
  }

  @Test
  void timersAndTickets_takeEffect_afterMaxEntryBytesWasLowered() {
    create(1, "", Ledger::new);
    partition.start(ONE);
    Body large = body("x".repeat(2_000));
    client.send(new Prepare(5, ID, HOUR, HOUR, large));
    client.send(new SetTimer(5, ID, ID, HOUR, 0, 700, large));
    client.send(new SetTimer(6, ID, ID, HOUR, 0, 700, body("behind")));
    partition.stop(ONE);
    partition.reconfigure(
        ExactlyOnceClient.settings(directory, 1) + "raft-actors.partition.max-entry-bytes = 1 KiB");
    partition.start(ONE);

    client.awaitState(ONE, "x".repeat(2_000) + ",behind");
    assertThat(text(client.send(new Decide(5, ID, true, Body.NONE)))).isEqualTo("3");
    assertThat(word(client.offer(new Once(7, ID, 7, HOUR, large).encode()).get(0)))
        .isEqualTo("TOO_LARGE");
  }

  /** Two of its results fit the memory of the actor system, and three do not. */
  private static class Wordy extends Ledger {
    @Override
    public synchronized String apply(ApplyContext at, String command) {
      return super.apply(at, command).repeat(40_000);
    }
  }

  @Test
  void resultsOfASnapshot_count_whileItsStateIsRestored() {
    Gate restoring = new Gate();
    create(
        1,
        "",
        () ->
            new Wordy() {
              @Override
              public synchronized void restore(SnapshotReader in) throws IOException {
                Gate.pass(restoring);
                super.restore(in);
              }
            });
    List<Once> requests =
        List.of(new Once(1, ID, 7, HOUR, body("a")), new Once(2, ID, 7, HOUR, body("b")));
    partition.start(ONE);
    requests.forEach(client::send);
    client.compact(ONE);
    partition.stop(ONE);
    partition.start(ONE);
    restoring.awaitEntered();
    TestPartition other =
        new TestPartition(
            kit, 1, ExactlyOnceClient.settings(directory.resolve("other"), 1), Wordy::new);
    other.start(ONE);
    try {
      ExactlyOnceClient second = new ExactlyOnceClient(kit, other);
      requests.forEach(second::send);

      assertThat(requests)
          .map(each -> second.send(each).kind())
          .containsExactly(Kind.LOST, Kind.RESULT);
    } finally {
      restoring.open();
      other.stopAll();
    }
  }

  @Test
  @Tag("long")
  void oldResults_areDropped_beforeAReceivedSnapshotIsRestored() {
    Gate restoring = new Gate();
    create(
        3,
        "",
        () ->
            new Ledger() {
              @Override
              public synchronized void restore(SnapshotReader in) throws IOException {
                Gate.pass(restoring);
                super.restore(in);
              }
            });
    partition.start(ONE);
    partition.start(TWO);
    client.send(new Once(1, ID, 7, HOUR, body("a"))); // Its result has one byte.
    client.idle();
    partition.start(THREE);
    TableBudget tables = TableBudget.get(kit.system());
    TestPartition.await(() -> tables.keptResultBytes() == 3);
    partition.stop(THREE);
    client.idle();
    long missed = partition.describe(partition.awaitLeader()).lastIndex();
    for (ReplicaId id : List.of(ONE, TWO)) {
      while (partition.describe(id).snapshots().baseIndex() < missed) {
        client.compact(id);
      }
    }

    partition.start(THREE);
    try {
      restoring.awaitEntered();

      assertThat(tables.keptResultBytes()).isEqualTo(2);
    } finally {
      restoring.open();
    }
  }

  @Test
  void resultsOfAllPartitions_shareOneBound() {
    List<Once> requests =
        List.of(new Once(1, ID, 7, HOUR, body("a")), new Once(2, ID, 7, HOUR, body("b")));
    create(1, "", Wordy::new);
    partition.start(ONE);
    TestPartition other =
        new TestPartition(
            kit, 1, ExactlyOnceClient.settings(directory.resolve("other"), 1), Wordy::new);
    other.start(ONE);
    try {
      ExactlyOnceClient first = new ExactlyOnceClient(kit, other);
      requests.forEach(first::send);
      assertThat(requests).map(each -> first.send(each).kind()).containsOnly(Kind.RESULT);

      requests.forEach(client::send);
      assertThat(requests)
          .map(each -> client.send(each).kind())
          .containsExactly(Kind.LOST, Kind.RESULT);
    } finally {
      other.stopAll();
    }

    client.send(new Once(3, ID, 7, HOUR, body("c")));
    assertThat(client.send(requests.get(1)).kind())
        .as("with the room of the other")
        .isEqualTo(Kind.RESULT);
    client.awaitState(ONE, "a,b,c");
  }

  @Test
  void leader_keepsUselessAndUnreadableRequestsOutOfItsLog() {
    create(1, TestPartition.FIXED_LEADER, Ledger::new);
    partition.commandCodec(ONE, withoutQuestions());
    partition.start(ONE);
    LaneId lane = client.open();
    Numbered first = new Numbered(5, lane, 1, 0, 0, body("a"));
    Numbered second = new Numbered(5, lane, 2, 1, 0, body("b"));
    Numbered third = new Numbered(5, lane, 3, 2, 0, body("c"));

    assertThat(
            client.offer(
                new byte[] {1},
                new byte[0],
                new Fire(5, ID, 1, body("x")).encode(),
                new Decide(5, ID, true, body("x")).encode(),
                new Prepare(5, ID, HOUR, HOUR, list("x", "?")).encode()))
        .map(ExactlyOnceEntriesTest::word)
        .containsOnly("TOO_LARGE");
    assertThat(client.offer(first.encode(), first.encode(), third.encode(), second.encode()))
        .map(ExactlyOnceEntriesTest::word)
        .containsExactly("1", "OVERLOADED", "OVERLOADED", "2");
    assertThat(log(ONE)).containsExactly(new Open(HOUR), first, second);
    assertThat(List.of(first, third))
        .map(each -> text(client.send(each)))
        .containsExactly("1", "3");
  }

  @Test
  void commitOfATicket_isRefused_whenItsReplicaStopsWhileTheMachineHangs() {
    CompletableFuture<Boolean> entered = new CompletableFuture<>();
    CompletableFuture<String> released = new CompletableFuture<>();
    create(
        1,
        TestPartition.FIXED_LEADER,
        () ->
            new Ledger() {
              @Override
              public synchronized String query(String query) {
                entered.complete(true);
                return released.join();
              }
            });
    partition.start(ONE);
    client.send(new Prepare(5, ID, HOUR, HOUR, body("a")));
    var answers = kit.<ExactlyOnceResult>createTestProbe();
    partition
        .ref(ONE)
        .tell(Read.of(PlainCodecs.TEXT, "", ReadLevel.LINEARIZABLE, kit.system().ignoreRef()));
    try {
      Await.done(entered);
      partition
          .ref(ONE)
          .tell(
              new ProposeExactlyOnce(
                  1,
                  List.of(Payload.of(new Decide(5, ID, true, Body.NONE).encode())),
                  answers.ref()));
      partition.describe(ONE);
      partition.damage(ONE, "says the test");

      assertThat(answers.receiveMessage(TestPartition.CEILING).results())
          .singleElement()
          .isInstanceOf(ProposalResult.Rejected.class);
    } finally {
      released.complete("");
    }
  }

  @Test
  void commandsOfABatch_shareAnIndexAndAreAppliedAllOrNone() {
    List<String> seen = new CopyOnWriteArrayList<>();
    List<Long> indexes = new CopyOnWriteArrayList<>();
    create(
        1,
        "",
        () ->
            new Ledger() {
              @Override
              public synchronized String apply(ApplyContext at, String command) {
                seen.add(
                    "%s %s %d/%d"
                        .formatted(
                            command,
                            at.typeName().orElse("-"),
                            at.placeInEntry(),
                            at.commandsInEntry()));
                indexes.add(at.index());
                return String.valueOf(at.random().nextLong());
              }
            });
    partition.start(ONE);

    Outcome outcome = client.send(new Once(5, ID, 7, HOUR, list("a", "?")));

    assertThat(seen).containsExactly("a debit 0/2", "? - 1/2");
    assertThat(indexes).containsOnly(outcome.index());
    assertThat(ResultList.decode(Objects.requireNonNull(outcome.result())))
        .hasSize(2)
        .doesNotHaveDuplicates();
    partition.stop(ONE);
    seen.clear();
    partition.commandCodec(ONE, withoutQuestions());
    partition.start(ONE);
    TestPartition.await(
        () -> partition.describe(ONE).detail().contains("blocked at entry " + outcome.index()));
    assertThat(seen).isEmpty();
  }

  @Test
  void resultThatCannotBeEncoded_isLostAndItsCommandAppliedOnce() {
    create(
        1,
        "",
        () ->
            new Ledger() {
              @Override
              @SuppressWarnings("NullAway") // which the codec refuses
              public synchronized String apply(ApplyContext at, String command) {
                super.apply(at, command);
                return null;
              }
            });
    partition.start(ONE);
    Once request = new Once(5, ID, 7, HOUR, body("a"));

    assertThat(List.of(request, request))
        .map(each -> client.send(each).kind())
        .containsOnly(Kind.LOST);
    client.awaitState(ONE, "a");
  }

  @Test
  void snapshots_haveTheOldFormatAgain_oncePlainEntriesHaveOutlivedAllElse() {
    create(1, "", Ledger::new);
    partition.start(ONE);
    ReadOnlySnapshots files = new ReadOnlySnapshots(directory, partition.spec(ONE));
    client.send(new Once(5, ID, 7, 300, body("a")));
    var probe = kit.<SnapshotResult>createTestProbe();
    List<Boolean> hosted = new CopyOnWriteArrayList<>();

    TestPartition.await(
        () -> {
          partition.commit("plain");
          partition.ref(ONE).tell(TakeSnapshot.asItIs(probe.ref()));
          probe.expectMessageClass(SnapshotResult.Taken.class, TestPartition.CEILING);
          hosted.add(files.list().usable().get(0).hosted());
          return hosted.contains(false);
        });

    assertThat(hosted).startsWith(true);
  }
}
