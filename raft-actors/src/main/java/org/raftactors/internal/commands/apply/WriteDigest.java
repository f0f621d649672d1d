package org.raftactors.internal.commands.apply;

import java.nio.ByteBuffer;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.support.util.Hashes;

/**
 * A running hash over what the commands have written, as the state machine reports it, and over the
 * entries that it has refused. It is separate from the digest of the entries, which tools can
 * compute from the log alone.
 *
 * @param origin identifies the entry at which the hash began, or 0 if it has not begun. Values are
 *     comparable only if their origins are equal. So a replica that lost its digest, or whose state
 *     machine began to report later than the others, raises no false alarm
 * @param value the hash
 * @param lastRefused the index of the last entry of this log that was refused, or 0
 */
@InternalApi
public record WriteDigest(long origin, long value, long lastRefused) {

  /** The digest of a state machine that has reported nothing. */
  public static final WriteDigest NONE = new WriteDigest(0, 0, 0);

  public static final int BYTES = 3 * Long.BYTES;

  private static final long REFUSED = 0x7265667573656421L;

  /** True once the state machine has reported a write, or has refused an entry. */
  public boolean hasBegun() {
    return origin != 0;
  }

  /** Adds what the commands of an entry have written. */
  public WriteDigest wrote(long partition, long index, long hash) {
    long from = hasBegun() ? origin : mix(mix(0, partition), index) | 1;
    return new WriteDigest(from, mix(mix(value, index), hash), lastRefused);
  }

  /** Adds an entry that was refused. */
  public WriteDigest refused(long partition, long index) {
    WriteDigest next = wrote(partition, index, REFUSED);
    return new WriteDigest(next.origin, next.value, index);
  }

  /** Returns the digest that the child of a split begins with: it inherits any difference. */
  public WriteDigest forChild() {
    return new WriteDigest(origin, value, 0);
  }

  /** Adds the digest of a partition whose state is taken over in a merge. */
  public WriteDigest absorbed(WriteDigest source) {
    return source.hasBegun()
        ? new WriteDigest(mix(origin, source.origin) | 1, mix(value, source.value), lastRefused)
        : this;
  }

  /** Adds a number to a running hash. The order of the numbers counts. */
  public static long mix(long hash, long number) {
    return Hashes.murmur(Hashes.murmur(hash + Hashes.GOLDEN_GAMMA) ^ number);
  }

  public void writeTo(ByteBuffer out) {
    out.putLong(origin).putLong(value).putLong(lastRefused);
  }

  public static WriteDigest read(ByteBuffer in) {
    return new WriteDigest(in.getLong(), in.getLong(), in.getLong());
  }
}
