package org.raftactors.internal.support.codec.bounded;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.dataformat.cbor.databind.CBORMapper;
import java.io.IOException;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The short way for a value that is only a number agrees with Jackson. */
class CborHeadsTest {

  @Test
  void long_isReadAsJacksonWroteIt_inEachSizeOfHead() throws IOException {
    CBORMapper jackson = new CBORMapper();
    for (int bits = 0; bits < Long.SIZE; bits++) {
      long power = 1L << bits;
      for (long number : List.of(power - 1, power, -power, -power - 1, 23L, 24L)) {
        byte[] bytes = jackson.writeValueAsBytes(number);
        byte[] framed = new byte[bytes.length + 2];
        System.arraycopy(bytes, 0, framed, 1, bytes.length);

        assertThat(CborHeads.readLong(framed, 1, bytes.length)).isEqualTo(number);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "1901", "0101", "1c", "1f", "60", "1b8000000000000000", "3b8000000000000000"})
  void anythingElse_isLeftToJackson(String hex) {
    byte[] bytes = HexFormat.of().parseHex(hex);

    assertThat(CborHeads.readLong(bytes, 0, bytes.length)).isNull();
  }
}
