package org.raftactors.internal.network.remoting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.codec.MessagePart;
import org.raftactors.internal.support.memory.HeapShare;

class ReassemblyTest {

  private final Reassembly reassembly = new Reassembly(HeapShare.of(6));

  /** One byte of a message of three. */
  private static MessagePart part(int id, int offset) {
    return new MessagePart(
        id, 0, "", null, 3, offset, new byte[] {(byte) (10 * id + offset)}, MessagePart.ALWAYS);
  }

  private void addIncomplete(MessagePart... parts) {
    for (MessagePart part : parts) {
      assertThat(reassembly.add(part)).isNull();
    }
  }

  @Test
  void interleavedMessages_arriveOnce() {
    addIncomplete(part(1, 0), part(2, 0), part(2, 1), part(1, 1));
    assertThat(reassembly.add(part(2, 2))).containsExactly(20, 21, 22);
    assertThat(reassembly.add(part(1, 2))).containsExactly(10, 11, 12);
    addIncomplete(part(1, 2));
  }

  @Test
  void message_isLost_afterAGap() {
    addIncomplete(part(1, 0), part(1, 2), part(1, 1), part(1, 2));
  }

  @Test
  void oldestMessage_isLost_beyondTheBound() {
    addIncomplete(part(1, 0), part(2, 0), part(3, 0), part(1, 1), part(1, 2), part(2, 1));
    assertThat(reassembly.add(part(2, 2))).containsExactly(20, 21, 22);
  }

  @Test
  void impossibleParts_areRefused() {
    assertThatThrownBy(() -> part(1, 3)).hasMessageContaining("part of 1 at 3");
    assertThatThrownBy(
            () -> new MessagePart(1, 0, "", null, 17 << 20, 0, new byte[1], MessagePart.ALWAYS))
        .hasMessageContaining("no message of");
  }
}
