package org.raftactors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.util.KeySpace;

class KeyRangeTest {
  private static final KeySpace SPACE = new KeySpace(3);

  @Test
  void range_includesBothBounds_asUnsignedNumbers() {
    KeyRange range = new KeyRange(SPACE, 5, -2);

    assertThat(LongStream.of(4, 5, Long.MIN_VALUE, -2, -1).filter(range::contains))
        .containsExactly(5L, Long.MIN_VALUE, -2L);
    assertThat(range).isEqualTo(new KeyRange(new KeySpace(3), 5, -2));
    assertThatThrownBy(() -> new KeyRange(SPACE, -2, 5))
        .hasMessageContaining("fffffffffffffffe..0000000000000005");
  }
}
