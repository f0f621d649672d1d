package org.raftactors.internal.actor.machine.answering;

import java.util.EnumSet;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.Codec;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.internal.support.codec.cbor.PlainCopy;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.ReturnedNull;
import org.raftactors.internal.support.requests.LocalReader;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Encodes results for those who asked for bytes. One that does not fit a message is refused if the
 * answer goes to another node, where it would never arrive. On this node it is answered unless it
 * endangers the heap, and the first one of each kind is logged with what another node would get.
 *
 * @param <R> results
 */
final class ResultWriter<R> {

  /** The kinds of requests. */
  enum Kind {
    COMMAND("StateMachine.apply", "the proposer gets RESULT_LOST"),
    QUERY("StateMachine.query", "the reader gets TOO_LARGE");

    private final String method;
    private final String consequence;

    Kind(String method, String consequence) {
      this.method = method;
      this.consequence = consequence;
    }
  }

  /** The result does not fit a message. */
  static final class TooLarge extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private TooLarge(String size, long most, boolean isLocal) {
      super(
          "its result has %s, and at most %s %s: return less"
              .formatted(
                  size, most, isLocal ? "are encoded with this heap" : "reach another node"));
    }
  }

  private static final Logger logger = LoggerFactory.getLogger(ResultWriter.class);

  private final Codec<R> codec;
  private final ValueCheck values;
  private final String label;
  private final boolean hasRemoting;
  private final long most;
  private final Set<Kind> logged = EnumSet.noneOf(Kind.class);

  /**
   * For one replica.
   *
   * @param label names it in logs
   */
  ResultWriter(Codec<R> codec, ActorSystem<?> system, String label) {
    this.codec = codec;
    this.values = ValueCheck.of(system);
    this.label = label;
    this.hasRemoting = system.address().hasGlobalScope();
    this.most =
        hasRemoting ? LargeMessages.get(system).maxResultBytes() : CodecCalls.MAX_LOCAL_BYTES;
  }

  /**
   * Encodes and checks the answer to a query. A reader that takes the decoded value gets a copy
   * that was made without the bytes, or else the copy that the check has decoded. Such a copy is
   * never an array of bytes.
   *
   * @throws RuntimeException as {@link #encode} does, or if the answer would arrive changed
   */
  Object answer(R result, ActorRef<?> replyTo) {
    boolean takesValue = LocalReader.decodesWith(replyTo, codec);
    Object copy = takesValue ? PlainCopy.of(codec, result, most) : null;
    if (copy != null) {
      return copy;
    }
    byte[] bytes = encode(result, Kind.QUERY, replyTo);
    R checked = values.verifyPassing(codec, result, bytes);
    return takesValue && checked != null && !(checked instanceof byte[]) ? checked : bytes;
  }

  /**
   * Encodes a result.
   *
   * @param kind of the request
   * @param replyTo gets it
   * @throws TooLarge if it does not fit a message, and must
   * @throws RuntimeException if the codec refuses it, as most do with null
   */
  byte[] encode(R result, Kind kind, ActorRef<?> replyTo) {
    boolean isLocal = !replyTo.path().address().hasGlobalScope();
    long room = isLocal ? Math.max(most, CodecCalls.MAX_LOCAL_BYTES) : most;
    byte[] bytes = bytesOf(result, kind, room, isLocal || !hasRemoting);
    if (bytes.length > most && logged.add(kind)) {
      logger.warn(
          "{} answers on its own node only: {}. On another node, {}",
          label,
          new TooLarge(bytes.length + " bytes", most, false).getMessage(),
          kind.consequence);
    }

    return bytes;
  }

  /**
   * Encodes a result that any node may ask for later.
   *
   * @param bytesBefore of other results in the same message
   * @throws TooLarge if it does not fit that message
   * @throws RuntimeException if the codec refuses it
   */
  byte[] encodeToKeep(R result, long bytesBefore) {
    return bytesOf(result, Kind.COMMAND, most - bytesBefore, !hasRemoting);
  }

  private byte[] bytesOf(R result, Kind kind, long room, boolean isLocal) {
    byte[] bytes;
    try {
      bytes = CodecCalls.encode(codec, result, (int) Math.min(room, Integer.MAX_VALUE));
    } catch (ValueTooLargeException e) {
      throw new TooLarge(e.size(), room, isLocal);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      if (result == null) {
        throw nullResult(kind);
      }
      throw e;
    }
    if (bytes == null) {
      throw result == null
          ? nullResult(kind)
          : new ReturnedNull("The result codec", "It must return bytes for every result.");
    }
    return bytes;
  }

  private static ReturnedNull nullResult(Kind kind) {
    return new ReturnedNull(
        kind.method,
        "The result codec cannot encode null, so return a value that stands for no result.");
  }

  R decode(byte[] bytes) {
    return CodecCalls.decode(codec, bytes);
  }
}
