package org.raftactors.internal.support.codec;

import java.util.List;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;

/**
 * A page of the log as bytes: the version 1 (byte), the number of entries (int), and their {@link
 * EntryFrames}. The log archive stores these bytes unchanged.
 */
public final class EntryPages {

  private static final int VERSION = 1;

  private EntryPages() {}

  public static byte[] encode(List<LogEntry> entries) {
    ByteWriter out = ByteWriter.ofSize(1 + Integer.BYTES + EntryFrames.sizeOf(entries));
    out.putByte(VERSION);
    out.putInt(entries.size());
    EntryFrames.write(entries, out);
    return out.toArray();
  }

  /**
   * Reads the entries that follow a position.
   *
   * @throws DecodeException if the bytes are damaged, or belong to another place in the log
   */
  public static List<LogEntry> decode(byte[] bytes, LogPosition previous) {
    ByteReader in = new ByteReader("a page of the log", bytes, VERSION, VERSION);
    int count = in.getCount("entries", EntryFrames.HEADER_BYTES);
    if (count == 0) {
      throw in.malformed("it has no entry");
    }
    return EntryFrames.read(in, previous, count);
  }
}
