package org.raftactors.internal.commands.stream;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.UUID;
import org.raftactors.Token;
import org.raftactors.internal.support.util.Hashes;

/**
 * Computes the id of an applied command. Other systems store these ids, so the computation can
 * never change.
 *
 * <p>Partition, term and index name an entry within one cluster. A restored or unrelated cluster
 * uses the same positions for other entries, and the entry's time tells those apart. The hash makes
 * the id short enough for every service that takes idempotency keys.
 */
public final class CommandIds {

  private CommandIds() {}

  /** Returns the id of the command at a place of an entry, as a UUID of version 8. */
  public static String of(Token entry, Instant time, int place) {
    ByteBuffer name =
        ByteBuffer.allocate(4 * Long.BYTES + Integer.BYTES)
            .putLong(entry.partition().value())
            .putLong(entry.term())
            .putLong(entry.index())
            .putLong(time.toEpochMilli())
            .putInt(place);
    ByteBuffer hash = ByteBuffer.wrap(Hashes.sha256().digest(name.array()));
    long withVersion = (hash.getLong() & ~0xf000L) | 0x8000L;
    long withVariant = (hash.getLong() & (-1L >>> 2)) | Long.MIN_VALUE;
    return new UUID(withVersion, withVariant).toString();
  }
}
