package org.raftactors.snapshot;

import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.OptionalLong;
import org.apache.pekko.annotation.InternalApi;

/**
 * The digest that a state machine with storage of its own keeps beside its index. Its bytes are
 * big-endian: the version (byte), the term (long), flag and value of the digest of the entries
 * (byte, long), the {@link WriteDigest} (three longs), and the {@link RefusedEntries} up to the
 * end.
 *
 * @param term the term of the entry at that index
 * @param entries the {@link AppliedDigest}, empty if it is not known
 * @param writes the digest of what the commands have written
 * @param refused the newest entries that the state machine has refused
 */
@InternalApi
public record StoredDigest(
    long term, OptionalLong entries, WriteDigest writes, RefusedEntries refused) {

  private static final byte VERSION = 1;

  /** Returns the bytes for the state machine. */
  public byte[] encode() {
    ByteBuffer out = ByteBuffer.allocate(2 + 2 * Long.BYTES + WriteDigest.BYTES + refused.bytes());
    out.put(VERSION)
        .putLong(term)
        .put((byte) (entries.isPresent() ? 1 : 0))
        .putLong(entries.orElse(0));
    writes.writeTo(out);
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
      if (in.get() != VERSION) {
        throw new IllegalArgumentException(
            "the stored digest has version " + stored[0] + ", but this release reads " + VERSION);
      }
      long term = in.getLong();
      boolean known = in.get() == 1;
      long value = in.getLong();
      return new StoredDigest(
          term,
          known ? OptionalLong.of(value) : OptionalLong.empty(),
          WriteDigest.read(in),
          RefusedEntries.read(in));
    } catch (BufferUnderflowException e) {
      throw new IllegalArgumentException(
          "a stored digest cannot have " + stored.length + " bytes", e);
    }
  }
}
