package org.raftactors.internal.commands.calls;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Trace;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;

/**
 * Makes and reads the letters of {@link Packet.Kind#OUTCOME}. In such a letter, {@code from} is the
 * key, and {@code to} is the call's id. The body is a byte of flags, the command if the flag 1 is
 * set, and a trace if the flag 2 is set. The other bits are 0.
 */
public final class CallOutcome {

  private static final byte HAS_COMMAND = 1;
  private static final byte HAS_TRACE = 2;

  private CallOutcome() {}

  /**
   * Encodes what a handler has returned. It may run on any thread.
   *
   * @throws CodecException if the command cannot be encoded or read back, is too large for a
   *     message, or names another key
   */
  @SuppressWarnings("unchecked") // The codec throws at a command of another type.
  public static Letter of(
      PendingCall call, @Nullable Object command, Codec<?> commands, ValueCheck check) {
    if (command == null) {
      return letter(call.key(), call.id(), null);
    }
    Codec<Object> codec = (Codec<Object>) commands;
    String type = command.getClass().getName();
    int room = (int) (Letter.MAX_WEIGHT - Letter.none(call.key(), call.key()).weight());
    try {
      if (!KeyedCodec.keyOf(codec, command).orElse(call.key()).equals(call.key())) {
        throw new CodecException(
            "the %s names another key than its call: a handler can answer only the key that has called"
                .formatted(type));
      }
      return letter(call.key(), call.id(), check.encodeCommand(codec, command, room));
    } catch (CodecException e) {
      throw e;
    } catch (ValueTooLargeException e) {
      throw new CodecException(
          ("the outcome %s has %s: it must have at most %s. Let the handler store large data"
                  + " elsewhere, and return its address")
              .formatted(type, e.size(), room));
    } catch (RuntimeException e) {
      String advice = "the codec of the commands cannot store the outcome " + type;
      throw new CodecException(advice, advice + ": " + e, e);
    }
  }

  /** Makes the letter for a command that is encoded already, or for none. */
  public static Letter letter(String key, String id, byte @Nullable [] command) {
    byte[] body =
        command == null
            ? new byte[1]
            : ByteBuffer.allocate(1 + command.length).put(HAS_COMMAND).put(command).array();
    return new Letter(key, id, 0, 0, 0, 0, body);
  }

  /**
   * Returns the body of an entry, which is a misfit unless its partition has all of the keys. It
   * may be proposed any number of times. Keep its weight within the size of an entry.
   */
  public static Body carrying(List<Letter> outcomes) {
    return new Body(
        List.of(),
        false,
        new Packet(Packet.Kind.OUTCOME, outcomes.stream().map(CallOutcome::packed).toList()));
  }

  /** Moves the trace into the body. The weight of the given letter still exceeds the size. */
  private static Letter packed(Letter outcome) {
    Trace trace = outcome.trace();
    byte[] body = outcome.body();
    if (trace == null || body[0] != HAS_COMMAND) {
      return outcome;
    }
    ByteBuffer traced =
        ByteBuffer.allocate(body.length + Trace.BYTES).put(body).put(trace.encode());
    traced.put(0, (byte) (HAS_COMMAND | HAS_TRACE));
    return new Letter(outcome.from(), outcome.to(), 0, 0, 0, 0, traced.array());
  }

  /** Returns the trace in a letter of an entry, or null. */
  public static @Nullable Trace traceOf(Letter outcome) {
    byte[] body = outcome.body();
    return (body[0] & HAS_TRACE) == 0 ? null : Trace.read(body, body.length - Trace.BYTES);
  }

  /**
   * Returns the encoded command, or null if the call ends without one.
   *
   * @throws IllegalArgumentException if a later release has written the letter
   */
  public static byte @Nullable [] commandOf(Letter outcome) {
    byte[] body = outcome.body();
    if (body.length == 0 || (body[0] & ~(HAS_COMMAND | HAS_TRACE)) != 0) {
      throw new IllegalArgumentException(
          "the outcome of a call has flags that this release does not know");
    }
    int end = body.length - ((body[0] & HAS_TRACE) == 0 ? 0 : Trace.BYTES);
    return (body[0] & HAS_COMMAND) == 0 ? null : Arrays.copyOfRange(body, 1, end);
  }
}
