package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class ByteReaderTest {

  @Test
  void knownVersions_areRead() {
    for (byte version = 2; version <= 4; version++) {
      assertThat(new ByteReader("state", new byte[] {version}, 2, 4).version()).isEqualTo(version);
    }
  }

  @Test
  void refusal_namesTheUnknownVersionAndTheKnownOnes() {
    assertThatThrownBy(() -> new ByteReader("state", new byte[] {5}, 2, 4))
        .isInstanceOf(DecodeException.class)
        .hasMessage("state has format version 5, this release reads versions 2 to 4");
    assertThatThrownBy(() -> new ByteReader("state", new byte[] {1}, 2, 2))
        .hasMessage("state has format version 1, this release reads version 2");
  }
}
