package org.raftactors.internal.actor.machine.host;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.stream.IntStream;
import org.apache.pekko.actor.Cancellable;
import org.junit.jupiter.api.Test;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.actor.machine.DecodingPace;
import org.raftactors.internal.commands.post.StoredCommands;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;

/** Runs in virtual time, which passes with the timers and with each decoded command. */
class DecodingCheckTest {

  private static final String UNREADABLE = "WAITING_COMMANDS_UNREADABLE";

  private record Timer(long at, Runnable step) {}

  private final PriorityQueue<Timer> timers =
      new PriorityQueue<>(Comparator.comparingLong(Timer::at));
  private final LastingProblems problems = new LastingProblems(any -> true);
  private long now;
  private final DecodingPace pace = new DecodingPace(() -> now);
  private long nanosOfACommand = 2_000;
  private long decoded;
  private long longestStep;

  /** Commands with numbers as their places. All are the key "k", unless they are listed. */
  private static final class Numbered implements StoredCommands {
    final Map<Integer, String> odd = new HashMap<>();
    int count;
    boolean news;

    Numbered(int count) {
      this.count = count;
    }

    @Override
    public List<Item> after(byte[] place) {
      int from = place.length == 0 ? 0 : ByteBuffer.wrap(place).getInt() + 1;
      return IntStream.range(from, Math.min(count, from + 8)).mapToObj(this::item).toList();
    }

    @Override
    public Optional<Item> at(byte[] place) {
      return Optional.of(ByteBuffer.wrap(place).getInt()).filter(it -> it < count).map(this::item);
    }

    private Item item(int number) {
      return new Item(
          ByteBuffer.allocate(Integer.BYTES).putInt(number).array(),
          List.of(Command.of(odd.getOrDefault(number, "k").getBytes(UTF_8))),
          Optional.of("k"),
          () -> "command " + number);
    }

    @Override
    public boolean takeNews() {
      boolean had = news;
      news = false;
      return had;
    }
  }

  private final class Words implements Codec<String> {
    @Override
    public byte[] encode(String text) {
      return text.getBytes(UTF_8);
    }

    @Override
    @SuppressWarnings("NullAway") // A codec of the application may break that rule.
    public String decode(byte[] bytes, int offset, int length) {
      now += nanosOfACommand;
      decoded++;
      String text = new String(bytes, offset, length, UTF_8);
      if (text.startsWith("old")) {
        throw new CodecException("advice for " + text);
      } else if (text.startsWith("secret")) {
        throw new NoClassDefFoundError(text);
      }
      return text.equals("null") ? null : text;
    }
  }

  private DecodingCheck start(int partition, Numbered commands) {
    var check =
        new DecodingCheck(
            new PartitionId(partition),
            new KeyedCodec<>(new Words(), text -> text),
            pace,
            problems,
            (delay, step) -> {
              timers.add(new Timer(now + delay.toNanos(), step));
              return Cancellable.alreadyCancelled(); // The step is already in the mailbox.
            });
    check.start(List.of(commands));
    return check;
  }

  private void pass(int seconds) {
    long end = now + Duration.ofSeconds(seconds).toNanos();
    while (!timers.isEmpty() && timers.element().at() <= end) {
      Timer next = timers.remove();
      now = Math.max(now, next.at());
      long began = now;
      next.step().run();
      longestStep = Math.max(longestStep, now - began);
    }
    now = Math.max(now, end);
  }

  private List<Problem> shown() {
    return problems.list(Optional.empty());
  }

  @Test
  void lastOfAMillionCommands_isFoundInShortTurns() {
    Numbered commands = new Numbered(1_000_000);
    commands.odd.put(999_999, "old");
    start(1, commands);

    pass(20);
    assertThat(shown()).extracting(Problem::kind).containsExactly("WAITING_COMMANDS_UNCHECKED");
    pass(21);

    assertThat(shown())
        .extracting(Problem::text)
        .containsExactly("cannot read command 999999 in p1");
    assertThat(longestStep).isEqualTo(DecodingPace.TURN_NANOS);
  }

  @Test
  void allReplicas_shareATwentiethOfAProcessor_whenTheCodecIsSlow() {
    nanosOfACommand = Duration.ofMillis(5).toNanos();
    IntStream.rangeClosed(1, 50).forEach(id -> start(id, new Numbered(1_000)));

    pass(200);

    assertThat(Duration.ofNanos(decoded * nanosOfACommand))
        .isBetween(Duration.ofSeconds(5), Duration.ofMillis(10_500));
  }

  @Test
  void readableCommands_areDecodedOnceAndLeaveNoTimer() {
    DecodingCheck check = start(1, new Numbered(2_000));
    start(2, new Numbered(0));
    assertThat(timers).hasSize(1);

    pass(1);
    check.batchEnded();

    assertThat(decoded).isEqualTo(2_000);
    assertThat(timers).isEmpty();
    assertThat(shown()).isEmpty();
  }

  @Test
  void passes_becomeRare_whileCommandsAreAdded() {
    Numbered commands = new Numbered(100);
    DecodingCheck check = start(1, commands);

    for (int second = 0; second < 86_400; second++) {
      commands.news = true;
      check.batchEnded();
      pass(1);
    }

    assertThat(decoded / 100).isBetween(6L, 9L);
  }

  @Test
  void finding_namesTheNextCommandAndEndsWithTheLast() {
    Numbered commands = new Numbered(100);
    commands.odd.putAll(Map.of(10, "old", 90, "old"));
    start(1, commands);
    pass(1);
    assertThat(shown())
        .extracting(Problem::text)
        .containsExactly("cannot read command 10 in p1, nor 1 more of that partition");

    commands.odd.remove(10);
    pass(6);
    assertThat(shown()).extracting(Problem::text).containsExactly("cannot read command 90 in p1");

    commands.count = 50;
    pass(6);
    assertThat(shown()).isEmpty();
    assertThat(timers).isEmpty();
  }

  @Test
  void everyReasonToRefuseADelivery_isACause() {
    Numbered commands = new Numbered(10);
    commands.odd.putAll(Map.of(1, "old", 2, "null", 3, "other key", 4, "secret 1", 5, "secret 2"));
    start(1, commands);
    pass(1);

    assertThat(shown())
        .extracting(Problem::cause)
        .satisfiesExactly(
            cause -> assertThat(cause).isEqualTo("advice for old"),
            cause -> assertThat(cause).contains("null"),
            cause -> assertThat(cause).contains("names another key"),
            cause -> assertThat(cause).contains("NoClassDefFoundError", "secret 1"));
  }

  @Test
  void causes_areBounded() {
    Numbered commands = new Numbered(1_000);
    IntStream.range(0, 1_000).forEach(i -> commands.odd.put(i, "old " + i));
    start(1, commands);
    pass(1);

    assertThat(shown()).hasSize(4).allMatch(each -> each.kind().equals(UNREADABLE));
  }

  @Test
  void stoppedCheck_neitherReadsNorReports() {
    Numbered commands = new Numbered(100_000);
    commands.odd.put(0, "old");
    DecodingCheck check = start(1, commands);
    pass(1);
    assertThat(shown()).extracting(Problem::kind).containsExactly(UNREADABLE);
    long before = decoded;

    check.stop();
    commands.news = true;
    check.batchEnded();
    pass(60);

    assertThat(decoded).isEqualTo(before);
    assertThat(shown()).isEmpty();
  }
}
