package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.raftactors.PlainCodecs.TEXT;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

class ScheduledRowsTest {
  private static final KeyRange ALL = new KeyRange(TestNode.KEYS, 0, -1);

  private final TestNode node = new TestNode();
  private HeapShare share = HeapShare.of(1 << 20);

  /** A recording leader, with the test in the place of its shell and its relay. */
  private final class Leader {
    final TestReplica replica;
    final Post post;

    Leader(long partition) {
      var context = new OfflinePost(TestNode.context(partition).spec(), () -> TestNode.KEYS, TEXT);
      replica = new TestReplica(node.recording.create(context));
      post = ((RowsMachine<?, ?, ?>) replica.machine).post();
    }

    byte[] evaluate(Consumer<DiskState> command) {
      Changes changes = new Changes();
      ((RowsMachine<?, ?, ?>) replica.machine)
          .recorder()
          .draft()
          .run(replica.nextEntry(), TestReplica.step(command), replica.sender.isEmpty(), changes);
      return changes.endCommand();
    }

    void run(Consumer<DiskState> command) {
      ((RowsMachine<?, ?, ?>) replica.machine)
          .recorder()
          .redo(replica.nextEntry(), evaluate(command));
      replica.end();
    }

    void schedule(String key, String name, long millis) {
      run(state -> state.of(key).schedule(name, Instant.ofEpochMilli(millis), key + name));
    }

    void take(Kind kind, List<Letter> letters) {
      if (!letters.isEmpty()) {
        Post.take(post, replica.nextEntry(), new Packet(kind, letters), place -> {});
        replica.end();
        post.takeDue();
      }
    }

    void sendDue(long now) {
      replica.millis = now;
      for (int pages = 0; post.timetable().nextMillis() <= now; pages++) {
        assertThat(pages).isLessThan(1_000);
        take(Kind.DUE, post.timetable().findDue(now, share));
      }
    }

    List<String> sentAt(long now) {
      sendDue(now);
      List<Letter> sent = post.scan(ALL, null, Integer.MAX_VALUE, Long.MAX_VALUE).letters();
      take(Kind.SETTLE, sent);
      return sent.stream().map(it -> TEXT.decode(it.body(), 0, it.body().length)).toList();
    }
  }

  @Test
  void commands_areSentOnceInTheOrderOfTheirTimes_whenProposalsAreEarlyOrLost() {
    Leader leader = new Leader(1);
    leader.schedule("k", "a", 30);
    leader.schedule("k", "b", 20);
    leader.run(state -> state.of("k").schedule("c", Instant.ofEpochSecond(0, 30_000_001), "kc"));
    leader.run(state -> state.of("k").schedule("d", Instant.MIN, "kd"));
    leader.take(Kind.DUE, List.of(Letter.none("k", "k"), Letter.none("k", "k")));

    assertThat(leader.sentAt(19)).containsExactly("kd");
    assertThat(leader.post.timetable().nextMillis()).isEqualTo(20);
    assertThat(leader.post.timetable().findDue(30, share)).as("a lost proposal").hasSize(1);
    assertThat(leader.sentAt(30)).containsExactly("kb", "ka");
    assertThat(leader.sentAt(31)).containsExactly("kc");
    assertThat(leader.post.timetable().nextMillis()).isEqualTo(Long.MAX_VALUE);
    assertThat(node.rows()).as("only the pair's mark").isOne();
  }

  @Test
  void commands_followAModel_throughRestartsSplitsMergesAndRestores() throws IOException {
    SplittableRandom random = new SplittableRandom(1);
    Map<String, Long> model = new HashMap<>();
    Leader leader = new Leader(1);
    for (int round = 0; round < 12; round++) {
      long now = 100L * round;
      for (int i = 0; i < 400; i++) {
        String key = "k" + (i % 8 == 0 ? 0 : random.nextInt(700));
        String name = "/" + random.nextInt(key.equals("k0") ? 100 : 2);
        if (random.nextInt(5) == 0) {
          leader.run(state -> state.of(key).cancel(name));
          model.remove(key + name);
        } else {
          long time = now + random.nextInt(400);
          leader.schedule(key, name, time);
          model.put(key + name, time);
        }
        leader.post.timetable().findDue(now, share);
      }
      List<String> sent = new ArrayList<>();
      if (round % 4 == 1) {
        leader.replica.close();
        leader = new Leader(1);
      } else if (round % 4 == 2) {
        leader.replica.restore(leader.replica.index + 1, leader.replica.snapshot());
      } else if (round % 4 == 3) {
        KeyRange upper = new KeyRange(TestNode.KEYS, random.nextLong(), -1);
        TestReplica part = new TestReplica(leader.replica.machine.split(upper));
        leader.replica.machine.onKeyRange(new KeyRange(TestNode.KEYS, 0, upper.first() - 1));
        leader.replica.nextEntry();
        leader.replica.end();
        Leader child = new Leader(100 + round);
        child.replica.restore(1, part.snapshot()).machine.onKeyRange(upper);
        part.close();
        sent.addAll(leader.sentAt(now + 50));
        sent.addAll(child.sentAt(now + 50));
        assertThat(sent.stream().sorted()).isEqualTo(dueIn(model, now + 50));
        leader.replica.machine.merge(
            node.temporary().restore(1, child.replica.snapshot()).machine, upper);
        leader.replica.machine.onKeyRange(ALL);
        leader.replica.nextEntry();
        leader.replica.end();
      }
      sent.addAll(leader.sentAt(now + 99));
      assertThat(sent.stream().sorted()).isEqualTo(dueIn(model, now + 99));
      sent.forEach(model::remove);
    }
  }

  private static List<String> dueIn(Map<String, Long> model, long now) {
    return model.entrySet().stream()
        .filter(it -> it.getValue() <= now)
        .map(Map.Entry::getKey)
        .sorted()
        .toList();
  }

  @Test
  void snapshot_keepsCommands_whenTheStateHasNothingElse() throws IOException {
    Leader leader = new Leader(1);
    leader.schedule("k", "a", 5);
    Leader restored = new Leader(2);
    restored.replica.restore(9, leader.replica.snapshot());

    assertThat(restored.sentAt(5)).containsExactly("ka");
  }

  @Test
  void search_readsFewRows_whileAllLeadersStayWithinHalfOfTheShare() {
    share = HeapShare.of(2_048);
    List<Leader> leaders = IntStream.rangeClosed(1, 8).mapToObj(Leader::new).toList();
    for (Leader leader : leaders) {
      IntStream.rangeClosed(1, 2_500).forEach(i -> leader.schedule("k" + i, "", i));
      assertThat(leader.sentAt(1)).containsExactly("k1");
    }
    assertThat(share.used()).isBetween(512L, 1_024L);

    long before = node.database.steps;
    assertThat(leaders.get(0).sentAt(2)).containsExactly("k2");
    assertThat(node.database.steps - before).isLessThan(300);
    leaders.forEach(leader -> leader.post.timetable().forget());
    assertThat(share.used()).isZero();
  }

  @Test
  void dueCommands_leaveRoomForCallersAndWaitWhileTheirPairIsHeld() {
    Leader leader = new Leader(1);
    for (int i = 0; i < 40; i++) {
      String name = "n" + i;
      leader.run(state -> state.of("k").schedule(name, Instant.EPOCH, "x".repeat(40_000)));
    }
    leader.sendDue(1);
    leader.run(state -> state.of("payer").send("k", "credit"));
    assertThat(leader.sentAt(1)).hasSize(15).contains("credit");

    leader.take(Kind.HOLD, List.of(Letter.none("k", "k")));
    leader.schedule("other", "", 0);
    assertThat(leader.sentAt(1_000)).containsExactly("other");
    leader.take(Kind.RESUME, List.of(Letter.none("k", "k")));
    assertThat(leader.sentAt(11_000)).hasSize(14);
    assertThat(leader.sentAt(12_000)).hasSize(12);
  }

  @Test
  void dueCommands_wait_beforeTheirMessagesToOneKeyTakeTheRoomOfCallers() {
    Leader leader = new Leader(1);
    IntStream.range(0, 3_000).forEach(i -> leader.schedule("k" + i, "", 0));
    int renewed = 0;
    for (long now = 1_000; renewed < 3_000; now += 1_000) {
      assertThat(now).as("due commands go on").isLessThan(100_000);
      renewed += renew(leader, now);
      leader.run(state -> state.of("caller").send("counter", "number"));
      leader.take(Kind.SETTLE, leader.post.scan(ALL, null, 100, Long.MAX_VALUE).letters());
    }
    assertThat(renewed).isEqualTo(3_000);
  }

  @Test
  void dueCommands_goOn_whenATargetIsDownOrOnlyCallersHaveABacklog() {
    Leader leader = new Leader(1);
    for (int i = 0; i < 20; i++) {
      leader.run(state -> state.of("caller").send("busy", "x".repeat(40_000)));
    }
    var taken =
        Stream.of("busy", "counter").map(key -> TestNode.KEYS.position(key) >>> 54).toList();
    Stream.iterate(0, i -> i + 1)
        .map(i -> "k" + i)
        .filter(key -> !taken.contains(TestNode.KEYS.position(key) >>> 54))
        .limit(1_500)
        .forEach(key -> leader.schedule(key, "", 0));

    int renewed = renew(leader, 1_000);
    assertThat(renewed).isBetween(400, 1_000);
    assertThat(renew(leader, 10_999)).isZero();
    assertThat(leader.post.timetable().overdue()).isNotNull();
    assertThat(renewed + renew(leader, 11_200)).isEqualTo(1_500);
  }

  @Test
  void dueCommands_goOn_whenOnlyCallersKeepTheTargetOfAnEarlierCommandBusy() {
    Leader leader = new Leader(1);
    Runnable call =
        () -> leader.run(state -> state.of("caller").send("counter", "x".repeat(40_000)));
    IntStream.range(0, 10).forEach(i -> call.run());
    leader.schedule("a", "", 0);
    assertThat(renew(leader, 1_000)).isOne();

    leader.schedule("reservation", "", 0);
    int renewed = 0;
    for (long now = 2_000; now < 60_000; now += 1_000) {
      call.run();
      List<Letter> all = leader.post.scan(ALL, null, Integer.MAX_VALUE, Long.MAX_VALUE).letters();
      leader.take(Kind.SETTLE, all.stream().filter(it -> it.from().equals("a")).toList());
      leader.take(
          Kind.SETTLE, all.stream().filter(it -> it.from().equals("caller")).limit(1).toList());
      renewed += renew(leader, now);
    }
    assertThat(renewed).isOne();
  }

  @Test
  void dueCommands_areSentInSmallParts_whileTheyFail() {
    Leader leader = new Leader(1);
    IntStream.range(0, 400).forEach(i -> leader.schedule("first" + i, "", 0));
    IntStream.range(0, 4_000).forEach(i -> leader.schedule("k" + i, "", 2_000));
    leader.sendDue(1_000);
    leader.take(Kind.STALL, leader.post.scan(ALL, null, 400, Long.MAX_VALUE).letters());

    for (long now = 2_000; now < 4_000; now += 1_000) {
      leader.sendDue(now);
      List<Letter> sent = leader.post.scan(ALL, null, 4_000, Long.MAX_VALUE).letters();
      assertThat(sent).as("what a healthy message waits for").hasSizeBetween(1, 1_000);
      leader.take(now == 2_000 ? Kind.STALL : Kind.SETTLE, sent);
    }
    leader.sendDue(4_000);
    assertThat(leader.post.timetable().nextMillis()).as("after a fix").isEqualTo(Long.MAX_VALUE);
  }

  /** Delivers the due commands, each of which sends a message to one key, and counts them. */
  private int renew(Leader leader, long now) {
    leader.replica.millis = now;
    int renewed = 0;
    while (leader.post.timetable().nextMillis() <= now) {
      List<Letter> keys = leader.post.timetable().findDue(now, share);
      leader.take(Kind.DUE, keys);
      for (Letter key : keys) {
        leader.replica.sender = Optional.of(key.from());
        leader.run(state -> state.of(key.from()).send("counter", "x".repeat(400)));
        leader.replica.sender = Optional.empty();
      }
      List<Letter> all = leader.post.scan(ALL, null, Integer.MAX_VALUE, Long.MAX_VALUE).letters();
      leader.take(Kind.SETTLE, all.stream().filter(it -> it.from().equals(it.to())).toList());
      renewed += keys.size();
    }
    return renewed;
  }

  @Test
  void stalledPair_takesNoRoomFromItsNeighbours_untilItGoesOn() {
    long slice = TestNode.KEYS.position("bad") >>> 54;
    String healthy =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "k" + i)
            .filter(key -> TestNode.KEYS.position(key) >>> 54 == slice)
            .findFirst()
            .orElseThrow();
    Consumer<DiskState> transfer = state -> state.of("payer").send(healthy, "credit");
    Leader leader = new Leader(1);
    leader.run(
        state ->
            IntStream.range(0, 30).forEach(i -> state.of("bad").send("bad", "x".repeat(40_000))));
    leader.take(Kind.STALL, leader.post.scan(ALL, null, 1, Long.MAX_VALUE).letters());

    leader.schedule(healthy, "", 0);
    leader.run(transfer);
    assertThat(leader.sentAt(1)).containsExactlyInAnyOrder(healthy, "credit");

    leader.replica.close();
    Leader restarted = new Leader(1);
    restarted.run(transfer);
    assertThatThrownBy(() -> restarted.run(state -> state.of("bad").send("bad", "more")))
        .hasMessageContaining("too many messages");
    assertThatThrownBy(() -> restarted.replica.apply(transfer))
        .as("a bare command, which all releases must decide alike")
        .hasMessageContaining("too many messages");

    restarted.take(Kind.RESUME, List.of(Letter.none("bad", "bad")));
    assertThatThrownBy(() -> restarted.run(transfer)).hasMessageContaining("too many messages");
  }

  @Test
  void delay_beginsWhenACommandIsFoundDueAndEndsWhenItIsSent() {
    Leader leader = new Leader(1);
    leader.schedule("k", "past", 0);
    leader.schedule("k", "future", 90_000);

    leader.post.timetable().findDue(5_000, share);
    leader.post.timetable().findDue(7_000, share);
    assertThat(leader.post.timetable().overdue()).isEqualTo(new Post.Overdue("k", 5_000));

    leader.sendDue(8_000);
    assertThat(leader.post.timetable().overdue()).isNull();
  }

  @Test
  void badInput_isNamedAndChangesNothing() {
    Leader leader = new Leader(1);
    Instant now = Instant.EPOCH;
    byte[] changes =
        leader.evaluate(
            state -> {
              Rows rows = state.of("k");
              assertThatThrownBy(() -> rows.schedule("n".repeat(1_025), now, "c"))
                  .hasMessageContainingAll("name", "1025", "1024");
              assertThatThrownBy(() -> rows.schedule("n", Instant.MAX, "c"))
                  .hasMessageContainingAll(Instant.MAX.toString(), "9999-12-31");
              assertThatThrownBy(() -> rows.schedule("n", now, "c".repeat(65_405)))
                  .hasMessageContainingAll("65537", "65536");
            });
    assertThat(changes).isEmpty();
    var cancel = TestReplica.step(state -> state.of("k").cancel("n"));
    assertThatThrownBy(() -> leader.replica.machine.query(cancel)).hasMessageContaining("query");
    assertThatThrownBy(() -> node.startSender(2).call(cancel))
        .hasMessageContaining("need a recording leader");
  }
}
