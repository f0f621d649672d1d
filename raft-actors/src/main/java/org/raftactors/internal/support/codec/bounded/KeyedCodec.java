package org.raftactors.internal.support.codec.bounded;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.raftactors.Codec;

/**
 * A codec that also knows the key of each value. It carries the application's key function to every
 * place that gets the codecs, and does not change the bytes.
 *
 * @param plain encodes and decodes
 * @param keyOf gives the key of a value
 * @param <T> the values
 */
public record KeyedCodec<T>(Codec<T> plain, Function<? super T, String> keyOf) implements Codec<T> {

  /** Replaces the key function if the codec has one already. */
  public KeyedCodec {
    plain = withoutKeys(plain);
    Objects.requireNonNull(keyOf, "keyOf");
  }

  /** Returns the codec that the application has written. */
  public static <T> Codec<T> withoutKeys(Codec<T> codec) {
    return codec instanceof KeyedCodec<T> keyed ? keyed.plain : codec;
  }

  /** Returns the key of a value, which is empty if the codec has no key function. */
  public static <T> Optional<String> keyOf(Codec<T> codec, T value) {
    if (!(codec instanceof KeyedCodec<T> keyed)) {
      return Optional.empty();
    } else if (value == null) {
      throw new IllegalArgumentException("null has no key");
    }
    String key = keyed.keyOf.apply(value);
    if (key == null) {
      throw new IllegalArgumentException(
          "the function given to Codecs.withKeys returned null for a "
              + value.getClass().getName()
              + ": it must return a key");
    }
    return Optional.of(key);
  }

  @Override
  public byte[] encode(T value) {
    return plain.encode(value);
  }

  @Override
  public T decode(byte[] bytes, int offset, int length) {
    return plain.decode(bytes, offset, length);
  }
}
