package org.raftactors.state.internal.rows;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.raftactors.PlainCodecs.TEXT;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.KeyNotOwnedException;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Forwarding;
import org.raftactors.internal.commands.post.OfflinePost;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.post.Relay;
import org.raftactors.internal.commands.post.SendWindows;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;

/** Counts the work of a real relay over real rows, with the test in the place of the cluster. */
class RelayWorkTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final KeyRange ALL = new KeyRange(TestNode.KEYS, 0, -1);
  private static final String REFUSED = "refused";

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  private static final class Partition {
    final TestReplica replica;
    final Post post;

    Partition(TestNode node) {
      this(node, false);
    }

    Partition(TestNode node, boolean records) {
      var context = new OfflinePost(TestNode.context(1).spec(), () -> TestNode.KEYS, TEXT);
      replica = records ? node.startRecorder(context) : node.start(context);
      post = Objects.requireNonNull(context.post());
    }

    void send(String from, String to, String command) {
      replica.apply(state -> state.of(from).send(to, command));
    }

    /** Forgets a pair whose last letter was sent at a time. */
    void raiseFloor(long millis) {
      Letter mark = new Letter("ended", "payee", 1, millis, 0, 1).inStage(Letter.Stage.ALONE, 0);
      post.apply(replica.nextEntry(), new Packet(Kind.DELIVER, List.of(mark)));
      post.apply(replica.nextEntry(), new Packet(Kind.FADE, List.of(mark)));
      replica.end();
    }
  }

  /** A sender and its relay. One state stands for all target partitions. */
  private static final class Scene implements Relay.Host, Carrier {
    final TestNode node = new TestNode();
    final Partition sender;
    final Partition target = new Partition(new TestNode());
    final List<String> applied = new ArrayList<>();
    private final ArrayDeque<Runnable> mailbox = new ArrayDeque<>();
    private final int partitionBits;
    private final Relay relay;
    ArrayDeque<Runnable> timers = mailbox;
    int settlements;
    int roundTrips;
    int stalls;
    boolean stallsMisfit;

    final ArrayDeque<Runnable> minutes = new ArrayDeque<>();
    boolean refuses = true;
    boolean losesSettlements;
    int resetsThatComeTooLate;
    int mostInTime = Integer.MAX_VALUE;
    Duration longestPause = Duration.ZERO;
    final ArrayDeque<Integer> nextVerdicts = new ArrayDeque<>();

    Scene(int partitionBits) {
      this(partitionBits, false);
    }

    Scene(int partitionBits, boolean records) {
      this.sender = new Partition(node, records);
      this.partitionBits = partitionBits;
      relay =
          new Relay(
              this,
              sender.post,
              this,
              Posts.get(KIT.system()),
              new SendWindows(() -> 0, () -> {}),
              true,
              1 << 20);
    }

    void endBatch() {
      sender.replica.end();
      relay.batchEnded(sender.post.takeDue(), Objects.requireNonNull(sender.post.backlog()));
    }

    /** Begins as a new leader does, which knows no letters. */
    void takeOver() {
      sender.replica.end();
      sender.post.takeDue();
      relay.batchEnded(null, Objects.requireNonNull(sender.post.backlog()));
    }

    void drain() {
      do {
        endBatch();
      } while (step());
    }

    void passMinute() {
      assertThat(minutes).hasSize(1);
      minutes.remove().run();
      drain();
    }

    List<Letter> stalledAt() {
      return sender.post.query(new Packet(Kind.LIST_STALLED, List.of()));
    }

    int operate(Kind kind, Letter... marks) {
      return propose("", Body.carrying(kind, List.of(marks))).toCompletableFuture().join();
    }

    /** Answers all requests that are in flight. */
    boolean step() {
      roundTrips++;
      for (int left = mailbox.size(); left > 0; left--) {
        mailbox.remove().run();
      }
      return !mailbox.isEmpty();
    }

    @Override
    public boolean leads() {
      return true;
    }

    @Override
    public long partition() {
      return 1;
    }

    @Override
    public long wallClockMillis() {
      return Objects.requireNonNull(sender.post.backlog()).oldestMillis();
    }

    @Override
    public void when(CompletionStage<Runnable> next) {
      var unused = next.thenAccept(mailbox::add);
    }

    @Override
    public void after(Duration delay, Runnable next) {
      longestPause = delay.compareTo(longestPause) > 0 ? delay : longestPause;
      (delay.toMinutes() == 1 ? minutes : timers).add(next);
    }

    @Override
    public void stalled(Letter letter, String reason) {
      stalls++;
    }

    @Override
    public KeyRange rangeOf(String key) {
      long within = -1L >>> partitionBits;
      long position = TestNode.KEYS.position(key);
      return new KeyRange(TestNode.KEYS, position & ~within, position | within);
    }

    @Override
    public CompletionStage<Integer> propose(String key, Body body) {
      Packet packet = Objects.requireNonNull(body.packet());
      if (packet.kind() == Kind.RESET && resetsThatComeTooLate-- > 0) {
        target.raiseFloor(0);
      }
      if (!nextVerdicts.isEmpty()) {
        return completedStage(nextVerdicts.remove());
      } else if (body.commands().size() > mostInTime) {
        return completedStage(Post.MISFIT - mostInTime);
      } else if (stallsMisfit && packet.kind() == Kind.STALL) {
        return completedStage(Post.MISFIT);
      } else if (losesSettlements && packet.kind() == Kind.SETTLE) {
        return CompletableFuture.failedStage(new IllegalStateException("lost"));
      }
      settlements += packet.kind() == Kind.SETTLE ? 1 : 0;
      Partition owner =
          packet.kind() == Kind.DELIVER || packet.kind() == Kind.RESET ? target : sender;
      List<String> commands =
          body.commands().stream()
              .map(each -> TEXT.decode(each.bytes(), each.offset(), each.length()))
              .toList();
      int verdict =
          Post.take(
              owner.post,
              owner.replica.nextEntry(),
              packet,
              place -> {
                if (refuses && commands.get(place).equals(REFUSED)) {
                  throw new KeyNotOwnedException("foreign");
                }
              });
      owner.replica.end();
      if (verdict == Post.DONE) {
        applied.addAll(commands);
      }
      return completedStage(verdict);
    }

    @Override
    public CompletionStage<List<Letter>> read(String key, Packet query) {
      return completedStage((query.kind() == Kind.NEXT ? sender : target).post.query(query));
    }

    @Override
    public boolean isEven() {
      return true;
    }
  }

  @Test
  void healthyMessage_doesNotWaitForEachRefusedMessageAfterIt() {
    Scene scene = new Scene(0);
    scene.sender.send("payer", "payee", "healthy");
    IntStream.range(0, 300).forEach(i -> scene.sender.send("k" + i, "payee", REFUSED));
    scene.endBatch();

    boolean goesOn = true;
    while (goesOn && scene.applied.isEmpty()) {
      goesOn = scene.step();
    }

    assertThat(scene.applied).containsExactly("healthy");
    assertThat(scene.roundTrips).isLessThan(4);
  }

  @Test
  void restOfADividedDelivery_arrives_whenItsFirstPartFailsOnlyOnce() {
    Scene scene = new Scene(0);
    scene.sender.send("payer", "payee", "ends the first scan");
    scene.drain();
    IntStream.range(0, 5).forEach(i -> scene.sender.send("k" + i, "payee", "m" + i));
    scene.nextVerdicts.addAll(List.of(Post.MISFIT - 2, 0));

    scene.drain();

    assertThat(scene.applied).hasSize(6).doesNotHaveDuplicates();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 5})
  void backlogBehindASlowRefusal_arrivesInOrder_withoutPauses(int mostInTime) {
    Scene scene = new Scene(0);
    scene.mostInTime = mostInTime;
    scene.sender.send("payer", "a", REFUSED);
    scene.sender.send("payer", "a", "held back");
    List<String> backlog = IntStream.range(0, 1_000).mapToObj(i -> "m" + i).toList();
    backlog.forEach(each -> scene.sender.send("payer", "b", each));
    scene.takeOver();

    scene.drain();

    assertThat(scene.applied).isEqualTo(backlog);
    assertThat(scene.stalledAt()).extracting(Letter::to).containsExactly("a");
    assertThat(scene.longestPause).isLessThan(Duration.ofMillis(100));
  }

  @Test
  void slowPairThatKeepsSending_doesNotStarveThePairsBehindIt() {
    Scene scene = new Scene(0);
    scene.mostInTime = 1;
    IntStream.range(0, 4).forEach(i -> scene.sender.send("payer", "a", "slow"));
    scene.takeOver();
    scene.step();
    scene.step();
    scene.sender.send("payer", "b", "patient");
    scene.takeOver();

    int replaced = 0;
    for (int round = 0; round < 300; round++) {
      for (; replaced < scene.applied.size(); replaced++) {
        scene.sender.send("payer", "a", "slow");
      }
      scene.endBatch();
      scene.step();
    }

    assertThat(scene.applied).containsOnlyOnce("patient");
  }

  @Test
  void healthyMessages_areDelivered_whileRefusedMessagesKeepComing() {
    Scene scene = new Scene(0);
    for (int round = 0; round < 300; round++) {
      scene.sender.send("good" + round, "payee", "healthy");
      scene.sender.send("bad" + round, "payee", REFUSED);
      scene.endBatch();
      scene.step();
      scene.step();
    }

    assertThat(scene.applied)
        .as(
            "healthy messages delivered after %d round trips and %d stalls",
            scene.roundTrips, scene.stalls)
        .hasSizeGreaterThan(280);
  }

  /** A node with an outdated map may send the stall to a partition that lacks the sender's key. */
  @Test
  void stall_isReported_whenItIsStored() {
    Scene scene = new Scene(0);
    scene.stallsMisfit = true;
    scene.sender.send("payer", "payee", REFUSED);
    scene.endBatch();
    IntStream.range(0, 20).forEach(i -> scene.step());
    assertThat(scene.stalls).isZero();

    scene.stallsMisfit = false;
    IntStream.range(0, 20).forEach(i -> scene.step());
    assertThat(scene.stalls).isOne();
  }

  @Test
  void pair_isNamedAsLate_untilItsMessageHasArrived() {
    Posts posts = Posts.get(KIT.system());
    Forwarding.Pair pair = new Forwarding.Pair(1, "patient", "slow");
    Scene scene = new Scene(0);
    scene.sender.replica.millis = 1_000;
    scene.sender.send(pair.from(), pair.to(), "m");
    scene.endBatch();

    assertThat(posts.latePairs(10_999)).doesNotContain(pair);
    assertThat(posts.latePairs(11_000)).contains(pair);
    scene.drain();
    assertThat(posts.latePairs(11_000)).doesNotContain(pair);
  }

  @Test
  void stalledPair_leavesRoomForOtherPairs() {
    Partition sender = new Partition(new TestNode());
    long share = TestNode.KEYS.position("shop") >>> 58;
    String neighbour =
        Stream.iterate(0, i -> i + 1)
            .map(i -> "k" + i)
            .filter(key -> TestNode.KEYS.position(key) >>> 58 == share)
            .findFirst()
            .orElseThrow();
    sender.send("fees", "shop", REFUSED);
    Packet stall = new Packet(Kind.STALL, sender.post.scan(ALL, null, 1, 1_000).letters());
    Post.take(sender.post, sender.replica.nextEntry(), stall, place -> {});

    assertThatCode(
            () ->
                IntStream.range(0, 10_000)
                    .forEach(i -> sender.send("fees", "shop", "x".repeat(60))))
        .hasMessageContaining("too many messages");

    assertThatCode(() -> sender.send("alice", neighbour, "healthy")).doesNotThrowAnyException();
  }

  @Test
  void newLeader_readsEachWaitingLetterAFewTimes_howeverManyTargetsThereAre() {
    Scene scene = new Scene(8);
    int letters = 5_000;
    IntStream.range(0, letters).forEach(i -> scene.sender.send("from" + i, "to" + i, "m"));
    scene.takeOver();

    boolean goesOn = true;
    while (goesOn) {
      goesOn = scene.step();
    }

    assertThat(scene.applied).hasSize(letters);
    assertThat(scene.node.database.steps / letters).as("rows read for each letter").isLessThan(20);
  }

  @Test
  void deliveredMessages_areSettledTogether_unlessTheyAreHeavy() {
    Scene scene = new Scene(0);
    scene.timers = new ArrayDeque<>();
    for (int i = 0; i < 20; i++) {
      scene.sender.send("payer" + i, "payee", "m");
      scene.endBatch();
      scene.step();
    }
    assertThat(scene.applied).hasSize(20);
    assertThat(scene.settlements).isZero();

    scene.timers.remove().run();
    scene.step();
    assertThat(scene.settlements).isOne();
    assertThat(Objects.requireNonNull(scene.sender.post.backlog()).messages()).isZero();

    scene.sender.send("payer", "payee", "m".repeat(32 << 10));
    scene.endBatch();
    scene.step();
    assertThat(scene.settlements).isEqualTo(2);
    assertThat(scene.timers).isEmpty();
  }

  /** Stalls a pair at the first of two messages, and then removes the cause. */
  private static Scene stalledAndFixed(boolean records) {
    Scene scene = new Scene(0, records);
    scene.sender.send("payer", "payee", REFUSED);
    scene.sender.send("payer", "payee", "later");
    scene.drain();
    assertThat(scene.stalledAt()).hasSize(1);
    scene.refuses = false;
    return scene;
  }

  @Test
  void stalledPair_waitsForAnOperator_withoutRecording() {
    assertThat(stalledAndFixed(false).minutes).isEmpty();
  }

  @Test
  void retry_deliversOnce_whenItsSettlementIsLost() {
    Scene scene = stalledAndFixed(true);
    Letter first = scene.stalledAt().get(0);
    scene.losesSettlements = true;
    scene.passMinute();
    assertThat(scene.applied).containsExactly(REFUSED);
    assertThat(scene.operate(Kind.RESET, first.none(), first.dropped())).isEqualTo(Post.MISFIT);

    scene.losesSettlements = false;
    scene.passMinute();
    assertThat(scene.applied).containsExactly(REFUSED, "later");
    assertThat(scene.stalledAt()).isEmpty();
  }

  @Test
  void retry_deliversAnOldLetter_whileTheFloorRises() {
    Scene scene = stalledAndFixed(true);
    scene.target.raiseFloor(scene.stalledAt().get(0).sentAt());
    scene.resetsThatComeTooLate = 100;
    scene.passMinute();
    assertThat(scene.applied).as("the attempts of one retry are bounded").isEmpty();

    scene.resetsThatComeTooLate = 5;
    scene.passMinute();
    assertThat(scene.applied).containsExactly(REFUSED, "later");
  }

  @Test
  void retry_leavesAnInterruptedDropToItsOperator() {
    Scene scene = stalledAndFixed(true);
    Letter first = scene.stalledAt().get(0);
    scene.operate(Kind.RESET, first.none(), first.dropped());
    scene.passMinute();
    assertThat(scene.applied).isEmpty();

    scene.operate(Kind.RESUME, first.dropped());
    scene.drain();
    assertThat(scene.applied).containsExactly("later");
  }

  @Test
  void hold_endsTheRetriesOfAStalledPair() {
    Scene scene = stalledAndFixed(true);
    scene.operate(Kind.HOLD, Letter.none("payer", "payee"));
    scene.passMinute();
    assertThat(scene.applied).isEmpty();

    scene.operate(Kind.RESUME, Letter.none("payer", "payee"));
    scene.drain();
    assertThat(scene.applied).containsExactly(REFUSED, "later");
  }

  @Test
  void hold_outlastsARetryThatIsUnderWay() {
    Scene scene = stalledAndFixed(true);
    scene.minutes.remove().run();
    scene.step();
    scene.operate(Kind.HOLD, Letter.none("payer", "payee"));
    scene.drain();
    scene.passMinute();
    assertThat(scene.applied).containsExactly(REFUSED);
  }

  @Test
  void hold_outlastsTheRefusalOfAnEarlierMessage() {
    Scene scene = new Scene(0, true);
    scene.sender.send("payer", "payee", REFUSED);
    scene.operate(Kind.HOLD, Letter.none("payer", "payee"));
    scene.sender.send("payer", "payee", "held");
    scene.drain();
    scene.refuses = false;
    scene.passMinute();
    assertThat(scene.applied).isEmpty();
  }
}
