package org.raftactors.internal.commands.post;

import static java.util.concurrent.CompletableFuture.completedStage;
import static org.assertj.core.api.Assertions.assertThat;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.raftactors.KeyRange;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.util.KeySpace;

/** The pace of one sweep in virtual time, over marks that are old and never go away. */
class PairSweepTest implements PairSweep.Host, Carrier {

  private static final KeySpace KEYS = new KeySpace(1);
  private static final Duration MINUTE = Duration.ofMinutes(1);

  private record Event(long millis, Runnable work) {}

  private final PriorityQueue<Event> events =
      new PriorityQueue<>(Comparator.comparingLong(Event::millis));
  private final List<Letter> marks =
      IntStream.range(0, 100_000)
          .mapToObj(i -> "k" + i)
          .sorted((a, b) -> Long.compareUnsigned(KEYS.position(a), KEYS.position(b)))
          .map(key -> new Letter("bank", key, 1, Long.MIN_VALUE, 0, 1))
          .toList();
  private final List<Integer> inFlight = new ArrayList<>();
  private long now;
  private long roundTripMillis = 100;
  private int read;
  private int passes;
  private int failsEvery = Integer.MAX_VALUE;
  private boolean behind;

  private PairSweep start(Duration quiet, PairSweep.Progress from) {
    var post =
        (Post)
            Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Post.class},
                (proxy, method, arguments) -> list((Packet) arguments[0]));
    var shared = new Posts(HeapShare.of(1 << 20), () -> 0);
    var sweep = new PairSweep(this, post, this, shared, quiet, 1 << 20);
    sweep.start(from);
    return sweep;
  }

  private List<Letter> list(Packet query) {
    read = query.letters().isEmpty() ? 0 : read;
    List<Letter> page = marks.subList(read, Math.min(marks.size(), read + 256));
    read += page.size();
    return page;
  }

  private void pass(Duration time) {
    long end = now + time.toMillis();
    while (!events.isEmpty() && events.element().millis <= end) {
      now = events.element().millis;
      events.remove().work.run();
    }
    now = end;
  }

  @Test
  void passThatIsInTime_asksForOnePageAtOnce() {
    start(Duration.ofHours(1), PairSweep.Progress.NONE);

    pass(Duration.ofMinutes(40));

    assertThat(passes).isOne();
    assertThat(inFlight).containsOnly(1);
  }

  @Test
  void sweep_leavesOutNoPass_whenOnePageAtOnceIsTooSlow() {
    // One page at a time, a pass would take 98 seconds.
    start(MINUTE, PairSweep.Progress.NONE);

    pass(MINUTE.multipliedBy(3));

    assertThat(passes).isEqualTo(5);
    assertThat(behind).isFalse();
  }

  @Test
  void slowPasses_areReported_untilAPassIsInTime() {
    roundTripMillis = 2_000;
    start(MINUTE, PairSweep.Progress.NONE);

    pass(MINUTE.multipliedBy(2));
    for (int look = 0; look < 30; look++) {
      assertThat(behind).isTrue();
      pass(Duration.ofSeconds(10));
    }
    roundTripMillis = 100;
    pass(MINUTE);

    assertThat(behind).isFalse();
  }

  @Test
  void slowPass_isReported_whenEachLeadershipIsShort() {
    roundTripMillis = 2_000;
    PairSweep.Progress reached = PairSweep.Progress.NONE;

    for (int turn = 0; turn < 6; turn++) {
      PairSweep sweep = start(MINUTE, reached);
      pass(Duration.ofSeconds(20));
      reached = sweep.progress();
      sweep.close();
    }

    assertThat(behind).isTrue();
  }

  @Test
  void passesThatLeaveOutMostMarks_areReported_untilAPassDoesItsWork() {
    start(Duration.ofHours(1), PairSweep.Progress.NONE);
    failsEvery = 300;
    pass(Duration.ofHours(3));
    assertThat(behind).as("after a failure near the end of each pass").isFalse();

    failsEvery = 10;
    pass(Duration.ofMinutes(30));
    assertThat(behind).as("after one pass").isFalse();
    pass(Duration.ofHours(2));
    assertThat(behind).isTrue();

    failsEvery = Integer.MAX_VALUE;
    pass(Duration.ofHours(1));
    assertThat(behind).isFalse();
  }

  @Override
  public long partition() {
    return 0;
  }

  @Override
  public long wallClockMillis() {
    return now;
  }

  @Override
  public long nanos() {
    return Duration.ofMillis(now).toNanos();
  }

  @Override
  public void when(CompletionStage<Runnable> next) {
    var unused = next.thenAccept(work -> events.add(new Event(now + roundTripMillis, work)));
    inFlight.add(events.size());
  }

  @Override
  public void resumeSweepAfter(Duration delay, Runnable next) {
    events.add(new Event(now + delay.toMillis(), next));
  }

  @Override
  public void forgot(int pairs) {
    throw new AssertionError("no mark is alone");
  }

  @Override
  public void fellBehind(Duration lasted) {
    behind = true;
  }

  @Override
  public void keptUp() {
    behind = false;
    passes++;
  }

  @Override
  public KeyRange rangeOf(String key) {
    return new KeyRange(KEYS, 0, -1);
  }

  @Override
  public CompletionStage<Integer> propose(String key, Body body) {
    assertThat(Objects.requireNonNull(body.packet()).size()).isLessThan(Letter.MAX_WEIGHT);
    return completedStage(Post.DONE);
  }

  @Override
  public CompletionStage<List<Letter>> read(String key, Packet query) {
    return read / 256 % failsEvery == 0
        ? CompletableFuture.failedStage(new IllegalStateException("overloaded"))
        : completedStage(query.letters());
  }
}
