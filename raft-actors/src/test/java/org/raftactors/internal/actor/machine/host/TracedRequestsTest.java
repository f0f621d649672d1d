package org.raftactors.internal.actor.machine.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.PlainCodecs.TEXT;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.serialization.SerializationExtension;
import org.apache.pekko.serialization.Serializers;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.raftactors.internal.actor.machine.answering.ExactlyOnceRequest;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.Command;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.tracing.TracedPayloads;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;

/** What a trace adds to a message and to the log, and what it leaves unchanged. */
class TracedRequestsTest {

  private static final ActorTestKit KIT = ActorTestKit.create();
  private static final Trace TRACE = new Trace(1, 2, 3, (byte) 1);
  private static final Trace OTHER = new Trace(-4, -5, -6, (byte) 3);

  @AfterAll
  static void stop() {
    KIT.shutdownTestKit();
  }

  @Test
  void entry_hasEqualBytes_unlessItsCommandSends() {
    assertThat(logged(replica(), "add", TRACE)).isEqualTo(logged(replica(), "add", null));
    assertThat(logged(replica(), "throw", TRACE)).isEqualTo(logged(replica(), "throw", null));
    byte[] untraced = logged(replica(), "send", null);

    assertThat(logged(replica(), "send", TRACE)).hasSize(untraced.length + 28);
  }

  @Test
  void retry_isRecognized_withAnotherTraceOrNone() {
    RecordingReplica leader = replica();

    for (Trace trace : Arrays.asList(TRACE, OTHER, null)) {
      leader.apply(Payload.of(logged(leader, "add", trace)));
    }

    assertThat(leader.counter).isEqualTo(1);
    assertThat(leader.log.subList(1, 3))
        .map(entry -> Objects.requireNonNull(Recorded.of(entry)).verdict())
        .hasOnlyElementsOfType(Verdict.Answered.class);
  }

  @Test
  void streams_getTheChangesOfAnUntracedCommand() {
    byte[] traced = sending(new Changes(true), TRACE);

    assertThat(HexFormat.of().formatHex(traced))
        .startsWith("7f19" + "0000000000000001" + "0000000000000002" + "0000000000000003" + "0100");
    assertThat(Changes.traceOf(traced)).isEqualTo(TRACE);
    assertThat(Changes.forStreams(traced)).isEqualTo(sending(new Changes(true), null));
  }

  @Test
  void traces_areLeftOut_beforeTheyCouldMakeARecordTooLarge() {
    Changes changes = new Changes(true);
    int untraced = sending(changes, null).length;

    int added =
        IntStream.range(0, 20_000).map(i -> sending(changes, TRACE).length - untraced).sum();

    assertThat(added).isEqualTo(changes.markBytes()).isLessThan(Changes.ROOM_FOR_MARKS / 8);
    assertThat(Changes.traceOf(sending(new Changes(false), TRACE))).isNull();
  }

  @Test
  void message_hasItsTracesBehindItsUnchangedBytes() {
    Letter letter = Letter.none("a", "b").followedBy(1, new byte[] {7});
    ProposeExactlyOnce plain = delivery(letter, letter, letter);
    ProposeExactlyOnce traced = delivery(letter.traced(TRACE), letter, letter.traced(OTHER));
    var serialization = SerializationExtension.get(KIT.system());
    var serializer = serialization.findSerializerFor(plain);
    String manifest = Serializers.manifestFor(serializer, plain);
    byte[] bytes = serialization.serialize(traced).get();

    assertThat(bytes).startsWith(serialization.serialize(plain).get());
    var read = serialization.deserialize(bytes, serializer.identifier(), manifest).get();
    Traces traces = TracedPayloads.tracesOf(((ProposeExactlyOnce) read).requests(), 0);
    assertThat(IntStream.range(0, 3).mapToObj(traces::at)).containsExactly(TRACE, null, OTHER);
  }

  /** The reader of plain batches is the one with which release 0.8.0 reads these messages, too. */
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void ends_followTheUnchangedBytesAndAreNeverLostByDamage(boolean isTraced) {
    Letter letter = Letter.none("a", "b").followedBy(1, new byte[] {7});
    ProposeExactlyOnce old = delivery(isTraced ? letter.traced(TRACE) : letter);
    var sent = new ProposeExactlyOnce(1, old.requests(), old.replyTo(), 0, List.of(77L));
    var serialization = SerializationExtension.get(KIT.system());
    int serializer = serialization.findSerializerFor(sent).identifier();
    byte[] bytes = serialization.serialize(sent).get();
    byte[] oldBytes = serialization.serialize(old).get();

    var read = (ProposeExactlyOnce) serialization.deserialize(bytes, serializer, "h").get();
    var asBatch = (ProposeBatch) serialization.deserialize(bytes, serializer, "b").get();

    assertThat(bytes).startsWith(oldBytes);
    assertThat(read.ends()).containsExactly(77L);
    assertThat(List.of(read.requests(), asBatch.commands()))
        .map(TracedPayloads::bytesOfTraces)
        .containsOnly(TracedPayloads.bytesOfTraces(old.requests()));
    for (int place = oldBytes.length; place < bytes.length; place++) {
      byte[] damaged = bytes.clone();
      damaged[place]++;
      assertThat(serialization.deserialize(damaged, serializer, "h").isFailure()).isTrue();
    }
  }

  private static ProposeExactlyOnce delivery(Letter... letters) {
    return message(
        new ExactlyOnceEntry.Plain(0, Body.carrying(Packet.Kind.DELIVER, List.of(letters))));
  }

  private static ProposeExactlyOnce message(ExactlyOnceEntry entry) {
    List<Payload> requests =
        TracedPayloads.of(List.of(Payload.of(entry.encode())), only -> Traces.of(entry.body()));
    return new ProposeExactlyOnce(1, requests, KIT.system().deadLetters());
  }

  private static byte[] sending(Changes changes, @Nullable Trace trace) {
    changes.add(Changes.Kind.SEND, new byte[] {1}, new byte[] {2}, new byte[] {3});
    return changes.endCommand(trace);
  }

  private static RecordingReplica replica() {
    return new RecordingReplica(KIT.system());
  }

  private static byte[] logged(RecordingReplica leader, String command, @Nullable Trace trace) {
    Body body = Body.of(Command.of(TEXT.encode(command)).traced(trace));
    ProposeExactlyOnce message =
        message(new ExactlyOnceEntry.Once(0, new Id(1, 2), 3, 60_000, body));
    leader.waiter = new ExactlyOnceRequest(message, 0, null);
    return leader.evaluate(message.requests()).get(0).toArray();
  }
}
