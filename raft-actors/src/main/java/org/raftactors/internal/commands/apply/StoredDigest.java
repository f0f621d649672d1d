package org.raftactors.internal.commands.apply;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.pekko.annotation.InternalApi;

/**
 * The digest that a state machine with storage of its own keeps beside its index. Its bytes are
 * big-endian: the version (byte), the term (long), flag and value of the digest of the entries
 * (byte, long), the {@link WriteDigest} (three longs), the index above which the {@link
 * RefusedEntries} are complete (long), and their pairs of index and position (longs) up to the end.
 *
 * <p>The first pair may repeat that index, and then holds the {@link EntryMark}. Release 0.3.0
 * reads this pair as a refusal at an index that it does not replay. So the mark needs no new
 * version, which would keep a node from going back. The mark is left out if the digest would exceed
 * 1 KiB.
 *
 * <p>Version 2 has {@code uncheckedUntil} (long) after the version.
 *
 * @param term the term of the entry at that index
 * @param entries the {@link AppliedDigest}, empty if it is not known
 * @param writes the digest of what the commands have written
 * @param refused the newest entries that the state machine has refused
 * @param mark of the entry at that index, empty if it is not known
 * @param uncheckedUntil the index at which the replay that stored this state is checked, or 0
 */
@InternalApi
public record StoredDigest(
    long term,
    OptionalLong entries,
    WriteDigest writes,
    RefusedEntries refused,
    OptionalLong mark,
    long uncheckedUntil) {

  private static final byte VERSION = 1;
  private static final byte VERSION_OF_UNCHECKED = 2;
  private static final int MAX_BYTES = 1024;
  private static final int PAIR_BYTES = 2 * Long.BYTES;

  /** Returns the same digest for a replay that is checked at a later index. */
  public StoredDigest checkedAt(long index) {
    return new StoredDigest(term, entries, writes, refused, mark, index);
  }

  /** Returns the bytes for the state machine. */
  public byte[] encode() {
    boolean isUnchecked = uncheckedUntil > 0;
    int bytes = 2 + (isUnchecked ? 4 : 3) * Long.BYTES + WriteDigest.BYTES + refused.bytes();
    boolean isMarked = mark.isPresent() && bytes + PAIR_BYTES <= MAX_BYTES;
    ByteBuffer out = ByteBuffer.allocate(bytes + (isMarked ? PAIR_BYTES : 0));
    out.put(isUnchecked ? VERSION_OF_UNCHECKED : VERSION);
    if (isUnchecked) {
      out.putLong(uncheckedUntil);
    }
    out.putLong(term).put((byte) (entries.isPresent() ? 1 : 0)).putLong(entries.orElse(0));
    writes.writeTo(out);
    out.putLong(refused.completeAfter());
    if (isMarked) {
      out.putLong(refused.completeAfter()).putLong(mark.getAsLong());
    }
    refused.writeTo(out);
    return out.array();
  }

  /**
   * Reads what {@link #encode} has written.
   *
   * @throws IllegalArgumentException if these are other bytes
   */
  public static StoredDigest decode(byte[] stored) {
    ByteBuffer in = ByteBuffer.wrap(stored);
    try {
      byte version = in.get();
      if (version != VERSION && version != VERSION_OF_UNCHECKED) {
        throw new IllegalArgumentException(
            "the stored digest has version " + version + ", but this release reads 1 and 2");
      }
      long uncheckedUntil = version == VERSION ? 0 : in.getLong();
      long term = in.getLong();
      boolean known = in.get() == 1;
      long value = in.getLong();
      WriteDigest writes = WriteDigest.read(in);
      long completeAfter = in.getLong();
      OptionalLong mark = OptionalLong.empty();
      if (in.remaining() >= PAIR_BYTES && in.getLong(in.position()) == completeAfter) {
        mark = OptionalLong.of(in.position(in.position() + Long.BYTES).getLong());
      }
      return new StoredDigest(
          term,
          known ? OptionalLong.of(value) : OptionalLong.empty(),
          writes,
          RefusedEntries.read(completeAfter, in),
          mark,
          uncheckedUntil);
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "a stored digest cannot have " + stored.length + " bytes", e);
    }
  }
}
