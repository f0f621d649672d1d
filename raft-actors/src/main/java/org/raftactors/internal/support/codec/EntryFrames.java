package org.raftactors.internal.support.codec;

import java.util.List;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.support.util.Hashes;

/**
 * Log entries in a row, the same bytes on the wire and in the journal. Each is a frame: payload
 * length (int), check (int), kind (byte), term (long), timestamp (long), payload. Indexes are
 * implied by the position. The check is the payload's CRC32C mixed with a hash of index, term,
 * timestamp, kind and length: a frame with a damaged header, or in the wrong place, does not pass.
 *
 * <p>A leader encodes an entry separately for its journal and for its followers. Sharing one
 * encoding between them brings no measurable gain.
 */
final class EntryFrames {

  /** Bytes of a frame besides its payload. */
  static final int HEADER_BYTES = 4 + 4 + 1 + 8 + 8;

  private static final EntryKind[] KINDS = kindsByCode();

  private EntryFrames() {}

  static int sizeOf(List<LogEntry> entries) {
    long size = 0;
    for (int i = 0; i < entries.size(); i++) {
      size += HEADER_BYTES + entries.get(i).payload().length();
    }
    return Math.toIntExact(size);
  }

  /**
   * Writes the frames; their number is the caller's to write, in a header with a checksum.
   *
   * @throws IllegalStateException if the bytes of an entry are not those that were proposed: nobody
   *     could read the frame, and what follows it would be lost
   */
  static void write(List<LogEntry> entries, ByteWriter out) {
    for (LogEntry entry : entries) {
      Payload payload = entry.payload();
      if (!payload.isIntact()) {
        throw new IllegalStateException(
            "the "
                + payload.length()
                + " bytes of entry "
                + entry.position()
                + " have changed since they were proposed: not written");
      }
      out.putInt(payload.length());
      out.putInt(payload.crc32c() ^ headerHash(entry, payload.length()));
      out.putByte(entry.kind().code());
      out.putLong(entry.term());
      out.putLong(entry.timestampMillis());
      out.putRaw(payload.bytes(), payload.offset(), payload.length());
    }
  }

  /**
   * Reads frames. The payloads are slices of the input's array.
   *
   * @param in stands before the first frame
   * @param previous the position before the first entry
   * @param count number of entries, already held against what is left
   * @return the entries
   */
  static List<LogEntry> read(ByteReader in, LogPosition previous, int count) {
    if (previous.index() > Long.MAX_VALUE - count) {
      throw in.malformed("entries behind index " + previous.index());
    }

    LogEntry[] entries = new LogEntry[count];
    long lastTerm = previous.term();
    for (int i = 0; i < count; i++) {
      entries[i] = readOne(in, previous.index() + 1 + i, lastTerm);
      lastTerm = entries[i].term();
    }
    return List.of(entries);
  }

  private static LogEntry readOne(ByteReader in, long index, long previousTerm) {
    int length = in.getInt();
    int check = in.getInt();
    EntryKind kind = kind(in);
    long term = in.getLong();
    long timestamp = in.getLong();
    if (length < 0 || length > in.remaining()) {
      throw in.malformed("entry " + index + " of " + length + " bytes does not fit");
    }
    int offset = in.position();
    in.skip(length);
    Payload payload =
        new Payload(in.array(), offset, length, Payload.checksum(in.array(), offset, length));
    LogEntry entry = new LogEntry(index, term, timestamp, kind, payload);
    if ((payload.crc32c() ^ headerHash(entry, length)) != check) {
      throw in.malformed("the check of entry " + index + " does not fit");
    }
    if (term < previousTerm) {
      throw in.malformed(
          "entry " + index + " has term " + term + " behind one of term " + previousTerm);
    }
    return entry;
  }

  private static EntryKind kind(ByteReader in) {
    int code = in.getByte() & 0xff;
    if (code >= KINDS.length) {
      throw in.malformed("unknown kind of entry " + code);
    }
    return KINDS[code];
  }

  private static int headerHash(LogEntry entry, int length) {
    long hash = Hashes.murmur(entry.index());
    hash = Hashes.murmur(hash ^ entry.term());
    hash = Hashes.murmur(hash ^ entry.timestampMillis());
    hash = Hashes.murmur(hash ^ ((long) entry.kind().code() << 32) ^ length);
    return (int) (hash ^ (hash >>> 32));
  }

  private static EntryKind[] kindsByCode() {
    EntryKind[] kinds = new EntryKind[EntryKind.values().length];
    for (EntryKind kind : EntryKind.values()) {
      kinds[kind.code()] = kind; // codes are dense, see the enum
    }
    return kinds;
  }
}
