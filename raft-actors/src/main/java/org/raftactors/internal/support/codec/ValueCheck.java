package org.raftactors.internal.support.codec;

import com.typesafe.config.Config;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.ReadBack;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.bounded.CborDepth;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.codec.bounded.LargeStack;
import org.raftactors.internal.support.codec.bounded.PayloadLimit;
import org.raftactors.internal.support.codec.bounded.ValueTooLargeException;
import org.raftactors.internal.support.codec.cbor.CborComparison;
import org.raftactors.internal.support.codec.cbor.CborComparison.Rigor;
import org.raftactors.internal.support.codec.cbor.CborExactReader;
import org.raftactors.internal.support.codec.cbor.CborRemedies;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Checks new values and keys. A command, row, message or result must come back from a {@link
 * CborCodec} or from {@link PlainCodecs#TEXT} as it was written, and keep the limits in {@code
 * raft-actors.codecs}. Of the application's own codecs, only commands are checked.
 *
 * <p>Only clients and recording leaders use it, before a commit. So processes may have different
 * settings, and what is committed stays readable whatever this class refuses.
 */
public final class ValueCheck {

  /** Leaves room for the library's own commands. */
  private static final int LEAST_DEPTH = 10;

  /** Has the default limits, which are the highest. */
  public static final ValueCheck REFUSE = new ValueCheck(CborDepth.MOST, PayloadLimit.MAX_BYTES);

  private final int maxDepth;
  private final int maxKeyBytes;

  private ValueCheck(int maxDepth, int maxKeyBytes) {
    this.maxDepth = maxDepth;
    this.maxKeyBytes = maxKeyBytes;
  }

  /** Reads the settings, or throws an exception that names a wrong one. */
  public static ValueCheck of(ActorSystem<?> system) {
    return of(system.settings().config());
  }

  public static ValueCheck of(Config root) {
    SettingsReader in = SettingsReader.ofExtension(root, "raft-actors.codecs");
    return new ValueCheck(
        in.number("max-depth", LEAST_DEPTH, CborDepth.MOST),
        in.size("max-key-bytes", 1, PayloadLimit.MAX_BYTES));
  }

  /** Returns null for a key within the limit, or else a text that begins with "has". */
  public @Nullable String excessOfKey(String key) {
    // No char takes more than three bytes.
    long bytes = key.length() <= maxKeyBytes / 3 ? 0 : CodecCalls.utf8Length(key, 3);
    return bytes <= maxKeyBytes
        ? null
        : "has " + bytes + " bytes, but raft-actors.codecs.max-key-bytes allows " + maxKeyBytes;
  }

  /**
   * Encodes a new value within the limit of depth.
   *
   * @throws ValueTooLargeException if it has more than {@code maxBytes}
   */
  public <T> byte[] encode(Codec<T> codec, T value, int maxBytes) {
    return CodecCalls.encode(codec, value, maxBytes, maxDepth);
  }

  /** Encodes a client's command, which must be readable whatever its codec is. */
  public <C> byte[] encodeCommand(Codec<C> codec, C command) {
    return encodeCommand(codec, command, CodecCalls.MAX_LOCAL_BYTES);
  }

  /** The same, but throws a {@link ValueTooLargeException} beyond the given size. */
  public <C> byte[] encodeCommand(Codec<C> codec, C command, int maxBytes) {
    if (command == null) {
      throw new IllegalArgumentException("null is no command");
    }
    byte[] bytes = encode(codec, command, maxBytes);
    if (covers(codec)) {
      verify(codec, command, bytes);
    } else {
      ReadBack.check(codec, command, bytes);
    }
    return bytes;
  }

  /** Tells whether {@link #verify} checks the values of a codec. */
  public static boolean covers(Codec<?> codec) {
    return KeyedCodec.withoutKeys(codec) instanceof CborCodec;
  }

  /** Throws a {@link CodecException} if the bytes of a value must not be stored. */
  public <T> void verify(Codec<T> codec, T value, byte[] bytes) {
    verify(codec, value, bytes, Rigor.STORED);
  }

  /** The same for a result, whose collections must keep their order, but need not go on sorting. */
  public <T> void verifyResult(Codec<T> codec, T value, byte[] bytes) {
    verify(codec, value, bytes, Rigor.PASSING);
  }

  /**
   * Throws a {@link CodecException} if the bytes of a query or an answer must not be sent.
   *
   * @return the value that the check has decoded, or null if it has decoded none
   */
  public <T> @Nullable T verifyPassing(Codec<T> codec, T value, byte[] bytes) {
    CborExactReader exact = CborExactReader.of(codec);
    return exact != null && exact.isExact() ? verify(codec, value, bytes, Rigor.PASSING) : null;
  }

  private static <T> @Nullable T verify(Codec<T> codec, T value, byte[] bytes, Rigor rigor) {
    CborExactReader exact = CborExactReader.of(codec);
    if (exact != null && !exact.needsNoCheck(value)) {
      T read =
          LargeStack.FOR_NEW_VALUES.call(
              CborDepth.isDeep(bytes), () -> compared(value, decode(codec, value, bytes), rigor));
      exact.cameBack(value);
      return read;
    } else if (PlainCodecs.TEXT.equals(KeyedCodec.withoutKeys(codec))) {
      DefaultCodecs.checkText((String) value, bytes);
    }
    return null;
  }

  private static <T> T decode(Codec<T> codec, T value, byte[] bytes) {
    try {
      return codec.decode(bytes, 0, bytes.length);
    } catch (IllegalArgumentException e) {
      String text =
          value.getClass().getName()
              + " is refused, because its codec cannot read back what it wrote"
              + CborRemedies.placesOfKey(value.getClass(), e.getCause());
      String advice = e instanceof CodecException known ? text + ": " + known.advice() : text;
      throw new CodecException(advice, advice, e);
    }
  }

  private static <T> T compared(T value, T read, Rigor rigor) {
    String refused = value.getClass().getName() + " is refused, because ";
    String change;
    try {
      change = CborComparison.findChange(value, read, rigor);
    } catch (RuntimeException e) {
      String advice =
          refused
              + "comparing it with its stored copy has thrown "
              + e.getClass().getName()
              + ". Its getters, equals and hashCode must work for every value";
      throw new CodecException(advice, advice, e);
    }
    if (change != null) {
      throw new CodecException(refused + change);
    }
    return read;
  }
}
