package org.raftactors.state.internal.rows;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.state.internal.storage.Reader;

class AbsentRowsTest {

  private final TestNode node = new TestNode();
  private final Reader reader = node.catalog.reader();
  private final SplittableRandom random = new SplittableRandom(1);

  @AfterEach
  void restoreBounds() {
    StepBound.lowerAll(null);
  }

  /** The numbers 0 and 1 have the lowest and the highest position. */
  private static byte[] row(int space, int number) {
    long position = number < 2 ? -number : number * 0x9e3779b97f4a7c15L;
    return Layout.prefix(Section.TIMES.of(space), position, Text.encode("k" + number));
  }

  private void put(int space, int rows) {
    node.catalog.write(
        write -> IntStream.range(0, rows).forEach(i -> write.put(row(space, i), new byte[1])));
  }

  /** Reads absent rows, and returns how many of these reads have reached the database. */
  private int miss(int space, int times) {
    int before = node.database.gets;
    for (int i = 0; i < times; i++) {
      assertThat(reader.get(row(space, random.nextInt(100_000, Integer.MAX_VALUE)))).isNull();
    }
    return node.database.gets - before;
  }

  @Test
  void absentRows_costFewReads_onceTheFilterIsBuilt() {
    put(1, 5_000);

    assertThat(miss(1, AbsentRows.MISSES_FOR_A_STEP.usual())).isPositive();
    assertThat(node.database.steps).as("rows of the first step").isBetween(1, 2_500);
    miss(1, 5_000);

    assertThat(miss(1, 10_000)).isLessThan(200);
  }

  @Test
  void crowdedSpace_isSeldomScanned() {
    StepBound.lowerAll(bound -> bound.equals(AbsentRows.MOST_ROWS) ? 500 : bound.usual());
    put(1, 1_000);

    assertThat(miss(1, 20_000)).isEqualTo(20_000);
    assertThat(node.database.steps).isLessThan(2_000);
  }

  @Test
  void furtherSpaces_getNoFilter() {
    StepBound.lowerAll(StepBound::least);
    IntStream.range(0, 200).forEach(space -> miss(space, 1));

    assertThat(IntStream.range(0, 200).map(space -> miss(space, 1)).sum()).isEqualTo(200 - 128);
  }

  @ParameterizedTest
  @ValueSource(ints = {20, 1_000})
  void storedRow_isFoundWheneverItWasWritten(int mostRows) {
    StepBound.lowerAll(bound -> bound.equals(AbsentRows.MOST_ROWS) ? mostRows : bound.least());
    for (int space = 0; space < 20; space++) {
      put(space, 2 * space);
      for (int step = 0; step < 1_000; step++) {
        byte[] changed = row(space, random.nextInt(50));
        switch (random.nextInt(6)) {
          case 0 -> node.catalog.write(write -> write.put(changed, new byte[1]));
          case 1 -> node.catalog.write(write -> write.delete(changed));
          default -> assertThat(reader.get(changed)).isEqualTo(node.database.get(changed));
        }
      }
    }
  }
}
