package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalLong;
import java.util.SplittableRandom;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.ApplyContext;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;

/**
 * A follower that relies on its leader's reads must end like a replica that reads everything and
 * writes each batch, as release 0.6.0 does. The keys of one partition send to each other. The
 * leader here overlooks all earlier entries of its round, which a real leader never does.
 */
class LeaderReadsTest {

  private static final KeyRange ALL = new KeyRange(TestNode.KEYS, 0, -1);
  private static final List<String> KEYS = List.of("a", "b");

  private final TestNode node = new TestNode();
  private final List<Letter> sent = new ArrayList<>();
  private TestReplica reading = new TestNode().startSender(1);
  private TestReplica follower = node.startSender(1);
  private SplittableRandom random = new SplittableRandom(1);
  private int turnedAway;

  /** Applies itself to a replica, and tells whether it has taken effect. */
  private interface Entry extends Predicate<TestReplica> {}

  private static Post post(TestReplica replica) {
    return ((RowsMachine<?, ?, ?>) replica.machine).post();
  }

  private static Recorder recorder(TestReplica replica) {
    return ((RowsMachine<?, ?, ?>) replica.machine).recorder();
  }

  @Test
  @Tag("long")
  void follower_decidesAndWritesTheSame_whenItsRowsAreWrittenAtAnyTime() throws IOException {
    for (int seed = 0; seed < 30; seed++) {
      random = new SplittableRandom(seed);
      reading = new TestNode().startSender(1);
      follower = new TestNode().startSender(1);
      sent.clear();
      for (int round = 0; round < 150; round++) {
        playRound();
      }
      assertThat(follower.end().snapshot()).as("seed %s", seed).isEqualTo(reading.snapshot());
    }
    assertThat(turnedAway).isGreaterThan(100);
  }

  private void playRound() throws IOException {
    sent.addAll(waiting());
    List<Entry> round = new ArrayList<>();
    for (int left = 1 + random.nextInt(10); left > 0; left--) {
      round.add(anyEntry());
    }
    follower.evaluatedAfter = OptionalLong.of(reading.index);
    follower.roomToWait = random.nextInt(8) == 0 ? 0 : Long.MAX_VALUE;
    follower.room = random.nextInt(8) == 0 ? 0 : Long.MAX_VALUE;
    reading.millis += random.nextInt(3);
    follower.millis = reading.millis;
    for (Entry entry : round) {
      reading.hashes.clear();
      follower.hashes.clear();
      boolean tookEffect = entry.test(reading);
      reading.end();
      turnedAway += tookEffect ? 0 : 1;
      assertThat(entry.test(follower)).isEqualTo(tookEffect);
      assertThat(follower.hashes).isEqualTo(reading.hashes);
      switch (random.nextInt(16)) {
        case 0 -> follower.end().timeOut();
        case 1 -> follower.end().restore(reading.index, reading.snapshot());
        case 2, 3, 4, 5 -> follower.end();
        default -> {}
      }
    }
  }

  private Entry anyEntry() {
    Letter pair = Letter.none(any(KEYS), any(KEYS));
    Letter mark = ask(Kind.MARKS, pair);
    return switch (sent.isEmpty() ? 0 : random.nextInt(14)) {
      case 0 -> sending(pair, Letter.none(any(KEYS), any(KEYS)));
      case 1 -> sending(pair);
      case 2, 3, 4 -> delivering(ask(Kind.NEXT, mark));
      case 5 -> delivering(any(sent));
      case 6, 7 -> bare(Kind.SETTLE, mark);
      case 8 -> step(Kind.RETIRE, anyOfItsPair(mark), anyOfItsPair(mark));
      case 9 -> step(Kind.FORGET, anyOfItsPair(mark));
      case 10, 11 -> step(Kind.FADE, anyOfItsPair(mark));
      case 12 -> bare(Kind.RESET, mark, ask(Kind.NEXT, pair).opening());
      default -> bare(random.nextBoolean() ? Kind.HOLD : Kind.RESUME, mark);
    };
  }

  /** A step may arrive late, or name a mark that differs only in a field that no rule compares. */
  private Letter anyOfItsPair(Letter mark) {
    return switch (random.nextInt(8)) {
      case 0 -> mark.inStage(any(List.of(Letter.Stage.RETIRED, Letter.Stage.ALONE)), 0);
      case 1 -> mark.before().followedBy(mark.sentAt(), new byte[0]).mark();
      case 2 -> new Letter(mark.from(), mark.to(), mark.number(), 7, 7, mark.hash());
      default -> mark;
    };
  }

  /** Records a step of forgetting if a leader may do so. */
  private Entry step(Kind kind, Letter... marks) {
    Packet step = new Packet(kind, List.of(marks));
    return post(reading).hasMarksOf(step)
        ? replica -> Post.take(post(replica), replica.nextEntry(), step, i -> {}) == Post.DONE
        : bare(kind, marks);
  }

  private <T> T any(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  private Letter ask(Kind kind, Letter letter) {
    return post(reading).query(new Packet(kind, List.of(letter))).get(0);
  }

  private List<Letter> waiting() {
    return post(reading).scan(ALL, null, Integer.MAX_VALUE, Long.MAX_VALUE).letters();
  }

  /** Records an entry that has a command for each pair. */
  private Entry sending(Letter... pairs) {
    Recorder.Draft draft = recorder(reading).draft();
    Changes changes = new Changes(true);
    List<byte[]> runs = new ArrayList<>();
    for (Letter pair : pairs) {
      var command = TestReplica.step(state -> state.of(pair.from()).send(pair.to(), "pay"));
      draft.run(reading.command(0, 1), command, false, changes);
      runs.add(changes.endCommand());
    }
    return replica -> {
      replica.index++;
      for (int i = 0; i < runs.size(); i++) {
        recorder(replica).redo(replica.command(i, runs.size()), runs.get(i));
      }
      return true;
    };
  }

  private Entry delivering(Letter letter) {
    Packet delivery = new Packet(Kind.DELIVER, List.of(letter));
    if (letter.hash() != 0 && post(reading).admits(reading.command(0, 1), delivery)) {
      return replica ->
          Post.take(post(replica), replica.nextEntry(), delivery, i -> {}) == Post.DONE;
    }
    return replica -> replica.nextEntry().index() > 0;
  }

  private static Entry bare(Kind kind, Letter... letters) {
    return replica -> {
      OptionalLong ofRound = replica.evaluatedAfter;
      replica.evaluatedAfter = OptionalLong.empty();
      Post.take(post(replica), replica.nextEntry(), new Packet(kind, List.of(letters)), i -> {});
      replica.evaluatedAfter = ofRound;
      return true;
    };
  }

  private void applyAsRound(Entry... entries) {
    follower.evaluatedAfter = OptionalLong.of(reading.index);
    for (Entry entry : entries) {
      assertThat(entry.test(follower)).isEqualTo(entry.test(reading));
    }
    reading.end();
    follower.end();
  }

  @Test
  void message_costsAFollowerNoReadAndNoDeletion() {
    follower.roomToWait = Long.MAX_VALUE;
    applyAsRound(sending(Letter.none("x", "y"))); // The first record and the first count read.
    int reads = node.database.gets;
    int deletions = node.database.deletes;

    applyAsRound(sending(Letter.none("a", "b")));
    Letter letter = ask(Kind.NEXT, Letter.none("a", "b"));
    applyAsRound(delivering(letter));
    applyAsRound(bare(Kind.SETTLE, letter.mark()));
    follower.timeOut();

    assertThat(node.database.gets).isEqualTo(reads);
    assertThat(node.database.deletes).isEqualTo(deletions);
    assertThat(follower.snapshot()).isEqualTo(reading.snapshot());
  }

  @Test
  void forgetting_costsAFollowerNoRead() {
    Letter pair = Letter.none("a", "b");
    applyAsRound(sending(pair));
    applyAsRound(delivering(ask(Kind.NEXT, pair)));
    applyAsRound(bare(Kind.SETTLE, ask(Kind.MARKS, pair)));
    int reads = node.database.gets;

    for (Kind kind : List.of(Kind.RETIRE, Kind.FORGET, Kind.FADE, Kind.FADE)) {
      applyAsRound(step(kind, ask(Kind.MARKS, pair)));
    }

    assertThat(node.database.gets).isEqualTo(reads);
    assertThat(ask(Kind.MARKS, pair).stage()).isEqualTo(Letter.Stage.ABSENT);
    assertThat(follower.snapshot()).isEqualTo(reading.snapshot());
  }

  @Test
  void firstLetter_isTurnedAway_whenItsRoundHasRaisedTheFloorAboveIt() {
    follower.roomToWait = Long.MAX_VALUE;
    applyAsRound(sending(Letter.none("a", "b"), Letter.none("x", "y")));
    Letter other = ask(Kind.NEXT, Letter.none("x", "y"));
    applyAsRound(delivering(other), bare(Kind.SETTLE, other.mark()));

    applyAsRound(
        bare(Kind.FORGET, other.mark()), delivering(ask(Kind.NEXT, Letter.none("a", "b"))));

    assertThat(ask(Kind.MARKS, Letter.none("a", "b")).number()).isZero();
    assertThat(follower.snapshot()).isEqualTo(reading.snapshot());
  }

  @Test
  void storedLetter_staysDeleted_whenItsPairBeginsAgainBeforeTheNextWrite() {
    Letter pair = Letter.none("a", "b");
    applyAsRound(sending(pair));
    follower.roomToWait = Long.MAX_VALUE;
    Letter stored = ask(Kind.NEXT, pair).mark();
    applyAsRound(bare(Kind.SETTLE, stored), bare(Kind.FORGET, stored));
    applyAsRound(sending(pair));
    Letter again = ask(Kind.NEXT, pair).mark();

    applyAsRound(bare(Kind.SETTLE, again));

    assertThat(again.number()).isOne();
    assertThat(follower.snapshot()).isEqualTo(reading.snapshot());
  }

  @Test
  void deletionOfANewRow_isWritten_whenItsEntryIsSpilled() {
    Overlay rows = new Overlay();
    byte[] address = Layout.prefix(1, 1, TEXT.encode("a"));
    rows.insert(address, new byte[0]);
    rows.begin(true);
    rows.delete(address);

    // A spill writes the rows as they were before the entry, and then this copy.
    assertThat(rows.copy().changeOf(address)).returns(false, Overlay.Change::isNew);
  }

  @Test
  void marks_areCountedApartAndHiddenFromReaders() {
    List<byte[]> records = new ArrayList<>();
    Changes withMarks = new Changes(true);
    for (Changes changes : List.of(new Changes(), withMarks)) {
      var payroll =
          TestReplica.step(
              state -> {
                for (int i = 0; i < 5_000; i++) {
                  state.of(KEYS.get(i / 3 % 2)).send("p" + i, "pay");
                }
              });
      ApplyContext context = reading.command(0, 1);
      recorder(reading).draft().run(context, payroll, false, changes);
      records.add(changes.endCommand());
    }

    assertThat(withMarks.markBytes()).isEqualTo(records.get(1).length - records.get(0).length);
    assertThat(withMarks.takesMark()).isFalse();
    assertThat(seenIn(records.get(1))).isEqualTo(seenIn(records.get(0)));
  }

  @Test
  void mark_standsInTheFieldThatReleasedReadersIgnore() {
    Changes changes = new Changes(true);
    var command = TestReplica.step(state -> state.of("a").send("b", "c"));

    recorder(reading).draft().run(reading.command(0, 1), command, false, changes);

    assertThat(changes.endCommand()).containsExactly(0, 1, 'a', 1, 0, 4, 1, 'b', 1, 'c');
  }

  private static List<String> seenIn(byte[] record) {
    List<String> seen = new ArrayList<>();
    Changes.read(
        record,
        (kind, key, first, second) ->
            seen.add(
                kind + " " + List.of(key, first, second).stream().map(Arrays::toString).toList()));
    return seen;
  }
}
