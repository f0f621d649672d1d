package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.support.memory.HeapShare;

/** Counts the rows, entries and virtual time that many stalled pairs cost, mostly at two sizes. */
@Tag("long")
class StallWorkTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Duration MINUTE = Duration.ofMinutes(1);
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final int MANY = 4_000;
  private static final String FULL = "too many messages";
  private static final Letter LONG_PAIR = Letter.none("k0", "shop");

  private final StallScene scene = new StallScene(Posts.get(KIT.system()));

  @AfterEach
  void close() {
    scene.close();
  }

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  /** Lets the keys k0, k1 and so on each send a message that is refused. */
  private void stall(int pairs, IntFunction<String> target, IntFunction<Object> command) {
    scene.refuses = letter -> !letter.to().equals("sound");
    for (int i = 0; i < pairs; i++) {
      scene.send("k" + i, target.apply(i), command.apply(i));
      if (i % 200 == 199 || i == pairs - 1) {
        scene.endBatch();
        scene.pass(Duration.ofMillis(100));
      }
    }
    assertThat(scene.backlog().stalledPairs()).isEqualTo(pairs);
  }

  private void stallAtTheShop(int pairs) {
    stall(pairs, i -> "shop", i -> "order");
  }

  private static int indexOf(Letter letter) {
    return Integer.parseInt(letter.from().substring(1));
  }

  /** Fixes some pairs, and returns the milliseconds from their first arrival to their last. */
  private long drain(Predicate<Letter> fixed, int letters, Duration untilFirst) {
    scene.refuses = fixed.negate();
    scene.passUntil(() -> scene.arrivals > 0, untilFirst);
    assertThat(scene.arrivals).as("arrivals within %s", untilFirst).isPositive();
    scene.entries = 0;
    scene.failedEntries = 0;
    long millis = scene.passUntil(() -> scene.arrivals == letters, MINUTE);
    assertThat(scene.arrivals).isEqualTo(letters);
    scene
        .arrived
        .values()
        .forEach(
            numbers ->
                assertThat(numbers)
                    .isEqualTo(LongStream.rangeClosed(1, numbers.size()).boxed().toList()));
    return millis;
  }

  @ParameterizedTest
  @ValueSource(ints = {400, MANY})
  void failingRetries_keepTheirBudget_whenEachKeyStallsWithItself(int pairs) {
    stall(pairs, i -> "k" + i, i -> "expire");
    for (int minute = 0; minute < 3; minute++) {
      scene.entries = 0;
      scene.pass(MINUTE);
      assertThat(scene.entries).isBetween(1, 200);
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {400, MANY})
  void stallThatBeginsOrEnds_readsOnlyItsOwnRows(int pairs) {
    stallAtTheShop(pairs);
    int before = scene.rowsRead();
    scene.send("late", "shop", "order");
    scene.endBatch();
    scene.send("late", "shop", "queued behind it");
    scene.send("late", "sound", "healthy");
    scene.endBatch();
    scene.pass(SECOND);
    assertThat(scene.backlog().stalledPairs()).isEqualTo(pairs + 1);
    assertThat(scene.arrivals).isOne();

    scene.refuses = letter -> false;
    scene.take(new Packet(Kind.RESUME, List.of(Letter.none("late", "shop"))));
    scene.pass(SECOND);
    assertThat(scene.arrived.get(List.of("late", "shop"))).containsExactly(1L, 2L);
    assertThat(scene.rowsRead() - before).isLessThan(100);
  }

  @ParameterizedTest
  @ValueSource(ints = {400, MANY})
  void fix_deliversEverythingInBatches_withTheLaterLetters(int pairs) {
    stallAtTheShop(pairs);
    scene.sender.bounded = false;
    IntStream.range(0, 2 * pairs)
        .forEach(i -> scene.sender.apply(state -> state.of("k" + i / 2).send("shop", "later")));
    scene.endBatch();
    int before = scene.rowsRead();

    long millis = drain(letter -> true, 3 * pairs, MINUTE);

    scene.pass(SECOND);
    assertThat(scene.backlog()).isEqualTo(Post.Backlog.NONE);
    assertThat(scene.entries).isLessThan(10 + pairs / 30);
    assertThat(millis).isLessThan(20 + pairs / 30 * StallScene.ROUND_TRIP_MILLIS);
    assertThat((scene.rowsRead() - before) / pairs).isLessThan(50);
  }

  /** Lets k0 send letters as a delivered command does, for which there is no bound. */
  private void forward(int letters) {
    scene.sender.bounded = false;
    for (int i = 0; i < letters; i++) {
      String command = "x".repeat(1 + i % 7);
      scene.sender.apply(state -> state.of("k0").send("shop", command));
      if (i % 500 == 499 || i == letters - 1) {
        scene.endBatch();
      }
    }
  }

  private void resume(String from) {
    scene.take(new Packet(Kind.RESUME, List.of(Letter.none(from, "shop"))));
  }

  @ParameterizedTest
  @CsvSource({"2000, false", "20000, false", "20000, true"})
  void longPair_costsTheSameForEachStall_whenEachOfItsLettersStalls(int letters, boolean restarts) {
    stallAtTheShop(1_000);
    forward(letters);
    if (restarts) {
      scene.restart();
      while (!scene.post.isCounted()) {
        scene.post.countMore();
      }
      scene.takeOver();
      scene.pass(Duration.ofMillis(10));
    }
    for (int accepted = 1; accepted <= 5; accepted++) {
      int last = accepted;
      scene.refuses = letter -> indexOf(letter) > 0 || letter.number() > last;
      int before = scene.rowsRead();
      resume("k0");
      scene.pass(Duration.ofMillis(100));
      assertThat(scene.arrivals).isEqualTo(accepted);
      assertThat(scene.backlog().stalledPairs()).isEqualTo(1_000);
      assertThat(scene.rowsRead() - before).isLessThan(3_000);
    }
  }

  @Test
  void longPair_arrivesInBatches_withoutHoldingUpOthers() {
    stallAtTheShop(1);
    forward(20_000);
    scene.refuses = letter -> false;
    resume("k0");
    scene.pass(Duration.ofMillis(10));
    forward(10);
    scene.sender.apply(state -> state.of("k1").send("shop", "healthy"));
    scene.endBatch();
    scene.passUntil(() -> scene.arrived.containsKey(List.of("k1", "shop")), SECOND);
    assertThat(scene.arrivals).isLessThan(3_000);

    drain(letter -> true, 20_012, SECOND);
    assertThat(scene.entries).isLessThan(150);
    assertThat(scene.failedEntries).isZero();
  }

  @Test
  void longPair_leavesRoomToCallers_whileItIsStalled() {
    stallAtTheShop(1);
    forward(20_000);
    scene.restart();
    scene.isDown = key -> true;
    // The count passes through the pair meanwhile.
    while (!scene.post.isCounted()) {
      int before = scene.rowsRead();
      scene.post.apply(scene.sender.nextEntry(), new Packet(Kind.RESUME, List.of(LONG_PAIR)));
      scene.post.apply(scene.sender.nextEntry(), new Packet(Kind.HOLD, List.of(LONG_PAIR)));
      assertThat(scene.rowsRead() - before).isLessThan(1_000);
      scene.sender.end();
      scene.post.countMore();
    }
    forward(100);
    scene.send("k1", "shop", "fits");
    resume("k0");
    assertThatThrownBy(() -> scene.send("k2", "shop", "order")).hasMessageContaining(FULL);

    scene.isDown = key -> false;
    scene.refuses = letter -> letter.number() > 10_000;
    scene.takeOver();
    scene.pass(SECOND.multipliedBy(20));
    assertThat(scene.arrivals).isEqualTo(10_001);
    scene.send("k2", "shop", "fits again");
  }

  @Test
  void oldFirstLetters_arriveInBatches() {
    stallAtTheShop(2_000);
    scene.raiseFloor(Duration.ofDays(2).toMillis());
    drain(letter -> true, 2_000, MINUTE.plusSeconds(10));
    assertThat(scene.entries).isBetween(1, 100);
  }

  @Test
  void oldFirstLetters_arriveInBatches_afterTheirTargetWasDown() {
    scene.isDown = key -> true;
    IntStream.range(0, 2_000).forEach(i -> scene.send("k" + i, "shop", "order"));
    scene.endBatch();
    scene.raiseFloor(Duration.ofDays(2).toMillis());
    scene.isDown = key -> false;
    scene.passUntil(() -> scene.arrivals == 2_000, MINUTE);
    assertThat(scene.arrivals).isEqualTo(2_000);
    assertThat(scene.entries).isLessThan(100);
  }

  @Test
  void targetThatStaysDown_causesNoScansOfTheStalledLetters() {
    stallAtTheShop(MANY);
    scene.isDown = key -> true;
    scene.send("payer", "sound", "healthy");
    scene.endBatch();
    int before = scene.rowsRead();
    scene.pass(Duration.ofSeconds(30));
    assertThat(scene.rowsRead() - before).isLessThan(100);

    scene.isDown = key -> false;
    scene.pass(Duration.ofSeconds(8));
    assertThat(scene.arrivals).isOne();
  }

  @Test
  void newLeader_retriesAtOnce() {
    stallAtTheShop(400);
    scene.restart();
    scene.takeOver();
    drain(letter -> true, 400, Duration.ofSeconds(2));
  }

  @ParameterizedTest
  @ValueSource(ints = {2, 100, MANY})
  void fixedTarget_isNotHeldUp_byATargetThatStillFails(int oneIn) {
    stall(MANY, i -> i % oneIn == 0 ? "cafe" : "shop", i -> "order");
    long millis = drain(letter -> letter.to().equals("cafe"), MANY / oneIn, MINUTE.multipliedBy(3));
    assertThat(millis).isLessThan(3_000);
    scene.pass(MINUTE.minusMillis(millis));
    assertThat(scene.failedEntries).isLessThanOrEqualTo(250);
  }

  @Test
  void fixedClassOfCommands_isNotHeldUp_byAClassThatStillFails() {
    stall(MANY, i -> "k" + i, i -> i % 100 == 0 ? i : "expire");
    long millis = drain(letter -> indexOf(letter) % 100 == 0, MANY / 100, MINUTE.plusSeconds(10));
    assertThat(millis).isLessThan(10_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 50, 70})
  void fixedPairs_areNotHeldUp_byFailingPairsThatLookTheSame(int percentFailing) {
    stallAtTheShop(MANY);
    int fixed = MANY / 100 * (100 - percentFailing);
    long millis =
        drain(letter -> indexOf(letter) % 100 >= percentFailing, fixed, MINUTE.plusSeconds(10));
    assertThat(millis).isLessThan(3_000);

    scene.pass(MINUTE);
    scene.entries = 0;
    scene.pass(MINUTE);
    assertThat(scene.entries).isLessThanOrEqualTo(200);
  }

  @Test
  void eachPair_getsItsTurn_whenNothingTellsItFromTheOthers() {
    stallAtTheShop(600);
    for (int fixed = 1; fixed <= 4; fixed++) {
      int last = fixed;
      scene.refuses = letter -> indexOf(letter) >= last;
      scene.passUntil(() -> scene.arrivals == last, MINUTE.multipliedBy(10));
      assertThat(scene.arrivals).isEqualTo(fixed);
    }
  }

  @Test
  void partitionThatIsDown_doesNotHoldUpTheRetriesOfOthers() {
    stall(MANY, i -> "t" + i, i -> "order");
    KeyRange down = scene.rangeOf("t0");
    scene.isDown = down::contains;
    int others = (int) IntStream.range(0, MANY).filter(i -> !down.contains("t" + i)).count();
    assertThat(drain(letter -> true, others, MINUTE.plusSeconds(10))).isLessThan(6_000);
  }

  @Test
  void drain_goesOnWithinSeconds_afterItsTargetWasDown() {
    stallAtTheShop(MANY);
    scene.refuses = letter -> false;
    scene.passUntil(() -> scene.arrivals > 100, MINUTE);
    scene.pass(Duration.ofMillis(1));
    scene.isDown = key -> true;
    scene.pass(SECOND.multipliedBy(20));
    assertThat(scene.arrivals).isLessThan(MANY);

    scene.isDown = key -> false;
    assertThat(scene.passUntil(() -> scene.arrivals == MANY, MINUTE)).isLessThan(10_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {3_000, 9_000})
  void start_countsInSteps_whileTheRowsChange(int pairs) {
    stallAtTheShop(pairs);
    scene.restart();
    SplittableRandom random = new SplittableRandom(pairs);
    scene.refuses = letter -> letter.number() > 1;
    int steps = 0;
    for (int before = scene.rowsRead(); !scene.post.isCounted(); steps++) {
      scene.post.countMore();
      assertThat(scene.rowsRead() - before).isLessThan(7_000);
      for (int i = 0; i < 50; i++) {
        Letter pair = Letter.none("k" + random.nextInt(pairs), "shop");
        Letter next = scene.post.query(new Packet(Kind.NEXT, List.of(pair))).get(0);
        Kind change = List.of(Kind.RESUME, Kind.SETTLE, Kind.HOLD).get(random.nextInt(3));
        scene.take(new Packet(change, List.of(change == Kind.SETTLE ? next : pair)));
        scene.send(pair.from(), "t" + i, "new");
      }
      scene.sender.end();
      before = scene.rowsRead();
    }
    Post.Backlog whileChanging = scene.backlog();

    scene.restart();
    while (!scene.post.isCounted()) {
      scene.post.countMore();
    }
    assertThat(steps).isGreaterThan(1);
    assertThat(whileChanging).isEqualTo(scene.backlog());
  }

  @Test
  void bareCommand_isDecidedOnTheWholeCount() {
    stallAtTheShop(9_000);
    scene.restart();
    assertThatThrownBy(() -> scene.sender.apply(state -> state.of("new").send("shop", "order")))
        .hasMessageContaining(FULL);
  }

  @Test
  void fullTarget_rejectsOnlyItsOwnCallers_untilItIsFixed() {
    String neighbour =
        IntStream.iterate(0, i -> i + 1)
            .mapToObj(i -> "n" + i)
            .filter(
                key -> (TestNode.KEYS.position(key) ^ TestNode.KEYS.position("shop")) >>> 54 == 0)
            .findFirst()
            .orElseThrow();
    stall(MANY, i -> i == 0 ? neighbour : "t" + i, i -> "order");
    List<String> accepted = new ArrayList<>();
    String large = "x".repeat(60_000);
    assertThatThrownBy(
            () -> {
              while (accepted.size() < 1_000) {
                scene.send("s" + accepted.size(), "shop", large);
                accepted.add(large);
                scene.endBatch();
                scene.pass(Duration.ofMillis(10));
              }
            })
        .hasMessageContaining(FULL);
    assertThat(accepted.size()).isBetween(550, 570);

    scene.send("healthy", neighbour, "order");
    scene.send("k0", neighbour, "behind a stall");
    scene.endBatch();
    drain(letter -> true, MANY + accepted.size() + 2, MINUTE);
    scene.send("again", "shop", large);
  }

  @Test
  void stalledPair_isBounded_whenItsTargetIsNotAmongTheHeaviest() {
    Letter letter = Letter.none("k", "t").followedBy(0, new byte[1_000]);
    BacklogCount.Item item = BacklogCount.Item.of(letter, TestNode.KEYS, true);
    assertThat(new BacklogCount().admitsCaller(item, 50)).isTrue();
    assertThat(new BacklogCount().admitsCaller(item, 60)).isFalse();
  }

  @Test
  void heavyTargets_findOneAmongManyAndNeverOverstate() {
    HeavyTargets targets = new HeavyTargets();
    for (int i = 1; i <= 100_000; i++) {
      targets.add(i, 200);
      targets.add(-1, 200);
    }
    assertThat(targets.weightOf(-1)).isBetween(19_900_000L, 20_000_000L);
    assertThat(LongStream.rangeClosed(1, 100_000).map(targets::weightOf).max().orElseThrow())
        .isLessThanOrEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(ints = {1_000, MANY})
  void dueCommandsOfStalledKeys_costFewReads_untilTheStallEnds(int keys) {
    stall(keys, i -> "k" + i, i -> "expire");
    IntStream.range(0, keys)
        .forEach(i -> scene.run(state -> state.of("k" + i).schedule("", Instant.EPOCH, "next")));
    scene.endBatch();
    assertThat(dueAt(0)).isEmpty();
    int before = scene.rowsRead();
    IntStream.rangeClosed(1, 120).forEach(second -> dueAt(1_000L * second));
    assertThat(scene.rowsRead() - before).isLessThan(120 * 300);

    scene.take(new Packet(Kind.RESUME, List.of(Letter.none("k7", "k7"))));
    assertThat(dueAt(120_001)).containsExactly("k7");
  }

  private List<String> dueAt(long millis) {
    List<String> keys = new ArrayList<>();
    HeapShare share = HeapShare.of(1 << 20);
    while (keys.isEmpty() && scene.post.timetable().nextMillis() <= millis) {
      scene.post.timetable().findDue(millis, share).forEach(each -> keys.add(each.from()));
    }
    return keys;
  }
}
