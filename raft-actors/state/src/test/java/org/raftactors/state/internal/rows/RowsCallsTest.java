package org.raftactors.state.internal.rows;

import static java.util.stream.Collectors.counting;
import static java.util.stream.Collectors.groupingBy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;

/** How committed entries store and end calls. */
class RowsCallsTest {

  private static final Trace TRACE = new Trace(-1, 2, 3, (byte) 1);

  private final TestNode node = new TestNode();
  private CallingReplica leader = new CallingReplica(node, 1);

  @AfterEach
  void restoreBounds() {
    StepBound.lowerAll(null);
  }

  @Test
  void call_existsOnlyOnceItIsCommitted() {
    leader.replica.millis = 5;
    Changes changes = new Changes();
    String id = (String) leader.evaluate(state -> state.of("k").call("hello"), changes);
    assertThat(leader.calls.find("k", id)).isNull();
    assertThat(leader.calls.mayExist()).isFalse();

    leader.commit(changes.endCommand());

    StoredCall stored = Objects.requireNonNull(leader.calls.find("k", id));
    assertThat(stored.call())
        .isEqualTo(new PendingCall("k", id, "mail", TestNode.KEYS.position("k"), 5));
    assertThat(stored.deadlineMillis()).isEqualTo(StoredCall.NO_DEADLINE);
    assertThat(leader.calls.kinds().get(0).decode(stored.request())).isEqualTo("hello");
    assertThat(leader.replica.content()).as("no row of the application").isEmpty();
  }

  @Test
  void outcome_arrivesOnceAndTakesTheDeadlineAlong() {
    String id = leader.call("k", 7L, 100, "late");

    leader.answer("k", id, "paid");
    assertThat(leader.answer("k", id, "paid again")).isEqualTo(Post.DONE);

    assertThat(leader.waiting()).map(Letter::pair).containsExactly(List.of("k", "k"));
    assertThat(leader.arrivedAt(100)).containsExactly("paid");
    assertThat(node.rows()).as("only the two marks").isEqualTo(2);
  }

  @Test
  void deadline_isLookedFor_onceAnyKeyHasAScheduledCommand() {
    leader.answer("k", leader.call("k", 7L), "first");
    assertThat(leader.arrivedAt(1)).containsExactly("first");
    String plain = leader.call("k", 8L);
    int before = node.database.gets;
    assertThat(leader.calls.find("k", plain)).isNotNull();
    assertThat(node.database.gets - before).as("reads for a call").isOne();

    String id = leader.call("k", 9L, 100, "late");
    assertThat(Objects.requireNonNull(leader.calls.find("k", id)).deadlineMillis()).isEqualTo(100);
    leader.post.rowsReplaced();
    leader.answer("k", id, "second");

    assertThat(leader.arrivedAt(100)).containsExactly("second");
  }

  @Test
  void outcome_isDropped_afterTheDeadlineHasEndedTheCall() {
    String id = leader.call("k", 7L, 100, "late");
    assertThat(leader.arrivedAt(99)).isEmpty();

    assertThat(leader.arrivedAt(100)).containsExactly("late");
    leader.answer("k", id, "paid");

    assertThat(leader.arrivedAt(101)).isEmpty();
    assertThat(leader.calls.counts()).isEmpty();
  }

  @Test
  void call_endsWithoutACommand_whenItIsCancelledOrItsOutcomeIsNull() {
    String cancelled = leader.call("k", 7L, 100, "late");
    String silent = leader.call("k", 8L, 100, "late");
    String ofOtherKey = leader.call("other", 9L);

    leader.cancel("k", cancelled);
    leader.answer("k", cancelled, "paid");
    leader.answer("k", silent, null);
    leader.cancel("k", ofOtherKey);
    leader.answer("k", ofOtherKey, "paid");

    assertThat(leader.arrivedAt(100)).isEmpty();
    assertThat(leader.pending()).map(PendingCall::id).containsExactly(ofOtherKey);
  }

  @Test
  void call_leavesNothing_whenItsOwnCommandCancelsIt() {
    leader.run(
        TestReplica.step(
            state -> state.of("k").cancel(state.of("k").call("a", Instant.ofEpochMilli(9), "b"))));

    assertThat(node.rows()).isZero();
    assertThat(leader.calls.counts()).isEmpty();
  }

  @Test
  void outcome_arrives_whenItsCommandHasNoBytesOrTheCallIsCancelledAfterIt() {
    String id = leader.call("k", 7L);

    leader.answer("k", id, "");
    leader.cancel("k", id);

    assertThat(leader.arrivedAt(0)).containsExactly("");
  }

  @Test
  void rowsOfCalls_areDeleted_whetherOrNotTheyWereWritten() {
    leader.replica.roomToWait = 1 << 20;
    String written = leader.call("k", 1L, 100, "late");
    leader.replica.timeOut();
    String waiting = leader.call("k", 2L, 100, "late");

    for (String id : List.of(written, waiting)) {
      leader.run(
          TestReplica.step(
              state -> state.of("k").schedule(id, Instant.ofEpochMilli(100), "same time")));
      leader.answer("k", id, null);
    }
    leader.replica.timeOut();

    assertThat(node.rows()).isZero();
  }

  @Test
  void schedule_movesTheDeadline_whenItsNameIsTheId() {
    String id = leader.call("k", 7L, 100, "late");

    leader.run(
        TestReplica.step(state -> state.of("k").schedule(id, Instant.ofEpochMilli(200), "later")));

    assertThat(leader.arrivedAt(199)).isEmpty();
    assertThat(leader.calls.find("k", id)).extracting(StoredCall::deadlineMillis).isEqualTo(200L);
    assertThat(leader.arrivedAt(200)).containsExactly("later");
    assertThat(leader.pending()).isEmpty();
  }

  @Test
  void outcome_isAMisfit_whenItsKeyBelongsToAnotherPartition() {
    String id = leader.call("k", 7L);
    leader.replica.owned = key -> !key.equals("k");

    assertThat(leader.answer("k", id, "paid")).isEqualTo(Post.MISFIT);

    assertThat(leader.pending()).hasSize(1);
  }

  /** The leader has evaluated the command on a draft that lacks the outcome before it. */
  @Test
  void round_staysValid_whenAnOutcomePrecedesACancellationAndAMessageOfItsKey() {
    String id = leader.call("k", 7L);
    long before = leader.replica.index;
    Changes changes = new Changes(true);
    leader.evaluate(
        TestReplica.step(
            state -> {
              state.of("k").cancel(id);
              state.of("k").send("k", "cancelled");
            }),
        changes);

    leader.answer("k", id, "paid");
    leader.replica.evaluatedAfter = OptionalLong.of(before);
    leader.commit(changes.endCommand());
    leader.replica.evaluatedAfter = OptionalLong.empty();

    assertThat(leader.waiting()).map(Letter::number).containsExactly(1L, 2L);
    assertThat(leader.arrivedAt(0)).containsExactly("paid", "cancelled");
  }

  @Test
  void outcome_isStoredAndCounted_whileItsKeyIsStalledOrSuspended() {
    String first = leader.call("k", 1L);
    String second = leader.call("k", 2L);
    leader.answer("k", first, "one");
    Letter refused = leader.waiting().get(0);
    assertThat(leader.calls.isBlocked("k")).isFalse();

    leader.take(Kind.STALL, List.of(refused.mark()));
    leader.answer("k", second, "two");
    leader.take(
        Kind.SUSPEND,
        List.of(new Suspension("s", "", 1, Suspension.Stage.HANGING, 0, 0, 0).asLetter()));

    assertThat(List.of("k", "s", "other"))
        .map(leader.calls::isBlocked)
        .containsExactly(true, true, false);
    assertThat(leader.pending()).isEmpty();
    assertThat(leader.calls.refused("charge")).isEqualTo(1);
    leader.take(Kind.RESUME, List.of(refused.before()));
    assertThat(leader.arrivedAt(0)).containsExactly("one", "two");
    assertThat(leader.calls.unsettled("charge")).isZero();
    assertThat(leader.calls.isBlocked("k")).isFalse();
  }

  @Test
  void refusals_areBoundedAndEachAcceptedOutcomeWritesOffOne() {
    for (int i = 0; i < 300; i++) {
      leader.answer("k" + i, leader.call("k" + i, 1L), "refused");
    }
    leader.waiting().forEach(each -> leader.take(Kind.STALL, List.of(each.mark())));
    assertThat(leader.calls.refused("charge")).isEqualTo(256);

    leader.answer("good", leader.call("good", 1L), "accepted");
    assertThat(leader.arrivedAt(0)).containsExactly("accepted");
    leader.take(Kind.OUTCOME, List.of(CallOutcome.letter("good", leader.call("good", 1L), null)));

    assertThat(leader.calls.refused("charge")).isEqualTo(254);
  }

  @Test
  void stalledKey_countsOnlyAFewOutcomesOfEachKind() {
    leader.answer("k", leader.call("k", "mail"), "first");
    Letter refused = leader.waiting().get(0);
    for (int i = 0; i < 100; i++) {
      leader.answer("k", leader.call("k", 1L), "before");
    }
    assertThat(leader.calls.unsettled("charge")).isEqualTo(100);

    leader.take(Kind.STALL, List.of(refused.mark()));
    assertThat(leader.calls.unsettled("charge")).isZero();
    leader.answer("k", leader.call("k", 1L), "after");
    leader.answer("other", leader.call("other", 1L), "other");

    assertThat(List.of("mail", "charge")).map(leader.calls::unsettled).containsExactly(0, 1);
    assertThat(List.of("mail", "charge")).map(leader.calls::refused).containsExactly(1, 16);
    assertThat(leader.calls.setAside("charge")).isEqualTo(101);
    leader.take(Kind.RESUME, List.of(refused.before()));
    assertThat(leader.arrivedAt(0)).hasSize(103);
    assertThat(List.of("mail", "charge")).map(leader.calls::unsettled).containsOnly(0);
    assertThat(List.of("mail", "charge")).map(leader.calls::refused).containsExactly(1, 15);
  }

  @Test
  void call_outlivesTheRowsAndTheMarksOfItsKey() {
    leader.run(TestReplica.step(state -> state.of("k").put("name", TEXT, "value")));
    String pending = leader.call("k", "personal");
    leader.answer("k", leader.call("k", 1L), "first");
    List<Letter> mark = List.of(leader.waiting().get(0).mark());
    leader.arrivedAt(10);

    leader.run(TestReplica.step(state -> state.of("k").deleteRange(RowRange.all())));
    leader.take(Kind.RETIRE, mark);
    leader.take(Kind.FORGET, mark);
    for (int step = 0; step < 2; step++) {
      leader.take(Kind.FADE, leader.post.query(new Packet(Kind.MARKS, mark)));
    }
    assertThat(node.rows()).as("only the call").isOne();

    leader.answer("k", pending, "second");
    assertThat(
            leader.post.admits(
                leader.replica.nextEntry(), new Packet(Kind.DELIVER, leader.waiting())))
        .isTrue();
    assertThat(leader.arrivedAt(10)).containsExactly("second");
  }

  private record Made(String key, String kind, long deadline) {}

  @Test
  void calls_endOnceAndAreCounted_throughRestartsSplitsMergesAndRestores() throws IOException {
    StepBound.lowerAll(bound -> bound.name().startsWith("calls that a step") ? 3 : bound.usual());
    SplittableRandom random = new SplittableRandom(1);
    Map<String, Made> model = new LinkedHashMap<>();
    List<Map.Entry<String, Made>> ever = new ArrayList<>();
    for (int round = 0; round < 16; round++) {
      long now = leader.replica.millis;
      List<String> expected = new ArrayList<>();
      for (int i = 0; i < 150; i++) {
        if (ever.isEmpty() || random.nextInt(5) < 3) {
          String key = "k" + random.nextInt(40);
          boolean mails = random.nextBoolean();
          long deadline = mails ? StoredCall.NO_DEADLINE : now + 1 + random.nextInt(400);
          String id =
              mails ? leader.call(key, "text") : leader.call(key, 1L, deadline, key + deadline);
          model.put(id, new Made(key, mails ? "mail" : "charge", deadline));
          ever.add(Map.entry(id, Objects.requireNonNull(model.get(id))));
        } else {
          var any = ever.get(random.nextInt(ever.size()));
          boolean wasPending = model.remove(any.getKey()) != null;
          if (random.nextInt(4) == 0) {
            leader.cancel(any.getValue().key, any.getKey());
          } else {
            leader.answer(any.getValue().key, any.getKey(), any.getKey());
            expected.addAll(wasPending ? List.of(any.getKey()) : List.of());
          }
        }
        if (i % 3 == 0) {
          leader.post.countMore();
        }
      }
      assertHas(leader, model, CallingReplica.ALL);
      reshape(round, random, model);
      for (Made call : model.values()) {
        expected.addAll(call.deadline <= now + 100 ? List.of(call.key + call.deadline) : List.of());
      }
      model.values().removeIf(call -> call.deadline <= now + 100);
      assertThat(leader.arrivedAt(now + 100)).containsExactlyInAnyOrderElementsOf(expected);
    }
    assertHas(leader, model, CallingReplica.ALL);
  }

  private void reshape(int round, SplittableRandom random, Map<String, Made> model)
      throws IOException {
    TestReplica replica = leader.replica;
    if (round % 3 == 0) {
      replica.close();
      leader = new CallingReplica(node, 1);
    } else if (round % 3 == 1) {
      replica.restore(replica.index + 1, replica.snapshot());
    } else {
      KeyRange upper = new KeyRange(TestNode.KEYS, random.nextLong(), -1);
      TestReplica part = new TestReplica(replica.machine.split(upper));
      replica.nextEntry();
      replica.end();
      CallingReplica child = new CallingReplica(node, 100 + round);
      child.replica.restore(1, part.snapshot());
      part.close();
      assertHas(leader, model, new KeyRange(TestNode.KEYS, 0, upper.first() - 1));
      assertHas(child, model, upper);
      replica.machine.merge(node.temporary().restore(1, child.replica.snapshot()).machine, upper);
      replica.nextEntry();
      replica.end();
      assertThat(leader.pending(upper.first(), -1)).isEqualTo(child.pending());
    }
  }

  private static void assertHas(CallingReplica replica, Map<String, Made> model, KeyRange keys) {
    var own = model.entrySet().stream().filter(it -> keys.contains(it.getValue().key)).toList();
    replica.countAll();
    assertThat(replica.calls.counts())
        .isEqualTo(own.stream().collect(groupingBy(it -> it.getValue().kind, counting())));
    assertThat(replica.pending())
        .map(PendingCall::id)
        .containsExactlyInAnyOrderElementsOf(own.stream().map(Map.Entry::getKey).toList());
  }

  @Test
  void merge_bringsCalls_whenTheSurvivorHasNeverHadAny() throws IOException {
    CallingReplica source = new CallingReplica(node, 2);
    String id = source.call("k", 1L);
    assertThat(leader.calls.counts()).isEmpty();

    leader.replica.machine.merge(
        node.temporary().restore(1, source.replica.snapshot()).machine, CallingReplica.ALL);
    leader.replica.nextEntry();
    leader.replica.end();

    leader.countAll();
    assertThat(leader.calls.counts()).isEqualTo(Map.of("charge", 1L));
    leader.answer("k", id, "paid");
    assertThat(leader.arrivedAt(0)).containsExactly("paid");
  }

  @Test
  void scan_goesOnBehindAKey() {
    IntStream.range(0, 30).forEach(i -> leader.call("k" + i % 10, "a"));
    List<PendingCall> all = leader.pending();

    for (int i = 0; i < all.size(); i += 3) {
      assertThat(leader.calls.scan(0, -1, leader.calls.placeOf(all.get(i).key(), "~"), 99).calls())
          .isEqualTo(all.subList(i + 3, all.size()));
    }
  }

  @Test
  void count_takesShortSteps_afterAStart() {
    leader.run(
        state ->
            IntStream.range(0, 5_000)
                .mapToObj(i -> "k" + i)
                .filter(state::owns)
                .map(key -> state.of(key).call("a"))
                .toList());
    leader.replica.close();
    leader = new CallingReplica(node, 1);

    assertThat(leader.calls.counts()).isEmpty();
    assertThat(leader.post.backlog()).as("no letters").isEqualTo(Post.Backlog.NONE);
    leader.post.countMore();
    assertThat(leader.calls.counts()).isEqualTo(Map.of("mail", 2_000L));
    leader.countAll();
    assertThat(leader.calls.counts()).isEqualTo(Map.of("mail", 5_000L));
  }

  @Test
  void hashes_areEqualAndCoverTheRequest_onAFollowerWithoutHandlers() {
    CallingReplica follower = new CallingReplica(node, 2, List.of());
    CallingReplica damaged = new CallingReplica(node, 3, List.of());
    Changes changes = new Changes();
    String id = (String) leader.evaluate(state -> state.of("k").call("hello"), changes);
    byte[] record = changes.endCommand();
    byte[] other = record.clone();
    other[other.length - 1]++;

    for (CallingReplica each : List.of(leader, follower, damaged)) {
      each.commit(each.equals(damaged) ? other : record);
      each.answer("k", id, "sent");
    }

    assertThat(follower.replica.hashes).isEqualTo(leader.replica.hashes).doesNotContain(0L);
    assertThat(damaged.replica.hashes.get(0)).isNotEqualTo(leader.replica.hashes.get(0));
  }

  /** Release 0.6.0 reads snapshots up to version 4, and records up to version 2. */
  @Test
  void snapshotAndRecord_haveNewVersions_withCallsOnly() throws IOException {
    leader.run(TestReplica.step(state -> state.of("k").put("name", TEXT, "value")));
    assertThat(List.of(leader.replica.snapshot()[8], versionOfRecord())).containsOnly((byte) 1);

    String id = leader.call("k", "a");
    assertThat(leader.replica.snapshot()[8]).isEqualTo((byte) 5);
    assertThat(versionOfRecord()).isEqualTo((byte) 4);
    leader.replica.restore(50, leader.replica.snapshot());
    assertThat(versionOfRecord()).isEqualTo((byte) 4);

    leader.cancel("k", id);
    assertThat(leader.replica.snapshot()[8]).isEqualTo((byte) 1);
  }

  @Test
  void tracedLetter_hasTheSameHashAndWeightAndRaisesTheVersions() throws IOException {
    CallingReplica plain = new CallingReplica(new TestNode(), 1);
    String heaviest = "x".repeat(Letter.MAX_WEIGHT - (int) Letter.none("k", "t").weight());
    var send = TestReplica.step(state -> state.of("k").send("t", heaviest));
    plain.run(send);

    runTraced(send);

    assertThat(leader.post.takeDue()).map(Letter::trace).containsExactly(TRACE);
    assertThat(leader.post.isCounted()).isTrue();
    assertThat(versionOfRecord()).isEqualTo((byte) 4);
    assertThat(leader.replica.snapshot()[8]).isEqualTo((byte) 5);
    leader.replica.restore(50, leader.replica.snapshot());
    assertThat(versionOfRecord()).isEqualTo((byte) 4);
    assertThat(leader.waiting()).map(Letter::trace).containsExactly(TRACE);
    assertThat(leader.waiting().get(0))
        .usingRecursiveComparison()
        .ignoringFields("trace")
        .isEqualTo(plain.waiting().get(0));
    assertThat(leader.arrivedAt(0)).containsExactly(heaviest);
    assertThat(leader.replica.snapshot()[8]).isLessThan((byte) 5);
  }

  @Test
  void trace_passesToTheCallAndItsOutcomeButNotToScheduledCommands() {
    String id = (String) runTraced(state -> state.of("k").call("hello"));
    runTraced(state -> state.of("d").call("a", Instant.ofEpochMilli(9), "late"));
    runTraced(TestReplica.step(state -> state.of("s").schedule("n", Instant.EPOCH, "due")));
    StoredCall stored = Objects.requireNonNull(leader.calls.find("k", id));
    assertThat(stored.trace()).isEqualTo(TRACE);
    assertThat(stored.call().kind()).isEqualTo("mail");
    assertThat(leader.calls.kinds().get(0).decode(stored.request())).isEqualTo("hello");

    Letter outcome = CallOutcome.letter("k", id, TEXT.encode("paid"));
    var body = CallOutcome.carrying(List.of(outcome.traced(TRACE)));
    leader.take(Objects.requireNonNull(body.packet()));
    leader.replica.millis = 9;
    leader.take(Packet.Kind.DUE, List.of(Letter.none("d", "d"), Letter.none("s", "s")));

    assertThat((long) new ExactlyOnceEntry.Plain(0, body).encode().length)
        .isLessThan(outcome.weight());
    assertThat(leader.waiting())
        .map(it -> it.from() + " " + it.trace())
        .containsExactlyInAnyOrder("k " + TRACE, "d null", "s null");
    assertThat(leader.arrivedAt(9)).containsExactlyInAnyOrder("paid", "late", "due");
  }

  @Test
  void traces_stayWithTheirLetterAndCall_throughARestartASplitAndAMerge() throws IOException {
    runTraced(TestReplica.step(state -> state.of("k").send("t", "hello")));
    leader.replica.close();
    leader = new CallingReplica(node, 1);
    assertThat(leader.replica.snapshot()[8]).isEqualTo((byte) 5);

    moveKeyAwayAndBack(100);
    assertThat(leader.replica.snapshot()[8]).isEqualTo((byte) 5);
    String id = (String) runTraced(state -> state.of("k").call("hello"));
    moveKeyAwayAndBack(200);

    assertThat(leader.waiting()).map(Letter::trace).containsExactly(TRACE);
    assertThat(Objects.requireNonNull(leader.calls.find("k", id)).trace()).isEqualTo(TRACE);
    assertThat(leader.arrivedAt(0)).containsExactly("hello");
  }

  /** The key leaves in a split, and is merged into a new leader that has never had a trace. */
  private void moveKeyAwayAndBack(long partition) throws IOException {
    KeyRange upper = new KeyRange(TestNode.KEYS, TestNode.KEYS.position("k"), -1);
    TestReplica part = new TestReplica(leader.replica.machine.split(upper));
    leader.replica.nextEntry();
    leader.replica.end();
    CallingReplica child = new CallingReplica(node, partition);
    child.replica.restore(1, part.snapshot());
    part.close();
    leader = new CallingReplica(node, partition + 1);
    leader.replica.machine.merge(
        node.temporary().restore(1, child.replica.snapshot()).machine, upper);
    leader.replica.nextEntry();
    leader.replica.end();
  }

  private Object runTraced(Function<DiskState, Object> command) {
    Changes changes = new Changes(true);
    Object result = leader.evaluate(command, changes);
    leader.commit(changes.endCommand(TRACE));
    return result;
  }

  private byte versionOfRecord() {
    return Objects.requireNonNull(node.disk.entries().ceilingEntry(Layout.recordsStart()))
        .getValue()[0];
  }

  @Test
  void rowAndOutcome_haveTheirBytesAndKnownFlags() {
    HexFormat hex = HexFormat.of();
    byte[] row = CallValue.of(5, Text.encode("é"), new byte[] {9});
    assertThat(hex.formatHex(row)).isEqualTo("00" + "0000000000000005" + "02c3a9" + "09");
    assertThat(hex.formatHex(CallOutcome.letter("k", "i", new byte[] {9}).body()))
        .isEqualTo("0109");
    assertThat(hex.formatHex(CallOutcome.letter("k", "i", null).body())).isEqualTo("00");

    row[0] = (byte) 0x80;
    Letter flagged = new Letter("k", "i", 0, 0, 0, 0, new byte[] {(byte) 0x81, 9});

    assertThatThrownBy(() -> CallValue.requestOf(row)).hasMessageContaining("flags");
    assertThatThrownBy(() -> CallOutcome.commandOf(flagged)).hasMessageContaining("flags");
  }
}
