package org.raftactors.internal.support.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.math.BigInteger;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;

/** Positions are in people's data: they never change. Computed by an independent program. */
class KeySpaceTest {

  private static final BigInteger WHOLE = BigInteger.TWO.pow(64);

  @Test
  void position_isTheSame_inEveryRelease() {
    assertPositions("", 0xefd01f60ba992926L, 0xfa9ab5203e330db7L, 0x24b7c97b88a51435L);
    assertPositions("a", 0x82a2a958a9bece5bL, 0xd6363872e33f9a1eL, 0x487cda52d8552f5eL);
    assertPositions("b", 0x6e673288764ad2d0L, 0x7a22662d7cc39b9bL, 0x445d041d4afaaf04L);
    assertPositions("user:1", 0x4ce53ee4648cef41L, 0xc44c6a4c21844fc0L, 0xde558eb7d35d8107L);
    assertPositions("käse", 0x5f36cdeaf19e5148L, 0x1fbcef4e508a1b18L, 0x8d6a5484950ab834L);
    assertPositions("\uD83D\uDE00", 0xda89b0991f06f386L, 0x48d890330a57a682L, 0xd723b400c79f363cL);
  }

  private static void assertPositions(String key, long of1, long of3, long of100000) {
    assertThat(new KeySpace(1).position(key)).isEqualTo(of1);
    assertThat(new KeySpace(3).position(key)).isEqualTo(of3);
    assertThat(new KeySpace(100_000).position(key)).isEqualTo(of100000);
  }

  @Test
  void partitionOfAKey_isTheSame_inEveryRelease() {
    assertThat(partition("", 16)).isEqualTo(7);
    assertThat(partition("a", 16)).isEqualTo(12);
    assertThat(partition("user:1", 16)).isEqualTo(2);
    assertThat(partition("käse", 7)).isEqualTo(4);
    assertThat(partition("\uD83D\uDE00", 7)).isEqualTo(1);
    assertThat(partition("anything", 1)).isEqualTo(1);
  }

  @Test
  void positionOfAKey_isFound_fromThatInAnotherKeySpace() {
    for (String key : List.of("", "a", "user:1", "k\u00e4se", "\uD83D\uDE00", "anything")) {
      for (int there : new int[] {1, 3, 4, 8, 99_999}) {
        for (int here : new int[] {1, 2, 7, 100_000}) {
          KeySpace other = new KeySpace(there);
          KeySpace own = new KeySpace(here);
          assertThat(other.translate(other.position(key), own)).isEqualTo(own.position(key));
        }
      }
    }
  }

  private static long partition(String key, int partitions) {
    KeySpace keys = new KeySpace(partitions);
    return keys.initialPartition(keys.position(key)).value();
  }

  /** The first release knew no positions: data lies where the remainder says. */
  @Test
  void ranges_holdTheKeysThatTheRemainderOfTheHashChooses() {
    Random random = new Random(1);
    numbersOfPartitions()
        .forEach(
            partitions -> {
              KeySpace keys = new KeySpace(partitions);
              LongStream edges =
                  LongStream.of(0, 1, partitions, Long.MAX_VALUE, Long.MIN_VALUE, -1);
              LongStream.concat(edges, random.longs(20))
                  .forEach(hash -> assertFits(keys, partitions, hash));
            });
  }

  private static void assertFits(KeySpace keys, int partitions, long hash) {
    long position = keys.positionOf(hash);
    long remainder = Long.remainderUnsigned(hash, partitions);
    PartitionId partition = keys.initialPartition(position);

    assertThat(partition.value()).isEqualTo(remainder + 1);
    // The hash can be told from the position: no two hashes have the same one.
    assertThat((position - keys.firstPosition(partition)) * partitions + remainder).isEqualTo(hash);
  }

  @Test
  void ranges_areEvenAndCoverTheKeySpace() {
    numbersOfPartitions()
        .forEach(
            partitions -> {
              KeySpace keys = new KeySpace(partitions);
              BigInteger[] parts = WHOLE.divideAndRemainder(BigInteger.valueOf(partitions));
              for (long id : new long[] {1, 2, partitions / 2, partitions - 1, partitions}) {
                if (id >= 1 && id <= partitions) {
                  BigInteger before = BigInteger.valueOf(id - 1);
                  long first = before.multiply(parts[0]).add(before.min(parts[1])).longValue();
                  PartitionId partition = new PartitionId(id);
                  assertThat(keys.firstPosition(partition)).isEqualTo(first);
                  assertThat(keys.initialPartition(first)).isEqualTo(partition);
                  assertThat(keys.initialPartition(first - 1).value())
                      .isEqualTo(id == 1 ? partitions : id - 1);
                }
              }
            });
  }

  private static IntStream numbersOfPartitions() {
    return IntStream.concat(
        IntStream.rangeClosed(1, 2_000),
        IntStream.of(4_096, 65_535, 65_536, 65_537, 99_999, 100_000, 1 << 30, Integer.MAX_VALUE));
  }

  @Test
  void shortKeys_areSpreadEvenly() {
    int[] counts = new int[16];
    for (int i = 0; i < 16_000; i++) {
      counts[(int) partition("k" + i, 16) - 1]++;
    }
    for (int count : counts) {
      assertThat(count).isBetween(850, 1150);
    }
  }

  @Test
  void otherPartitions_areRefused() {
    KeySpace keys = new KeySpace(3);

    assertThatThrownBy(() -> keys.firstPosition(new PartitionId(4)))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessage("p4 is none of the 3 initial partitions");
    assertThatThrownBy(() -> keys.firstPosition(new PartitionId(0)))
        .isInstanceOf(IllegalArgumentException.class);
    assertThatThrownBy(() -> new KeySpace(0)).hasMessage("partitions = 0: must be at least 1");
  }
}
