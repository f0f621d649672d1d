package org.raftactors.internal.core.replication;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class InflightWindowTest {

  private static final long MOST_BYTES = 4 << 20;
  private static final long SECOND = 1_000_000_000;
  private static final long FAST = 1_000_000_000;
  private static final long NARROW = 125_000;

  private final InflightWindow window = new InflightWindow();
  private long now;
  private long index;

  /** Sends a whole window, and awaits its acknowledgement. Returns the next window. */
  private long rounds(int count, long bytesPerSecond, long delayMillis) {
    for (int round = 0; round < count; round++) {
      long bytes = Math.min(MOST_BYTES, window.suitableBytes());
      window.sent(++index, bytes, now);
      now += delayMillis * 1_000_000 + bytes * 1_000_000_000 / bytesPerSecond;
      window.acknowledged(index, now);
    }
    return window.suitableBytes();
  }

  @ParameterizedTest
  @CsvSource({"1, 1", "100, 3", "1000, 13"})
  void fastLink_soonGetsTheWholeWindow_howeverLongItsRoundTrip(long millis, int rounds) {
    assertThat(rounds(rounds, FAST, millis)).isGreaterThanOrEqualTo(MOST_BYTES);
  }

  @Test
  void linkThatNarrows_getsLessThanASecondOfBytes() {
    rounds(5, FAST, 1);

    assertThat(rounds(1, NARROW, 1)).isBetween(NARROW / 4, NARROW);
    assertThat(rounds(100, NARROW, 1)).isBetween(NARROW / 4, NARROW);
  }

  /** Each window takes the queue of the others for a part of its round trip. */
  @Test
  void partitionsThatShareANarrowLink_keepItsQueueShort_forAnHour() {
    record Append(InflightWindow of, long index, long arrivesAt) {}
    List<InflightWindow> windows = Stream.generate(InflightWindow::new).limit(4).toList();
    ArrayDeque<Append> queue = new ArrayDeque<>();
    long busyUntil = 0;
    while (now < 3600 * SECOND) {
      for (InflightWindow each : windows) {
        while (each.bytes() < Math.min(MOST_BYTES, each.suitableBytes())) {
          long bytes = each.suitableBytes() / 2;
          each.sent(++index, bytes, now);
          busyUntil += bytes * SECOND / NARROW;
          queue.add(new Append(each, index, busyUntil));
        }
      }
      Append arrived = queue.remove();
      now = arrived.arrivesAt();
      arrived.of().acknowledged(arrived.index(), now);
    }

    assertThat(busyUntil - now).isLessThan(3 * SECOND);
  }

  @Test
  void diskThatTurnsSlow_getsTheWholeWindowAgain() {
    rounds(5, FAST, 1);

    assertThat(rounds(40, FAST, 1000)).isGreaterThanOrEqualTo(MOST_BYTES);
  }
}
