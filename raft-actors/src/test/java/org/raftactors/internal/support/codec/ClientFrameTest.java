package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

class ClientFrameTest {
  private static final ClientFrame FRAME =
      new ClientFrame("n1", "pekko://s@h:1/system/ä", "b", new byte[] {1, 2, 3});

  private static byte[] bytes() {
    ByteBuffer frame = FRAME.encode().position(PeerFrames.LENGTH_BYTES);
    byte[] bytes = new byte[frame.remaining()];
    frame.get(bytes);
    return bytes;
  }

  @Test
  void frame_isReadBackAndToldFromAMessageOfAReplica() {
    assertThat(ClientFrame.decode(bytes())).usingRecursiveComparison().isEqualTo(FRAME);
    assertThat(ClientFrame.isOne(bytes())).isTrue();
    assertThat(ClientFrame.isOne(new byte[] {PeerMessageFormat.VERSION})).isFalse();
  }

  @Test
  void frame_isRefused_whenItIsCutOffOrItsHeaderIsDamaged() {
    int header = bytes().length - FRAME.message().length - Integer.BYTES;
    for (int i = 0; i < bytes().length; i++) {
      byte[] cut = Arrays.copyOf(bytes(), i);
      assertThatThrownBy(() -> ClientFrame.decode(cut)).isInstanceOf(DecodeException.class);
    }
    for (int bit = 0; bit < 8 * header; bit++) {
      byte[] damaged = bytes();
      damaged[bit / 8] ^= (byte) (1 << (bit % 8));
      assertThatThrownBy(() -> ClientFrame.decode(damaged)).isInstanceOf(DecodeException.class);
    }
  }
}
