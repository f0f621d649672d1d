package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.RejectCause;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.commands.recording.Suspension.Stage;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;

/** The rules of the messages between keys, with the test in the place of the relay. */
class RowsPostTest {

  private static final KeyRange ALL = new KeyRange(TestNode.KEYS, 0, -1);
  private static final KeyRange UPPER = new KeyRange(TestNode.KEYS, Long.MIN_VALUE, -1);
  private static final String LARGE = "x".repeat(60_000);

  private final TestNode node = new TestNode();
  private Partition sender = new Partition(1);
  private final Partition target = new Partition(2);

  private final class Partition {
    final TestReplica replica;
    final Post post;

    Partition(long id) {
      var context = new OfflinePost(TestNode.context(id).spec(), () -> TestNode.KEYS, TEXT);
      replica = node.start(context);
      post = Objects.requireNonNull(context.post());
    }

    void send(String from, String to, String... commands) {
      replica.apply(state -> List.of(commands).forEach(each -> state.of(from).send(to, each)));
    }

    int take(Kind kind, Letter... letters) {
      return Post.take(post, replica.nextEntry(), new Packet(kind, List.of(letters)), place -> {});
    }

    void suspension(long id, Stage stage, long millis) {
      replica.millis = millis;
      take(Kind.SUSPEND, new Suspension("a", "Slow", id, stage, 0, 0, 0).asLetter());
      replica.end();
    }

    List<Letter> waiting() {
      return post.scan(ALL, null, Integer.MAX_VALUE, Long.MAX_VALUE).letters();
    }

    Letter ask(Kind kind, Letter letter) {
      return post.query(new Packet(kind, List.of(letter))).get(0);
    }

    Post.Backlog backlog() {
      return Objects.requireNonNull(post.backlog());
    }
  }

  private static List<String> commands(List<Letter> letters) {
    return letters.stream().map(each -> TEXT.decode(each.body(), 0, each.body().length)).toList();
  }

  @Test
  void target_takesEachLetterOnceAndInOrder() {
    sender.send("a", "b", "1", "2", "3");
    List<Letter> sent = sender.waiting();

    assertThat(target.take(Kind.DELIVER, sent.get(1))).isEqualTo(Post.MISFIT);
    assertThat(target.take(Kind.DELIVER, sent.get(0), sent.get(2))).isEqualTo(Post.MISFIT);
    assertThat(target.take(Kind.DELIVER, sent.get(0), sent.get(1))).isEqualTo(Post.DONE);
    assertThat(target.take(Kind.DELIVER, sent.get(1), sent.get(2))).isEqualTo(Post.MISFIT);
    target.replica.owned = key -> false;
    assertThat(target.take(Kind.DELIVER, sent.get(2))).isEqualTo(Post.MISFIT);
    target.replica.owned = key -> true;
    assertThat(target.take(Kind.DELIVER, sent.get(2))).isEqualTo(Post.DONE);
  }

  @Test
  void suspension_survivesASnapshotAndLateChangesOfAnEarlierOne() throws IOException {
    sender.suspension(1, Stage.HANGING, 0);
    sender.suspension(2, Stage.HANGING, 0);
    List.of(Stage.RETURNED, Stage.RESUMED).forEach(late -> sender.suspension(1, late, 0));
    sender.suspension(2, Stage.EXPIRED, 0);
    assertThat(((RowsMachine<?, ?, ?>) target.replica.machine).recorder().suspensionOf("a"))
        .isNull();

    target.replica.restore(1, sender.replica.snapshot());

    assertThat(((RowsMachine<?, ?, ?>) target.replica.machine).recorder().suspensionOf("a"))
        .isEqualTo(new Suspension("a", "Slow", 2, Stage.HANGING, Long.MAX_VALUE, 1, 0));
  }

  @Test
  void suspension_leavesNothing_afterAnHour() {
    sender.suspension(1, Stage.HANGING, 0);
    sender.suspension(1, Stage.RESUMED, 0);
    sender.suspension(1, Stage.RETURNED, 0);
    assertThat(
            ((RowsMachine<?, ?, ?>) sender.replica.machine).recorder().suspensions().nextMillis())
        .isEqualTo(3_600_000);

    sender.suspension(1, Stage.EXPIRED, 3_600_000);

    assertThat(node.rows()).isZero();
  }

  @Test
  void settlement_deletesTheBodiesAndLeavesOneMark() {
    sender.send("a", "b", "1", "2", "3");
    List<Letter> sent = sender.waiting();

    sender.take(Kind.SETTLE, sent.get(1));
    assertThat(commands(sender.waiting())).containsExactly("3");
    sender.take(Kind.SETTLE, sent.get(2), sent.get(0));
    sender.replica.end();

    assertThat(sender.backlog()).isEqualTo(Post.Backlog.NONE);
    assertThat(node.rows()).isOne();
    assertThat(sender.replica.content()).isEmpty();
  }

  private Letter advance(Kind step, Letter pair) {
    target.take(step, target.ask(Kind.MARKS, pair));
    return target.ask(Kind.MARKS, pair);
  }

  @Test
  void forgottenPair_leavesOnlyTheFloor() throws IOException {
    sender.replica.millis = 0x1234;
    sender.send("a", "b", "1");
    Letter letter = sender.waiting().get(0);
    target.take(Kind.DELIVER, letter);
    sender.take(Kind.SETTLE, letter);

    sender.take(Kind.FORGET, advance(Kind.RETIRE, letter));
    advance(Kind.FADE, letter);
    advance(Kind.FADE, letter);

    byte[] snapshot = target.replica.end().snapshot();
    assertThat(sender.replica.end().snapshot()).isEqualTo(snapshot).hasSize(39);
    assertThat(HexFormat.of().formatHex(snapshot, 8, 29))
        .isEqualTo("04" + "00000001" + "0000000000000000" + "0000000000001234");
    assertThat(node.rows()).isZero();
    Partition restored = new Partition(3);
    restored.replica.restore(1, snapshot);
    assertThat(restored.take(Kind.DELIVER, letter)).isEqualTo(Post.MISFIT);
  }

  @Test
  void sender_looksForNoRows_whenItIsAskedWithARetiredMark() {
    sender.replica.apply(state -> state.of("a").put("balance", TEXT, "0"));
    sender.send("a", "b", "1");
    Letter mark = sender.waiting().get(0).mark();

    assertThat(sender.ask(Kind.LAST_SENT, mark).body()).hasSize(1);
    Letter last = sender.ask(Kind.LAST_SENT, mark.inStage(Letter.Stage.RETIRED, 0));
    assertThat(last.body()).isEmpty();
    assertThat(last.matches(mark)).isTrue();
  }

  @ParameterizedTest
  @ValueSource(longs = {-1_000, -1, 0, 999, 1_000, 1_999})
  void sender_keepsAPair_untilItsLetterIsSettled(long millis) {
    sender.replica.millis = millis;
    sender.send("a", "b", "1");
    Letter mark = sender.waiting().get(0).mark();
    sender.replica.millis = millis + 1_000;
    sender.send("c", "b", "later");

    sender.take(Kind.FORGET, mark);
    assertThat(sender.ask(Kind.LAST_SENT, mark).number()).isOne();

    sender.take(Kind.SETTLE, mark);
    sender.take(Kind.FORGET, mark);
    assertThat(sender.ask(Kind.LAST_SENT, mark).number()).isZero();
  }

  @Test
  void floor_isCoveredByTheDigestAndTakenOverByTheChildOfASplit() throws IOException {
    Letter pair = Letter.none("a", "b");
    List<Long> hashes = new ArrayList<>();
    for (long millis : List.of(10L, 20L)) {
      target.take(Kind.DELIVER, pair.followedBy(millis, new byte[1]));
      List.of(Kind.RETIRE, Kind.FADE, Kind.FADE).forEach(step -> advance(step, pair));
      hashes.add(target.replica.hashes.get(target.replica.hashes.size() - 1));
    }
    TestReplica part = new TestReplica(target.replica.machine.split(UPPER));
    target.replica.end();
    Partition child = new Partition(3);
    child.replica.restore(1, part.snapshot());

    assertThat(hashes).doesNotHaveDuplicates();
    assertThat(child.ask(Kind.MARKS, pair).sentAt()).isEqualTo(20);
  }

  @Test
  void letter_mayBeForgotten_whenItsPairHasBegunAgainAtTheTarget() {
    Letter first = Letter.none("a", "b").followedBy(10, new byte[1]);
    Letter third = first.followedBy(10, new byte[1]).followedBy(10, new byte[1]);

    assertThat(third.mayBeForgottenBy(first.none().followedBy(11, new byte[1]))).isTrue();
    assertThat(third.mayBeForgottenBy(first)).isFalse();
  }

  @Test
  void reset_fails_whenTheMarkWasRetiredAfterItWasRead() {
    Letter letter = Letter.none("a", "b").followedBy(0, new byte[1]);
    target.take(Kind.DELIVER, letter);
    advance(Kind.RETIRE, letter);

    assertThat(target.take(Kind.RESET, letter.mark(), letter.none())).isEqualTo(Post.MISFIT);
  }

  @Test
  void resetOfSeveralPairs_hasNoEffect_whenAnyMarkHasChanged() {
    Letter first = Letter.none("a", "b").followedBy(5, new byte[1]);
    Letter second = Letter.none("c", "b").followedBy(5, new byte[1]);
    target.take(Kind.DELIVER, second);

    assertThat(
            target.take(Kind.RESET, first.none(), first.opening(), second.none(), second.opening()))
        .isEqualTo(Post.MISFIT);
    assertThat(target.ask(Kind.MARKS, first).isLive()).isTrue();
    assertThat(target.take(Kind.DELIVER, second)).isEqualTo(Post.MISFIT);
  }

  @Test
  void numbersThatARestoredSenderUsesAgain_areNeitherDeliveredNorSettled() throws IOException {
    sender.send("a", "b", "old");
    byte[] backup = sender.replica.end().snapshot();
    sender.send("a", "b", "lost");
    target.take(Kind.DELIVER, sender.waiting().toArray(Letter[]::new));
    sender = new Partition(3);
    sender.replica.restore(1, backup).millis = 5;
    sender.send("a", "b", "new", "newer");
    Letter mark = target.ask(Kind.MARKS, Letter.none("a", "b"));

    sender.take(Kind.SETTLE, mark);

    assertThat(commands(sender.waiting())).containsExactly("old", "new", "newer");
    assertThat(target.take(Kind.DELIVER, sender.waiting().get(2))).isEqualTo(Post.MISFIT);
    Letter next = sender.ask(Kind.NEXT, mark);
    assertThat(commands(List.of(next))).containsExactly("new");
    assertThat(target.take(Kind.RESET, mark, next.before())).isEqualTo(Post.DONE);
    assertThat(target.take(Kind.DELIVER, next)).isEqualTo(Post.DONE);
    assertThat(target.take(Kind.RESET, mark, next.before())).as("late").isEqualTo(Post.MISFIT);
  }

  @Test
  void restoredSender_keepsItsNewLetter_whenAClockWasOnceAhead() throws IOException {
    sender.replica.millis = 1_000_000;
    sender.send("a", "b", "while the clock was ahead");
    byte[] backup = sender.replica.end().snapshot();
    sender.replica.millis = 10;
    sender.send("a", "b", "lost");
    target.take(Kind.DELIVER, sender.waiting().toArray(Letter[]::new));
    sender = new Partition(3);
    sender.replica.restore(1, backup).millis = 20;
    sender.send("a", "b", "new");

    // A redelivery settles all letters before the next letter.
    Letter next = sender.ask(Kind.NEXT, target.ask(Kind.MARKS, Letter.none("a", "b")));
    sender.take(Kind.RESUME, next.before());

    assertThat(commands(sender.waiting())).containsExactly("new");
  }

  @Test
  void stalledPair_holdsBackOnlyItsLaterLetters_untilItIsResumed() {
    sender.send("a", "b", "1", "2");
    sender.take(Kind.STALL, sender.waiting().get(1));
    sender.post.takeDue();
    sender.send("a", "b", "3");
    sender.send("a", "c", "other");

    assertThat(commands(Objects.requireNonNull(sender.post.takeDue()))).containsExactly("other");
    assertThat(commands(sender.waiting())).containsExactly("1", "other");
    assertThat(sender.backlog().stalledPairs()).isOne();
    sender.take(Kind.RESUME, Letter.none("a", "b"));
    assertThat(commands(Objects.requireNonNull(sender.post.takeDue())))
        .containsExactly("1", "2", "3");
    assertThat(sender.waiting()).hasSize(4);
    assertThat(sender.backlog().stalledPairs()).isZero();
  }

  @Test
  void refusedEntry_sendsNothing() {
    sender.send("a", "b", "kept");
    sender.replica.owned = "a"::equals;

    assertThatThrownBy(
            () ->
                sender.replica.entry(
                    List.of(
                        TestReplica.step(state -> state.of("a").send("b", "undone")),
                        TestReplica.step(state -> state.of("foreign")))))
        .isInstanceOf(KeyNotOwnedException.class);
    sender.send("a", "b", "next");

    assertThat(commands(Objects.requireNonNull(sender.post.takeDue())))
        .containsExactly("kept", "next");
    assertThat(sender.waiting()).map(Letter::number).containsExactly(1L, 2L);
    assertThat(sender.backlog().messages()).isEqualTo(2);
  }

  @Test
  void fullBacklog_declinesCallersForThatTargetOnly_afterARestart() {
    sender.send("a", "b", IntStream.range(0, 30).mapToObj(i -> LARGE).toArray(String[]::new));
    sender.replica.end().close();
    sender = new Partition(1);

    assertThatThrownBy(
            () ->
                sender.replica.apply(
                    state -> {
                      state.of("a").put("debit", TEXT, "made");
                      try {
                        state.of("a").send("b", "more");
                      } catch (RuntimeException caught) {
                        state.of("a").put("caught", TEXT, caught.toString());
                      }
                    }))
        .isInstanceOfSatisfying(
            Declined.class,
            e -> assertThat(e.rejection()).isEqualTo(RejectCause.MESSAGE_BACKLOG_FULL));
    assertThat(sender.replica.content()).isEmpty();
    sender.send("a", "c", "elsewhere");
    sender.replica.bounded = false;
    sender.send("a", "b", "delivered");
    sender.replica.bounded = true;
    sender.take(Kind.SETTLE, sender.waiting().get(12));
    sender.send("a", "b", "room again");
    assertThat(sender.backlog().messages()).isEqualTo(20);
  }

  @Test
  void largeMessage_isDeclined() {
    assertThatThrownBy(() -> sender.send("a", LARGE, ""))
        .isInstanceOfSatisfying(
            Declined.class,
            e -> assertThat(e.rejection()).isEqualTo(RejectCause.MESSAGE_TOO_LARGE));
    assertThat(sender.post.backlog()).isNull();
  }

  @Test
  void query_cannotSend() {
    assertThatThrownBy(
            () ->
                sender.replica.machine.query(
                    TestReplica.step(state -> state.of("a").send("b", ""))))
        .hasMessageContaining("a query can only read");
  }

  @Test
  void letters_followTheirSender_acrossASplitAMergeAndACrash() throws IOException {
    IntStream.range(0, 20).forEach(i -> sender.send("k" + i, "half \ud800", "m" + i));
    List<String> all = commands(sender.waiting());
    sender.replica.index++;
    TestReplica part = new TestReplica(sender.replica.machine.split(UPPER));
    sender.replica.end();
    Partition child = new Partition(3);
    child.replica.restore(1, part.snapshot());
    part.close();

    assertThat(child.waiting()).isNotEmpty().allMatch(each -> UPPER.contains(each.from()));
    assertThat(sender.backlog().messages()).isEqualTo(20 - child.backlog().messages());
    TestReplica source = node.temporary().restore(2, child.replica.snapshot());
    sender.replica.index++;
    sender.replica.machine.merge(source.machine, UPPER);
    source.close();
    sender.replica.end();
    child.replica.close();
    node.factory.discard(TestNode.context(3));
    assertThat(sender.backlog().messages()).isEqualTo(20);
    node.catalog.flush();
    node.crash(0);

    assertThat(commands(new Partition(1).waiting())).isEqualTo(all);
    assertThat(node.rows()).as("a letter and a mark for each pair").isEqualTo(40);
  }

  @Test
  void scan_passesFewRowsAtATime() {
    sender.replica.bounded = false;
    sender.send("a", "b", IntStream.range(0, 5_000).mapToObj(i -> "").toArray(String[]::new));
    sender.send("a", "c", "wanted");
    long position = TestNode.KEYS.position("c");
    KeyRange onlyC = new KeyRange(TestNode.KEYS, position, position);

    Post.Page first = sender.post.scan(onlyC, null, 10, 1_000);
    Post.Page second = sender.post.scan(onlyC, first.last(), 10, 1_000);
    Post.Page third = sender.post.scan(onlyC, second.last(), 10, 1_000);

    assertThat(first.letters()).isEmpty();
    assertThat(commands(third.letters())).containsExactly("wanted");
    assertThat(third.last()).isNull();
  }

  @Test
  void backlog_namesTheOldestLetter() {
    for (int second = 1; second <= 300; second++) {
      sender.replica.millis = 1_000L * second;
      sender.send("a", "b", "");
    }
    sender.take(Kind.SETTLE, sender.waiting().get(99));
    assertThat(sender.backlog()).isEqualTo(new Post.Backlog(200, 0, 101_000));
    sender.take(Kind.SETTLE, sender.waiting().get(199));
    assertThat(sender.backlog()).isEqualTo(Post.Backlog.NONE);
  }

  @Test
  void formats_keepTheirBytes() {
    sender.replica.millis = 7;
    sender.send("a", "b", "m");
    String mark = "0000000000000001" + "0000000000000007" + "0000000000000000" + "85fc82ef93f39973";

    assertThat(HexFormat.of().formatHex(sender.replica.end().snapshot()))
        .isEqualTo(
            "52414654524f57530200000001000000000000000000d61d97c3"
                + "0301010161020d00000001620000000000000001"
                + "21"
                + mark
                + "6d"
                + "0302010161020d00000001620000000000000000"
                + "20"
                + mark
                + "00cf4a6d5d");
    assertThat(HexFormat.of().formatHex(new Packet(Kind.ANSWER, sender.waiting()).encode()))
        .isEqualTo(
            "ff52616674506f7374fe9d41c6e2b801"
                + "0b00000001"
                + "000000010061"
                + "000000010062"
                + mark
                + "000000016d");
    assertThat(sender.replica.hashes).containsExactly(-1929277548063085060L);
  }
}
