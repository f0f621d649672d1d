package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.apache.pekko.actor.testkit.typed.javadsl.TestInbox;
import org.apache.pekko.actor.typed.ActorRef;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.Token;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.message.HeartbeatAck;
import org.raftactors.internal.core.message.PreVoteRequest;
import org.raftactors.internal.core.message.RaftMessage;
import org.raftactors.internal.core.message.TimeoutNow;
import org.raftactors.internal.support.format.FormatLevel;

/** Leases and tokens stand behind what releases without them read. */
class ReadLevelFormatsTest {

  private static final ActorRef<Object> READER = TestInbox.create().getRef();

  private static final Refs REFS =
      new Refs() {
        @Override
        public String toText(ActorRef<?> ref) {
          return "reader";
        }

        @Override
        public <T> ActorRef<T> resolve(String text) {
          return READER.unsafeUpcast();
        }
      };

  private static byte[] bytes(ReadLevel level) {
    return bytes(Read.encoded(new byte[] {1, 2, 3}, level, READER));
  }

  private static byte[] bytes(Read read) {
    ByteWriter out = ByteWriter.ofSize(16);
    RequestFormat.write(read, out, REFS);
    return out.toArray();
  }

  private static byte[] bytes(RaftMessage message) {
    ByteWriter out = ByteWriter.ofSize(16);
    PeerMessageFormat.write(
        new PeerMessage(1, Samples.ONE, Samples.TWO, null, null, message, FormatLevel.NEWEST_PEER),
        out,
        REFS);
    return out.toArray();
  }

  private static void assertGuardedFrom(int first, byte[] bytes, Consumer<byte[]> reader) {
    assertThat(bytes.length).isGreaterThan(first);
    for (int at = first; at < bytes.length; at++) {
      byte[] flipped = bytes.clone();
      flipped[at] ^= 0x10;
      assertThatThrownBy(() -> reader.accept(flipped)).isInstanceOf(DecodeException.class);
    }
  }

  private static void assertExtends(RaftMessage older, RaftMessage newer) {
    assertThat(bytes(newer)).startsWith(bytes(older));
    assertThat(PeerFrames.decode(bytes(newer)).message()).isEqualTo(newer);
    assertThat(PeerFrames.decode(bytes(older)).message()).isEqualTo(older);
    assertGuardedFrom(bytes(older).length, bytes(newer), PeerFrames::decode);
  }

  @Test
  void cheaperLevels_areLinearizable_forWhoDoesNotKnowThem() {
    byte[] known = bytes(ReadLevel.LINEARIZABLE);
    for (ReadLevel level : List.of(ReadLevel.LEASE, ReadLevel.atLeast(Samples.token()))) {
      byte[] bytes = bytes(level);
      assertThat(bytes).startsWith(known);
      assertThat(RequestFormat.readRead(bytes, REFS).level()).isEqualTo(level);
      assertGuardedFrom(known.length + 1, bytes, each -> RequestFormat.readRead(each, REFS));
      bytes[known.length] = 99;
      assertThat(RequestFormat.readRead(bytes, REFS).level()).isEqualTo(ReadLevel.LINEARIZABLE);
    }
  }

  @Test
  void timesOfARead_followAllOlderFields() {
    for (ReadLevel level :
        List.of(
            ReadLevel.LINEARIZABLE,
            ReadLevel.LEASE,
            ReadLevel.stale(Duration.ZERO),
            ReadLevel.atLeast(Samples.token()))) {
      byte[] known = bytes(level);
      byte[] bytes =
          bytes(
              Read.encoded(new byte[] {1, 2, 3}, level, READER)
                  .withDeadline(Duration.ofSeconds(3)));

      Read read = RequestFormat.readRead(bytes, REFS);

      assertThat(bytes).startsWith(known);
      assertThat(read.level()).isEqualTo(level);
      assertThat(read.deadline()).hasSeconds(3);
      assertThat(read.queueTime()).hasMillis(1_500);
      assertGuardedFrom(known.length + 1, bytes, each -> RequestFormat.readRead(each, REFS));
    }
  }

  @Test
  void fieldsOfLeases_followAllOlderOnes() {
    assertExtends(new HeartbeatAck(9, 77, 5), new HeartbeatAck(9, 77, 5, 1_000_000_000, false));
    assertExtends(new HeartbeatAck(9, 77), new HeartbeatAck(9, 77, 0, 1, false));
    assertExtends(new HeartbeatAck(9, 77), new HeartbeatAck(9, 77, 0, 0, true));
    assertExtends(new HeartbeatAck(9, 77), new HeartbeatAck(9, 77).withTablesFull());
    assertExtends(new HeartbeatAck(9, 77), new HeartbeatAck(9, 77, 0, 0, false, false, true));
    assertExtends(new TimeoutNow(9), new TimeoutNow(9, 1234));
    LogPosition last = new LogPosition(5, 8);
    assertExtends(new PreVoteRequest(9, last), new PreVoteRequest(9, last, 8, false));
    assertExtends(new PreVoteRequest(9, last), new PreVoteRequest(9, last, 0, true));
  }

  @Test
  void token_isReadFromALineOfAHeader() {
    assertThat(Token.parse(" " + Samples.token().asText() + "\r\n")).isEqualTo(Samples.token());
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "1.1.1", "1.1.1.1.", "1.1.1.-1", "-1.1.1.1", "1.1.1.9223372036854775808"})
  void otherText_isNoToken(String text) {
    assertThatThrownBy(() -> Token.parse(text))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageStartingWith("not a token: '" + text + "'");
  }
}
