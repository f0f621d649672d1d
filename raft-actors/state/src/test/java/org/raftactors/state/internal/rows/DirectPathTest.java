package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.internal.actor.machine.applying.EntryApplier;
import org.raftactors.internal.actor.machine.applying.EntryContext;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.post.DirectPath;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.state.DiskState;

/** Which messages of a round take the direct path, on real rows. */
class DirectPathTest {

  private final TestNode node = new TestNode();
  private final CallingReplica leader = new CallingReplica(node, 1);
  private BiConsumer<String, DiskState> target = (message, state) -> {};
  private boolean mayCatchUp;
  private long room = Changes.MAX_BYTES;

  @Test
  void message_leavesNoRowOfTheLibrary_unlessItIsForItsSenderOrAnotherPartition() {
    assertThat(new Round().send("a", "b", "1", "2").commit()).containsExactly("1", "2");
    assertThat(node.rows()).isZero();

    assertThat(new Round().send("a", "a", "own").send("a", "far", "away").commit()).isEmpty();
    assertThat(waiting()).containsExactlyInAnyOrder("own", "away");
  }

  @Test
  void failure_undoesOnlyItsMessageAndHoldsBackItsPair() {
    target =
        (message, state) -> {
          assertThat(state.of("b").get("bad", TEXT)).isEmpty();
          state.of("b").put(message, TEXT, "");
          if (message.equals("bad")) {
            throw new IllegalStateException();
          }
        };

    Round round = new Round().send("a", "b", "1", "bad", "2").send("a", "b", "3");
    assertThat(round.send("c", "b", "other").commit()).containsExactly("1", "other");
    assertThat(new Round().send("a", "b", "4").commit()).isEmpty();

    assertThat(waiting()).containsExactly("bad", "2", "3", "4");
  }

  @Test
  void messageOfATarget_isALetterThatNoCallerPasses() {
    target = (message, state) -> state.of("b").send("a", "reply");

    assertThat(new Round().send("a", "b", "1").send("b", "a", "2").commit()).containsExactly("1");
    assertThat(waiting()).containsExactly("reply", "2");
  }

  @Test
  void relay_slowsCallersOnlyForTheirLetters() {
    List<String> counted = new ArrayList<>();
    leader.post.watchCallers(letter -> counted.add(text(letter)));
    target = (message, state) -> Integer.parseInt(message);

    new Round().send("a", "b", "1", "bad").send("a", "far", "away").commit();

    assertThat(counted).containsExactly("bad", "away");
  }

  @Test
  void message_isALetter_whenTheRecordHasNoRoom() {
    room = 100;

    assertThat(new Round().send("a", "b", "1", "2").commit()).containsExactly("1");
    assertThat(waiting()).containsExactly("2");
  }

  @Test
  void pair_isDirectAgain_beforeItsDeliveredLetterIsSettled() {
    post("a", "b", "1");
    leader.take(Kind.DELIVER, leader.waiting());

    assertThat(new Round().send("a", "b", "2").commit()).containsExactly("2");
  }

  @Test
  void busyPair_catchesUp_unlessTheRoundHasDeliveredToIt() {
    mayCatchUp = true;
    post("a", "b", "1");
    leader.take(Kind.DELIVER, leader.waiting());
    post("a", "b", "2");
    Round withDelivery = new Round();
    withDelivery.delivered.add(List.of("a", "b"));
    assertThat(withDelivery.send("a", "b", "3").commit()).isEmpty();

    Round round = new Round().send("a", "b", "4").send("a", "b", "5");

    assertThat(round.commit()).containsExactly("2", "3", "4", "5");
    assertThat(round.delivered).containsExactly(List.of("a", "b"));
    assertThat(new Round().send("a", "b", "6").commit()).containsExactly("6");
  }

  @Test
  void message_isALetter_ifALetterFailsWhileItsPairCatchesUp() {
    mayCatchUp = true;
    target = (message, state) -> Integer.parseInt(message);
    post("a", "b", "1");
    post("a", "b", "bad");

    assertThat(new Round().send("a", "b", "2").commit()).containsExactly("1");
    assertThat(waiting()).endsWith("bad", "2");
  }

  @Test
  void pair_doesNotCatchUp_afterAStepOfForgettingOrBeforeTheTimeOfItsLetter() {
    mayCatchUp = true;
    leader.replica.millis = 50;
    post("a", "b", "1");
    Packet step = new Packet(Kind.FORGET, List.of(Letter.none("a", "b")));
    assertThat(new Round().take(step).send("a", "b", "2").direct).isEmpty();

    leader.replica.millis = 49;
    assertThat(new Round().send("a", "b", "2").direct).isEmpty();
  }

  @Test
  void message_isALetter_afterADeliveryHasGivenItsPairALetter() {
    Round round = new Round();
    Packet delivery = new Packet(Kind.DELIVER, List.of(Letter.none("c", "a")));
    round.follow(delivery, List.of(round.evaluate(round.at, it -> it.of("a").send("b", "1"))));

    assertThat(round.send("a", "b", "2").direct).isEmpty();
  }

  @Test
  void dueCommand_isALetter_ifItsKeySendsOneWhileItCatchesUp() {
    mayCatchUp = true;
    target = (message, state) -> state.of("k").send("k", "next");
    post("k", "k", "first");
    schedule("due", 0);

    assertThat(new Round().due().commit()).containsExactly("first");
  }

  @Test
  void outcome_isALetter_afterAnotherHasFailedInItsRound() {
    target = (message, state) -> Integer.parseInt(message);
    String id = leader.call("k", 7L);
    String other = leader.call("k", 8L);

    assertThat(new Round().answer(id, "bad").answer(other, "1").commit()).isEmpty();
    assertThat(waiting()).containsExactly("bad", "1");
  }

  @Test
  void dueCommand_doesNotRun_ifAKeyOfItsEntryHasMovedAway() {
    schedule("due", 0);
    Packet due = new Packet(Kind.DUE, List.of(Letter.none("k", "k"), Letter.none("far", "far")));

    assertThat(new Round().take(due).direct).isEmpty();
  }

  @Test
  void message_isALetter_whenTheMarksOfItsPairDoNotFit() {
    mayCatchUp = true;
    leader.take(Kind.DELIVER, List.of(Letter.none("a", "b").followedBy(0, new byte[1])));

    assertThat(new Round().send("a", "b", "1").commit()).isEmpty();
    assertThat(new Round().send("a", "b", "2").commit()).isEmpty();
  }

  @Test
  void hold_stopsAPairWithoutMarksFromItsRoundOn() {
    leader.run(TestReplica.step(state -> state.of("a").put("any", TEXT, "")));
    Packet hold = new Packet(Kind.HOLD_DIRECT, List.of(Letter.none("a", "b")));
    assertThat(leader.post.admits(leader.replica.nextEntry(), hold)).isTrue();

    assertThat(new Round().take(hold).send("a", "b", "1").commit()).isEmpty();
    assertThat(new Round().send("a", "b", "2").send("a", "c", "3").commit()).containsExactly("3");
  }

  @Test
  void hold_outlastsASnapshot_whenNoPairHasAMark() throws IOException {
    leader.run(TestReplica.step(state -> state.of("a").put("any", TEXT, "")));
    leader.take(Kind.HOLD_DIRECT, List.of(Letter.none("a", "b")));

    leader.replica.restore(leader.replica.index, leader.replica.snapshot());

    assertThat(new Round().send("a", "b", "1").commit()).isEmpty();
  }

  @Test
  void relay_slowsNoCaller_forTheLettersOfDueCommands() {
    List<String> counted = new ArrayList<>();
    leader.post.watchCallers(letter -> counted.add(text(letter)));
    target = (message, state) -> state.of("k").send("far", "fee");
    schedule("bill", 0);

    assertThat(new Round().due().commit()).containsExactly("bill");

    assertThat(waiting()).containsExactly("fee");
    assertThat(counted).isEmpty();
  }

  @Test
  void dueCommands_runOnceAndInOrder() {
    schedule("second", 20);
    schedule("first", 10);
    schedule("later", 99);
    leader.replica.millis = 20;

    assertThat(new Round().due().commit()).containsExactly("first", "second");
    assertThat(leader.arrivedAt(99)).containsExactly("later");
  }

  @Test
  void dueCommands_shareACursor_whenTheirKeysAreNeighbours() {
    List<String> keys = IntStream.range(0, 50).mapToObj(i -> "k" + i).toList();
    for (String key : keys) {
      leader.run(TestReplica.step(it -> it.of(key).schedule("due", Instant.EPOCH, key)));
      leader.run(TestReplica.step(it -> it.of(key).schedule("no", Instant.ofEpochMilli(9), "")));
    }
    int before = node.database.cursors;

    assertThat(leader.post.timetable().dueOf(keys, 0)).hasSize(50);
    assertThat(node.database.cursors - before).isOne();
  }

  @Test
  void dueCommands_areReadAsForEachKeyAlone_acrossTheSpacesOfMerges() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    for (int i = 0; i < 400; i++) {
      String key = "k" + random.nextInt(1 + random.nextInt(200));
      String name = key + "/" + i;
      Instant time = Instant.ofEpochMilli(random.nextInt(10));
      leader.run(TestReplica.step(it -> it.of(key).schedule(name, time, name)));
    }
    for (int round = 0; round < 50; round++) {
      if (round % 10 == 9) {
        long first = 3 * random.nextLong(1L << 62);
        splitAndMerge(new KeyRange(TestNode.KEYS, first, first + (1L << 61)));
      }
      List<String> keys = random.ints(round + 1, 0, 200).mapToObj(i -> "k" + i).toList();

      var together = leader.post.timetable().dueOf(keys, 2);

      for (String key : keys) {
        var alone = leader.post.timetable().dueOf(List.of(key), 2).get(key);
        assertThat(alone).allMatch(due -> due.name().startsWith(key + "/"));
        assertThat(together.get(key)).usingRecursiveComparison().isEqualTo(alone);
      }
    }
  }

  /** Moves the rows of a range into a new space. */
  private void splitAndMerge(KeyRange range) throws IOException {
    TestReplica part = new TestReplica(leader.replica.machine.split(range));
    leader.replica.nextEntry();
    leader.replica.end();
    TestReplica child = node.temporary().restore(1, part.snapshot());
    part.close();
    leader.replica.machine.merge(node.temporary().restore(1, child.snapshot()).machine, range);
    leader.replica.nextEntry();
    leader.replica.end();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void dueCommand_runsOnce_whenOtherRowsBringTheFirstSchedule(boolean merges) throws IOException {
    assertThat(new Round().answer(leader.call("k", 7L), "paid").commit()).containsExactly("paid");

    takeRowsWith(state -> state.of("k").schedule("bill", Instant.EPOCH, "bill"), merges);

    assertThat(new Round().due().commit()).containsExactly("bill");
    assertThat(new Round().due().commit()).isEmpty();
    assertThat(waiting()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void message_isALetter_whenOtherRowsBringALetterOfItsPair(boolean merges) throws IOException {
    assertThat(new Round().send("a", "b", "1").commit()).containsExactly("1");

    takeRowsWith(state -> state.of("a").send("b", "2"), merges);

    assertThat(new Round().send("a", "b", "3").commit()).isEmpty();
    assertThat(waiting()).containsExactly("2", "3");
  }

  /** Runs a command at another replica, whose rows then come by a merge or a snapshot. */
  private void takeRowsWith(Consumer<DiskState> command, boolean merges) throws IOException {
    CallingReplica other = new CallingReplica(node, 2);
    other.run(TestReplica.step(command));
    byte[] rows = other.replica.snapshot();
    if (merges) {
      leader.replica.machine.merge(node.temporary().restore(1, rows).machine, CallingReplica.ALL);
      leader.replica.nextEntry();
      leader.replica.end();
    } else {
      leader.replica.restore(leader.replica.index + 1, rows);
    }
  }

  @Test
  void dueCommand_doesNotRun_afterItsRoundHasCancelledOrRunIt() {
    schedule("cancelled", 0);
    assertThat(new Round().run(state -> state.of("k").cancel("cancelled")).due().commit())
        .isEmpty();

    schedule("once", 0);
    assertThat(new Round().due().due().commit()).containsExactly("once");
    assertThat(leader.arrivedAt(1)).isEmpty();
  }

  @Test
  void dueCommand_staysScheduled_whenItFailsAfterAnother() {
    target = (message, state) -> Integer.parseInt(message);
    schedule("1", 1);
    schedule("bad", 2);
    schedule("3", 3);
    leader.replica.millis = 3;

    assertThat(new Round().due().commit()).containsExactly("1");
    assertThat(waiting()).isEmpty();
    assertThat(new Round().due().commit()).isEmpty();
    assertThat(waiting()).containsExactly("bad", "3");
  }

  @Test
  void dueCommand_isALetter_whenItSchedulesForThePresent() {
    target = (message, state) -> state.of("k").schedule("loop", Instant.EPOCH, "loop");
    schedule("loop", 0);

    assertThat(new Round().due().commit()).isEmpty();
    assertThat(waiting()).containsExactly("loop");
  }

  @Test
  void call_endsOnce_whenItsOutcomesAndItsDeadlineShareARound() {
    String id = leader.call("k", 7L, 100, "late");
    leader.replica.millis = 100;
    assertThat(new Round().answer(id, "paid").answer(id, "again").due().commit())
        .containsExactly("paid");

    id = leader.call("k", 7L, 200, "late");
    leader.replica.millis = 200;
    assertThat(new Round().due().answer(id, "paid").commit()).containsExactly("late");
    assertThat(new Round().answer(id, "paid").commit()).isEmpty();

    assertThat(leader.calls.counts()).isEmpty();
    assertThat(node.rows()).isZero();
  }

  @Test
  void outcome_doesNotRun_afterItsRoundHasCancelledTheCall() {
    String id = leader.call("k", 7L);
    String other = leader.call("k", 8L);

    Round round = new Round().run(state -> state.of("k").cancel(id));

    assertThat(round.answer(other, "paid").answer(id, "void").commit()).containsExactly("paid");
    assertThat(waiting()).isEmpty();
  }

  private void schedule(String name, long millis) {
    leader.run(
        TestReplica.step(it -> it.of("k").schedule(name, Instant.ofEpochMilli(millis), name)));
  }

  private void post(String from, String to, String message) {
    leader.run(TestReplica.step(state -> state.of(from).send(to, message)));
    leader.post.takeDue();
  }

  private List<String> waiting() {
    return leader.waiting().stream().map(DirectPathTest::text).toList();
  }

  private static String text(Letter letter) {
    return TEXT.decode(letter.body(), 0, letter.body().length);
  }

  /** Evaluates entries on one draft, and then applies them all. */
  private final class Round implements DirectPath.Runner {
    final Set<List<String>> delivered = new HashSet<>();
    private final Recorder.Draft draft = leader.recorder.draft();
    private final DirectPath path = new DirectPath(leader.post, draft, delivered, mayCatchUp);
    private final List<Runnable> entries = new ArrayList<>();
    private final List<String> direct = new ArrayList<>();
    private final EntryContext at =
        new EntryContext(
            new PartitionId(1),
            1,
            key -> !key.equals("far"),
            new LogEntry(1, 1, leader.replica.millis, EntryKind.COMMAND, Payload.EMPTY));

    Round send(String from, String to, String... messages) {
      return run(state -> List.of(messages).forEach(each -> state.of(from).send(to, each)));
    }

    Round due() {
      return take(new Packet(Kind.DUE, List.of(Letter.none("k", "k"))));
    }

    Round answer(String id, String command) {
      return take(
          new Packet(Kind.OUTCOME, List.of(CallOutcome.letter("k", id, TEXT.encode(command)))));
    }

    Round run(Consumer<DiskState> command) {
      draft.beginEntry();
      Verdict.Run run = evaluate(at, command);
      entries.add(() -> leader.recorder.redo(at, run.changes()));
      return follow(null, List.of(run));
    }

    Round take(Packet packet) {
      return follow(packet, List.of());
    }

    private Round follow(@Nullable Packet packet, List<Verdict.Run> runs) {
      Verdict.Done done = new Verdict.Done(runs, path.run(at, packet, runs, room, this));
      done.direct().forEach(each -> direct.add(text(each.message())));
      if (!done.direct().isEmpty()) {
        entries.add(() -> EntryApplier.redoDirect(leader.recorder, leader.post, at, packet, done));
      } else if (packet != null) {
        entries.add(() -> leader.post.apply(at, packet));
      }
      return this;
    }

    /** Returns the messages that have taken the direct path. */
    List<String> commit() {
      entries.forEach(Runnable::run);
      leader.replica.nextEntry();
      leader.replica.end();
      leader.post.takeDue();
      return direct;
    }

    private Verdict.Run evaluate(ApplyContext context, Consumer<DiskState> command) {
      Changes changes = new Changes();
      changes.expectDirect(context.sender().isEmpty());
      TestNode.Step step =
          state -> {
            List.of("a", "b", "c", "k").forEach(state::owns);
            command.accept(state);
            return "";
          };
      draft.run(context, step, true, changes);
      return new Verdict.Run(null, changes.endCommand());
    }

    @Override
    public boolean takes(Letter message) {
      return true;
    }

    @Override
    public Verdict.@Nullable Run run(Letter message, int place) {
      try {
        return evaluate(at.of(message, place), state -> target.accept(text(message), state));
      } catch (IllegalStateException | NumberFormatException e) {
        return null;
      }
    }
  }
}
