package org.raftactors.codec;

import org.raftactors.core.write.Written;

/** Events as they stand in a journal. */
public final class StoredEvents {

  private StoredEvents() {}

  public static byte[] encode(Written event) {
    ByteWriter out = ByteWriter.ofSize(JournalFormat.sizeHint(event));
    JournalFormat.write(event, out);
    return out.toArray();
  }
}
