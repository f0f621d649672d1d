package org.raftactors.journal.internal.machine;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.apache.pekko.util.ByteString;
import org.raftactors.Codec;

/** Reads the fields that {@link Out} has written. */
public final class In {

  private static final int VERSION = 1;

  private final ByteBuffer buffer;

  In(ByteBuffer buffer) {
    this.buffer = buffer;
  }

  /** Makes a codec whose bytes begin with the format's version, and which refuses other bytes. */
  public static <T> Codec<T> codec(String what, BiConsumer<T, Out> writer, Function<In, T> reader) {
    return new Codec<>() {
      @Override
      public byte[] encode(T value) {
        Out out = new Out().number(VERSION);
        writer.accept(value, out);
        return out.toArray();
      }

      @Override
      public T decode(byte[] bytes, int offset, int length) {
        try {
          In in = new In(ByteBuffer.wrap(bytes, offset, length));
          long version = in.number();
          check(version == VERSION, "this release reads only version 1 of its format");
          T value = reader.apply(in);
          check(!in.buffer.hasRemaining(), "bytes follow after its end");
          return value;
        } catch (BufferUnderflowException e) {
          throw new IllegalArgumentException("cannot read " + what + ": it ends too early", e);
        } catch (IllegalArgumentException e) {
          throw new IllegalArgumentException("cannot read " + what + ": " + e.getMessage(), e);
        }
      }
    };
  }

  static void check(boolean condition, String otherwise) {
    if (!condition) {
      throw new IllegalArgumentException(otherwise);
    }
  }

  /** Reads a number. */
  public long number() {
    long value = 0;
    for (int shift = 0; shift < Long.SIZE; shift += 7) {
      byte next = buffer.get();
      value |= (next & 0x7fL) << shift;
      if (next >= 0) {
        return value;
      }
    }
    throw new IllegalArgumentException("a number is longer than ten bytes");
  }

  /** Reads a number from zero up to a limit. */
  public int upTo(int limit) {
    long value = number();
    check(value >= 0 && value <= limit, "a count is out of its range");
    return (int) value;
  }

  /** Reads a number of eight bytes. */
  public long fixed() {
    return buffer.getLong();
  }

  /** Reads a truth value. */
  public boolean flag() {
    return upTo(1) == 1;
  }

  /** Reads a text. */
  public String text() {
    int length = upTo(buffer.remaining());
    int from = buffer.position();
    buffer.position(from + length);
    return new String(buffer.array(), buffer.arrayOffset() + from, length, StandardCharsets.UTF_8);
  }

  /** Reads bytes into a copy. */
  public ByteString bytes() {
    byte[] bytes = new byte[upTo(buffer.remaining())];
    buffer.get(bytes);
    return ByteString.fromArrayUnsafe(bytes);
  }

  int count() {
    return upTo(Integer.MAX_VALUE);
  }

  UUID id() {
    return new UUID(fixed(), fixed());
  }

  BitSet slices() {
    BitSet slices = BitSet.valueOf(bytes().toArray());
    check(slices.length() <= Slices.COUNT, "a slice is above 1023");
    return slices;
  }

  <T> List<T> list(Function<In, T> reader) {
    int size = upTo(buffer.remaining());
    List<T> values = new ArrayList<>(size);
    for (int i = 0; i < size; i++) {
      values.add(reader.apply(this));
    }
    return values;
  }
}
