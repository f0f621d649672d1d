package org.raftactors.internal.support.codec;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.internal.commands.calls.CallOutcome;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.recording.Changes;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.core.post.WatchAnswer;
import org.raftactors.internal.core.post.WatchRequest;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;
import org.raftactors.internal.support.tracing.TracedPayloads;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;

/**
 * What recording partitions and their clients send about messages between keys, calls, traces and
 * watches. A sample is an array if it travels within a query, an answer or a log entry.
 */
final class RecordingSamples {

  private static final Trace TRACE = new Trace(1, -2, 3, (byte) 1);
  private static final String CALL = "123e4567-e89b-42d3-a456-426614174000";
  private static final Letter LETTER = Letter.none("a", "ü").followedBy(77, bytes("command"));

  private RecordingSamples() {}

  static List<Object> all(ActorRef<Object> replyTo) {
    List<Object> all = new ArrayList<>();
    all.addAll(requests(replyTo));
    all.addAll(callsAndChanges());
    all.addAll(watches());
    all.addAll(packets());
    return all;
  }

  private static List<Object> requests(ActorRef<Object> replyTo) {
    List<Payload> commands = List.of(Payload.of(bytes("plain")), Payload.of(bytes("traced")));
    Letter outcome = CallOutcome.letter("a", CALL, bytes("paid"));
    Letter withoutCommand = CallOutcome.letter("a", CALL, null);
    return List.of(
        new ProposeBatch(
            -5,
            TracedPayloads.of(commands, place -> Traces.ofAll(place == 1 ? TRACE : null)),
            replyTo.narrow()),
        relayed(Body.carrying(Packet.Kind.DELIVER, List.of(LETTER, LETTER.traced(TRACE))), replyTo),
        relayed(
            CallOutcome.carrying(List.of(outcome, outcome.traced(TRACE), withoutCommand)),
            replyTo));
  }

  private static ProposeExactlyOnce relayed(Body body, ActorRef<Object> replyTo) {
    List<Payload> entry = List.of(Payload.of(new ExactlyOnceEntry.Plain(0, body).encode()));
    return new ProposeExactlyOnce(
        -5, TracedPayloads.of(entry, only -> Traces.of(body)), replyTo.narrow());
  }

  private static List<Object> callsAndChanges() {
    byte[] call = CallValue.of(77, bytes("charge"), bytes("request"));
    Changes changes = new Changes(true);
    for (Changes.Kind kind : EnumSet.range(Changes.Kind.PUT, Changes.Kind.CALL)) {
      changes.add(kind, bytes("a"), bytes(kind.name()), call);
    }
    return List.of(call, CallValue.traced(call, TRACE), changes.endCommand(TRACE));
  }

  private static List<Object> watches() {
    return List.of(
        new WatchRequest(1, 2, 3, true, List.of(4L, -5L), List.of(6L)).encode(),
        WatchRequest.closing(1).encode(),
        new WatchAnswer(WatchAnswer.State.OPEN, 1, List.of(4L, -5L)).encode(),
        WatchAnswer.GONE.encode(),
        WatchAnswer.REFUSED.encode());
  }

  /** Each packet has its kind's name as a key, so that two kinds cannot exchange their numbers. */
  private static List<Object> packets() {
    List<Object> all = new ArrayList<>();
    for (Packet.Kind kind : EnumSet.range(Packet.Kind.DELIVER, Packet.Kind.OUTCOME)) {
      all.add(new Packet(kind, List.of(Letter.none(kind.name(), ""), LETTER)).encode());
    }
    for (Letter.Stage stage : EnumSet.range(Letter.Stage.LIVE, Letter.Stage.PROPOSER)) {
      Letter mark = Letter.none(stage.name(), "").inStage(stage, 88);
      all.add(new Packet(Packet.Kind.ANSWER, List.of(mark)).encode());
    }
    return all;
  }

  private static byte[] bytes(String text) {
    return text.getBytes(UTF_8);
  }
}
