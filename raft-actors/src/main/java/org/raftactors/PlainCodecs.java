package org.raftactors;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.raftactors.internal.support.codec.bounded.TextMark;

/** Codecs for simple values, such as text and byte arrays. */
public final class PlainCodecs {

  /** Text as UTF-8. It also reads the rows that were written with {@code String.class}. */
  public static final Codec<String> TEXT = new Text();

  /** Bytes as they are. */
  public static final Codec<byte[]> BYTES = new Bytes();

  private PlainCodecs() {}

  private static final class Text implements Codec<String> {
    private static final int REPLACEMENT = 0xfffd;

    @Override
    public byte[] encode(String value) {
      return value.getBytes(StandardCharsets.UTF_8);
    }

    @Override
    public String decode(byte[] bytes, int offset, int length) {
      int mark = TextMark.lengthIn(bytes, offset, length);
      String text = new String(bytes, offset + mark, length - mark, StandardCharsets.UTF_8);
      if (text.indexOf(REPLACEMENT) < 0) {
        return text;
      }
      try {
        // Reports what String's constructor would silently replace.
        return StandardCharsets.UTF_8
            .newDecoder()
            .decode(ByteBuffer.wrap(bytes, offset + mark, length - mark))
            .toString();
      } catch (CharacterCodingException e) {
        throw new IllegalArgumentException(length + " bytes are not UTF-8", e);
      }
    }
  }

  private static final class Bytes implements Codec<byte[]> {

    @Override
    public byte[] encode(byte[] value) {
      return value.clone();
    }

    @Override
    public byte[] decode(byte[] bytes, int offset, int length) {
      return Arrays.copyOfRange(bytes, offset, offset + length);
    }
  }
}
