package org.raftactors.internal.commands.apply;

import java.util.OptionalLong;
import java.util.zip.CRC32C;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.util.Hashes;

/**
 * A running hash over everything that a replica has applied: index, term, kind and bytes of each
 * entry, in order. Replicas that have applied the same have the same digest at the same index;
 * snapshots carry it on. It finds damage and mistakes, not an attacker.
 *
 * <p>Owned by the state machine's host. Not known where the beginning was applied without it.
 */
@InternalApi
public final class AppliedDigest {

  private final CRC32C crc = new CRC32C();
  private boolean known;
  private long value;

  private AppliedDigest(boolean known, long value) {
    this.known = known;
    this.value = value;
  }

  /**
   * The digest of a replica that has applied nothing.
   *
   * @return a digest at index 0
   */
  public static AppliedDigest empty() {
    return new AppliedDigest(true, 0);
  }

  /**
   * The digest of a replica whose state machine has kept its state itself.
   *
   * @return one that stays unknown
   */
  public static AppliedDigest unknown() {
    return new AppliedDigest(false, 0);
  }

  /**
   * The digest of a replica whose state was restored.
   *
   * @param digest of the snapshot
   * @return a digest that goes on from there, and stays unknown if that is
   */
  public static AppliedDigest of(OptionalLong digest) {
    return new AppliedDigest(digest.isPresent(), digest.orElse(0));
  }

  /**
   * Adds an entry, unless its bytes are not those that its proposer encoded.
   *
   * @param entry follows on the one before
   * @return true if the entry is intact; if not, it must not be applied
   */
  public boolean add(LogEntry entry) {
    Payload payload = entry.payload();
    crc.reset();
    crc.update(payload.bytes(), payload.offset(), payload.length());
    int checksum = (int) crc.getValue();
    if (checksum != payload.crc32c()) {
      known = false;
      return false;
    }
    long hash = Hashes.murmur(value ^ entry.index());
    hash = Hashes.murmur(hash ^ entry.term());
    hash = Hashes.murmur(hash ^ ((long) entry.kind().code() << 32) ^ payload.length());
    value = Hashes.murmur(hash ^ (checksum & 0xffffffffL));
    return true;
  }

  /**
   * The digest now.
   *
   * @return empty if it is not known
   */
  public OptionalLong value() {
    return known ? OptionalLong.of(value) : OptionalLong.empty();
  }
}
