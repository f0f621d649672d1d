package org.raftactors.internal.commands.calls;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.raftactors.Codec;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.bounded.CodecCalls;

/**
 * One kind of call, as the application has registered it. It is immutable and thread-safe.
 *
 * @param name is stored with each call
 * @param type the class of the requests
 * @param places the most attempts that run at once on a node
 * @param timeout the longest time of an attempt
 * @param spacingNanos the mean time between two starts in the whole cluster, or 0 without a rate
 */
public record CallKind(
    String name,
    Class<?> type,
    Codec<?> codec,
    Handler handler,
    int places,
    Duration timeout,
    long spacingNanos) {

  /** Makes a kind without a rate. */
  public CallKind(
      String name, Class<?> type, Codec<?> codec, Handler handler, int places, Duration timeout) {
    this(name, type, codec, handler, places, timeout, 0);
  }

  /** The application's code. It may block, and its stage gives a command or null. */
  public interface Handler {
    CompletionStage<?> start(PendingCall call, Object request) throws Exception;
  }

  public CallKind withLimit(int newPlaces, Duration newTimeout) {
    return new CallKind(name, type, codec, handler, newPlaces, newTimeout, spacingNanos);
  }

  public CallKind withSpacing(long nanos) {
    return new CallKind(name, type, codec, handler, places, timeout, nanos);
  }

  /** Decodes a stored request. Any codec's failure is a {@link CodecException}. */
  public Object decode(byte[] request) {
    Object decoded;
    try {
      decoded = CodecCalls.decode(codec, request);
    } catch (CodecException e) {
      throw e;
    } catch (RuntimeException e) {
      String advice = "the codec of " + type.getName() + " cannot read the request of a call";
      throw new CodecException(advice, advice + ": " + e, e);
    }
    if (decoded == null) {
      throw new CodecException("the codec of " + type.getName() + " has returned null");
    }
    return decoded;
  }
}
