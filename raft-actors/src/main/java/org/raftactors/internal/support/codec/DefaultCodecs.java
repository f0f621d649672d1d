package org.raftactors.internal.support.codec;

import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.PlainCodecs;
import org.raftactors.codec.CodecException;

/** Keeps the codecs of {@link Codec#of}, because making one takes milliseconds. */
public final class DefaultCodecs extends ClassValue<Codec<?>> {

  public static final DefaultCodecs BY_CLASS = new DefaultCodecs();

  /** Refuses the strings that {@link PlainCodecs#TEXT} would store with a question mark. */
  private static final class ExactText implements Codec<String> {
    @Override
    public byte[] encode(String value) {
      byte[] bytes = PlainCodecs.TEXT.encode(value);
      checkText(value, bytes);
      return bytes;
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      try {
        return PlainCodecs.TEXT.decode(bytes, offset, length);
      } catch (IllegalArgumentException e) {
        String advice = "the stored value is no String: read it with the type that has written it";
        throw new CodecException(advice, e.getMessage() + ", so " + advice, e);
      }
    }
  }

  private DefaultCodecs() {}

  static void checkText(String value, byte[] bytes) {
    if (!value.equals(PlainCodecs.TEXT.decode(bytes, 0, bytes.length))) {
      throw new CodecException("a String has half of a surrogate pair: cut it at a code point");
    }
  }

  @Override
  protected Codec<?> computeValue(Class<?> type) {
    if (type == String.class) {
      return new ExactText();
    }
    return type == byte[].class ? PlainCodecs.BYTES : CborCodec.forJava(type);
  }
}
