package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class RangesTest {
  @Test
  void everyVersion_keepsItsNumbers_whileLaterOnesShareItsArray() {
    SplittableRandom random = new SplittableRandom(1);
    List<Map.Entry<Ranges, BitSet>> versions = new ArrayList<>();
    Ranges ranges = Ranges.EMPTY;
    BitSet model = new BitSet();
    for (int number = 1; number < 600; number += random.nextInt(1, 3)) {
      ranges = ranges.plus(number, number);
      model.set(number);
      if (random.nextInt(8) == 0) {
        int floor = Math.max(0, number - random.nextInt(30));
        ranges = ranges.above(floor);
        model.clear(0, floor + 1);
      }
      versions.add(Map.entry(ranges, (BitSet) model.clone()));
    }
    for (Map.Entry<Ranges, BitSet> version : versions) {
      assertThat(LongStream.range(0, 610).filter(version.getKey()::contains).toArray())
          .isEqualTo(version.getValue().stream().asLongStream().toArray());
    }
  }
}
