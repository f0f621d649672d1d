package org.raftactors.testkit.internal.actors;

import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.Objects;
import org.raftactors.Codec;

/**
 * Keeps the bytes of what it decoded, exactly as they stand in the log, for the time of a run: a
 * leader decodes a command long before it is applied. One object that is decoded from several
 * places, such as an enum constant, has the same bytes in all of them.
 */
final class KeepingCodec<T> implements Codec<T> {

  private final Codec<T> codec;
  private final IdentityHashMap<T, byte[]> known = new IdentityHashMap<>();

  KeepingCodec(Codec<T> codec) {
    this.codec = codec;
  }

  byte[] bytesOf(T decoded) {
    return Objects.requireNonNull(known.get(decoded), "decoded elsewhere");
  }

  @Override
  public byte[] encode(T value) {
    return codec.encode(value);
  }

  @Override
  public T decode(byte[] bytes, int offset, int length) {
    T decoded = codec.decode(bytes, offset, length);
    known.put(decoded, Arrays.copyOfRange(bytes, offset, offset + length));
    return decoded;
  }
}
