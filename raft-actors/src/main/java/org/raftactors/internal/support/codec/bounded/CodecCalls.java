package org.raftactors.internal.support.codec.bounded;

import org.jspecify.annotations.Nullable;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.codec.CodecException;

/**
 * Calls any codec of an application, so that no {@link StackOverflowError} reaches the caller. The
 * library's own codecs also stop at a limit of size. Other codecs are measured when they return.
 */
public final class CodecCalls {

  /**
   * Limits a value that has no tighter limit, such as an answer that stays in its process.
   * Encoding, checking and decoding a text take several times its size, so this is a small part of
   * the heap.
   */
  public static final int MAX_LOCAL_BYTES =
      (int)
          Math.min(
              Integer.MAX_VALUE - 8,
              Math.max(PayloadLimit.MAX_BYTES, Runtime.getRuntime().maxMemory() / 16));

  /** An encoding goes on for so many bytes beyond its limit, so that most errors name the size. */
  private static final long MEASURED_EXCESS = 1 << 20;

  private static final int SHOWN_CHARS = 1000;

  private CodecCalls() {}

  /** Encodes within {@link #MAX_LOCAL_BYTES}. */
  public static <T> byte[] encode(Codec<T> codec, T value) {
    return encode(codec, value, MAX_LOCAL_BYTES);
  }

  /** Encodes with the greatest depth, which is the same on all replicas. */
  public static <T> byte[] encode(Codec<T> codec, T value, int maxBytes) {
    return encode(codec, value, maxBytes, CborDepth.MOST);
  }

  /**
   * Encodes a value.
   *
   * @param maxDepth applies to a {@link CborCodec}
   * @throws ValueTooLargeException if the value has more than {@code maxBytes}
   * @throws CodecException if it is too deep
   */
  public static <T> byte[] encode(Codec<T> codec, T value, int maxBytes, int maxDepth) {
    Codec<T> plain = KeyedCodec.withoutKeys(codec);
    byte[] bytes;
    if (plain instanceof CborCodec<T> cbor) {
      bytes = encodeCbor(cbor, value, maxBytes, maxDepth);
    } else if (value instanceof byte[] all && all.length > maxBytes && copiesBytes(plain)) {
      throw new ValueTooLargeException(value, all.length, true, maxBytes);
    } else if (value instanceof String text && text.length() > maxBytes / 3 && writesUtf8(plain)) {
      requireAtMost(maxBytes, text, utf8Length(text, 1)); // Java writes a question mark for a half.
      bytes = plain.encode(value);
    } else {
      bytes = LargeStack.FOR_NEW_VALUES.call(false, () -> plain.encode(value));
    }
    // The callers have their own messages for a codec that returns null.
    requireAtMost(maxBytes, value, bytes == null ? 0 : bytes.length);
    return bytes;
  }

  private static <T> byte[] encodeCbor(CborCodec<T> codec, T value, int maxBytes, int maxDepth) {
    int stop = (int) Math.min(Integer.MAX_VALUE, maxBytes + MEASURED_EXCESS);
    try {
      return codec.encodeWithin(value, stop, maxDepth);
    } catch (ValueTooLargeException e) {
      throw new ValueTooLargeException(value, e.bytes(), false, maxBytes);
    }
  }

  /** Returns the bytes of a row, with a {@link TextMark} if it is a {@code String}. */
  public static byte[] markedRow(Codec<?> codec, byte[] encoded) {
    return codec.equals(Codec.of(String.class)) ? TextMark.addTo(encoded) : encoded;
  }

  private static boolean copiesBytes(Codec<?> codec) {
    return codec.equals(PlainCodecs.BYTES);
  }

  private static boolean writesUtf8(Codec<?> codec) {
    return codec.equals(PlainCodecs.TEXT) || codec.equals(Codec.of(String.class));
  }

  private static void requireAtMost(int maxBytes, @Nullable Object value, long bytes) {
    if (bytes > maxBytes) {
      throw new ValueTooLargeException(value == null ? new Object() : value, bytes, true, maxBytes);
    }
  }

  /** Measures a text without a copy, counting so many bytes for half of a surrogate pair. */
  public static long utf8Length(String text, int bytesOfHalf) {
    long bytes = 0;
    for (int i = 0; i < text.length(); ) {
      int point = text.codePointAt(i);
      if (point >= Character.MIN_SURROGATE && point <= Character.MAX_SURROGATE) {
        bytes += bytesOfHalf;
      } else {
        bytes += point < 0x80 ? 1 : point < 0x800 ? 2 : point < 0x10000 ? 3 : 4;
      }
      i += Character.charCount(point);
    }
    return bytes;
  }

  /** Decodes a value that was accepted earlier, perhaps by a JVM that had compiled the codec. */
  public static <T> T decode(Codec<T> codec, byte[] bytes, int offset, int length) {
    return LargeStack.FOR_STORED_VALUES.call(false, () -> codec.decode(bytes, offset, length));
  }

  public static <T> T decode(Codec<T> codec, byte[] bytes) {
    return decode(codec, bytes, 0, bytes.length);
  }

  /** Decodes a value to see whether it can be accepted. */
  public static <T> T decodeNew(Codec<T> codec, byte[] bytes, int offset, int length) {
    return LargeStack.FOR_NEW_VALUES.call(false, () -> codec.decode(bytes, offset, length));
  }

  /** Shows the beginning of a value in the message of a test, or its class if that fails. */
  public static String show(@Nullable Object value) {
    try {
      String text = LargeStack.FOR_NEW_VALUES.call(false, () -> String.valueOf(value));
      return text.length() <= SHOWN_CHARS ? text : text.substring(0, SHOWN_CHARS) + "...";
    } catch (RuntimeException e) {
      return value == null ? "null" : "a " + value.getClass().getName();
    }
  }
}
