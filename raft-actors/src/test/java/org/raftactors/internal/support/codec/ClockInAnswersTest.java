package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.VoteResponse;
import org.raftactors.internal.support.format.FormatLevel;

/** A wall clock and the sender's level stand behind what releases without them read. */
class ClockInAnswersTest {

  private static final long CLOCK = 1_797_000_000_000L;

  private static final List<RaftMessage> WITH =
      List.of(new HeartbeatAck(9, 77, CLOCK), new VoteResponse(9, true, CLOCK));
  private static final List<RaftMessage> WITHOUT =
      List.of(new HeartbeatAck(9, 77), new VoteResponse(9, true));

  private static byte[] bytes(RaftMessage message) {
    return bytes(withLevel(message, 0));
  }

  private static byte[] bytes(PeerMessage message) {
    ByteBuffer frame = PeerFrames.encode(message);
    byte[] bytes = new byte[frame.remaining() - PeerFrames.LENGTH_BYTES];
    frame.position(frame.position() + PeerFrames.LENGTH_BYTES).get(bytes);
    return bytes;
  }

  private static RaftMessage read(byte[] bytes) {
    return PeerFrames.decode(bytes).message();
  }

  @Test
  void clocks_comeBackAndMayBeMissing() {
    for (int i = 0; i < WITH.size(); i++) {
      assertThat(read(bytes(WITH.get(i)))).isEqualTo(WITH.get(i));
      assertThat(read(bytes(WITHOUT.get(i)))).isEqualTo(WITHOUT.get(i));
    }
  }

  @Test
  void clock_followsAllFieldsOfTheOlderRelease() {
    for (int i = 0; i < WITH.size(); i++) {
      byte[] known = bytes(WITHOUT.get(i));
      assertThat(bytes(WITH.get(i))).startsWith(known).hasSize(known.length + 12);
    }
  }

  @Test
  void level_followsTheClock() {
    for (RaftMessage message : WITH) {
      PeerMessage levelled = withLevel(message, FormatLevel.NEWEST_PEER);
      byte[] bytes = bytes(levelled);
      assertThat(PeerFrames.decode(bytes)).isEqualTo(levelled);
      assertThat(bytes).startsWith(bytes(message)).hasSize(bytes(message).length + 5);
    }
    PeerMessage withoutClock = withLevel(WITHOUT.get(0), 200);
    assertThat(PeerFrames.decode(bytes(withoutClock))).isEqualTo(withoutClock);
    assertThat(PeerFrames.decode(bytes(WITHOUT.get(0))).level()).isZero();
  }

  private static PeerMessage withLevel(RaftMessage message, int level) {
    return new PeerMessage(-12345678901L, Samples.ONE, Samples.TWO, null, null, message, level);
  }

  @Test
  void clockWithAFlippedBit_isRefused() {
    for (RaftMessage message : WITH) {
      byte[] bytes = bytes(message);
      for (int at = bytes.length - 12; at < bytes.length; at++) {
        byte[] flipped = Arrays.copyOf(bytes, bytes.length);
        flipped[at] ^= 0x10;
        assertThatThrownBy(() -> read(flipped)).isInstanceOf(DecodeException.class);
      }
    }
  }
}
