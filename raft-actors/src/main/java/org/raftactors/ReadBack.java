package org.raftactors;

import org.apache.pekko.annotation.InternalApi;
import org.raftactors.codec.CodecException;
import org.raftactors.internal.support.codec.ValueCheck;
import org.raftactors.internal.support.codec.bounded.CborDepth;
import org.raftactors.internal.support.codec.bounded.CodecCalls;
import org.raftactors.internal.support.codec.bounded.KeyedCodec;
import org.raftactors.internal.support.codec.bounded.LargeStack;
import org.raftactors.internal.support.codec.cbor.CborComparison;
import org.raftactors.internal.support.monitoring.ApplicationFailures;

/**
 * Encodes a command and checks that it can be decoded again, because an unreadable command in the
 * log would stop every replica.
 *
 * <p>A command that comes back as another one is refused, too. For a codec of the application,
 * {@code equals} decides that, so it must compare only what the codec writes.
 */
public final class ReadBack {

  /** Classes are compared until their equals() has turned out to say nothing. */
  private static final ClassValue<Comparability> COMPARABLE =
      new ClassValue<>() {
        @Override
        protected Comparability computeValue(Class<?> type) {
          return new Comparability();
        }
      };

  private static final class Comparability {
    private volatile boolean yes = true;
  }

  private ReadBack() {}

  /**
   * Encodes a command and reads it back.
   *
   * @param codec of commands
   * @param command the command
   * @param <C> commands
   * @return the bytes
   * @throws IllegalArgumentException if the codec cannot write it, or not read it back unchanged,
   *     or if the command exceeds both 16 MiB and a sixteenth of the heap
   */
  public static <C> byte[] encode(Codec<C> codec, C command) {
    return ValueCheck.REFUSE.encodeCommand(codec, command);
  }

  /**
   * Reads a command back that another codec than a {@link CborCodec} has encoded.
   *
   * @param codec of commands
   * @param command the command
   * @param bytes its encoding
   * @param <C> commands
   */
  @InternalApi
  public static <C> void check(Codec<C> codec, C command, byte[] bytes) {
    C read = decode(codec, command, bytes);
    Comparability comparable = COMPARABLE.get(command.getClass());
    if (comparable.yes && differs(codec, command, bytes, read, comparable)) {
      throw new CodecException(
          command.getClass().getName()
              + " is refused, because it would arrive as another command. Its codec must write all"
              + " that equals() compares. ReadBack.encodeExactly shows both commands");
    }
  }

  private static <C> boolean differs(
      Codec<C> codec, C command, byte[] bytes, C read, Comparability comparable) {
    try {
      if (command.equals(read)) {
        return false;
      } else if (isAnother(codec, command, bytes, read)) {
        return true;
      }
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e); // An equals() that fails says nothing either.
    }
    comparable.yes = false;
    return false;
  }

  /**
   * Encodes a command, and refuses one that comes back as another one: for tests.
   *
   * @param codec of commands
   * @param command the command
   * @param <C> commands
   * @return the bytes
   * @throws IllegalArgumentException if what is read back is missing or another command
   */
  public static <C> byte[] encodeExactly(Codec<C> codec, C command) {
    byte[] bytes = CodecCalls.encode(codec, command);
    boolean isDeep = ValueCheck.covers(codec) && CborDepth.isDeep(bytes);
    LargeStack.FOR_NEW_VALUES.run(isDeep, () -> requireSame(codec, command, bytes));
    return bytes;
  }

  private static <C> void requireSame(Codec<C> codec, C command, byte[] bytes) {
    C read = decode(codec, command, bytes);
    if (KeyedCodec.withoutKeys(codec) instanceof CborCodec) {
      String change = CborComparison.findChange(command, read, CborComparison.Rigor.STORED);
      if (change != null) {
        throw new IllegalArgumentException(difference(command, read) + ", but " + change);
      }
    } else if (!command.equals(read) && isAnother(codec, command, bytes, read)) {
      throw new IllegalArgumentException(difference(command, read));
    }
  }

  /**
   * Two copies of the same bytes differ where equals() says nothing, as with arrays in a record.
   */
  private static <C> boolean isAnother(Codec<C> codec, C command, byte[] bytes, C read) {
    return read.equals(decode(codec, command, bytes));
  }

  private static String difference(Object command, Object read) {
    return "a command of %s would arrive as another one: %s as %s. Its codec should write all that equals() compares"
        .formatted(command.getClass().getName(), CodecCalls.show(command), CodecCalls.show(read));
  }

  private static <C> C decode(Codec<C> codec, C command, byte[] bytes) {
    try {
      return CodecCalls.decodeNew(codec, bytes, 0, bytes.length);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      throw new IllegalArgumentException(
          "%s is not proposed: its codec has written %d bytes that it cannot read back, so no replica could apply it: %s"
              .formatted(command.getClass().getName(), bytes.length, e.getMessage()),
          e);
    }
  }
}
