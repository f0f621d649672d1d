package org.raftactors.state.internal.rows;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.UUID;
import java.util.function.BiPredicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.CallValue;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.state.internal.storage.Reader;

/**
 * The rows of a partition's calls to other systems, as one command or query sees them. Each is a
 * row of its key in {@link Section#CALLS}. Its deadline is among the {@link ScheduledRows}, under
 * the same name.
 *
 * <p>Its name is the id as text (36 bytes), and its value is a {@link CallValue}.
 */
record CallRows(Call call) {

  static final int ID_BYTES = 36;

  /** Returns a UUID of version 4, since many providers ask for one as an idempotency key. */
  static String newId(RandomGenerator random) {
    byte[] bytes = new byte[2 * Long.BYTES];
    random.nextBytes(bytes);
    bytes[6] = (byte) ((bytes[6] & 0x0f) | 0x40);
    bytes[8] = (byte) ((bytes[8] & 0x3f) | 0x80);
    ByteBuffer in = ByteBuffer.wrap(bytes);
    return new UUID(in.getLong(), in.getLong()).toString();
  }

  static PendingCall decode(byte[] address, byte[] value) {
    return new PendingCall(
        Layout.keyOf(address),
        Text.decode(address, Layout.nameOffset(address), address.length),
        CallValue.kindOf(value),
        Layout.positionOf(address),
        CallValue.madeAtMillis(value));
  }

  /** Returns the part of an address that orders the calls, whatever their spaces are. */
  static byte[] placeOf(byte[] address) {
    return Arrays.copyOfRange(address, Layout.PORTABLE - Long.BYTES, address.length);
  }

  byte[] address(String key, byte[] id) {
    long position = call.keySpace.position(key);
    long space = Section.CALLS.of(call.spaces.spaceOf(position));
    return Layout.join(Layout.prefix(space, position, Text.encode(key)), id);
  }

  byte @Nullable [] get(byte[] address) {
    return call.access.<byte @Nullable []>get(() -> call.reader.get(address));
  }

  /**
   * Offers the addresses and values at some positions, until the visitor refuses one.
   *
   * @param from the place to begin at, which is not before {@code first}, or null
   * @return the place of the refused row, or null at the end
   */
  byte @Nullable [] visit(
      long first, long last, byte @Nullable [] from, BiPredicate<byte[], byte[]> visitor) {
    long start = from == null ? first : ByteBuffer.wrap(from).getLong();
    return call.access.<byte @Nullable []>get(
        () -> {
          for (Extent rows : call.spaces.within(start, last)) {
            Extent extent = Section.CALLS.of(rows);
            byte[] lowest =
                from != null && extent.first() == start
                    ? Layout.join(Arrays.copyOf(extent.start(), 1 + Long.BYTES), from)
                    : extent.start();
            try (Reader.Cursor cursor = call.reader.cursor(lowest, extent.end(), false)) {
              while (cursor.next()) {
                if (!visitor.test(cursor.key(), cursor.value())) {
                  return placeOf(cursor.key());
                }
              }
            }
          }
          return null;
        });
  }
}
