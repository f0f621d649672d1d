package org.raftactors.internal.commands.apply;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HexFormat;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.once.ExactlyOnceRestore;
import org.raftactors.internal.core.once.ResultMemory;

class ExactlyOnceCheckpointTest {

  private static final String HEADER =
      "01" + "0000000000000009" + "0000000000000002" + "0000000000000003" + "0000000000000007";

  @ParameterizedTest
  @ValueSource(strings = {"00", "01"})
  void storedCheckpoint_isRead_withEitherValueOfItsIgnoredByte(String ignored) {
    ExactlyOnceCheckpoint read =
        ExactlyOnceCheckpoint.decode(
            HexFormat.of().parseHex(HEADER + ignored),
            new ExactlyOnceRestore(1, 1 << 20, ResultMemory.UNSHARED));

    assertThat(read.position()).isEqualTo(new LogPosition(9, 2));
    assertThat(read.knownAfter()).isEqualTo(3);
    assertThat(read.lastIndex()).isEqualTo(7);
    assertThat(HexFormat.of().formatHex(read.encode())).startsWith(HEADER + "00");
  }
}
