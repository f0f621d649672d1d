package org.raftactors.internal.support.codec;

import org.raftactors.internal.core.write.Written;

/** Events as they stand in a journal. */
public final class StoredEvents {

  private StoredEvents() {}

  public static byte[] encode(Written event) {
    ByteWriter out = ByteWriter.ofSize(JournalFormat.sizeHint(event));
    JournalFormat.write(event, out);
    return out.toArray();
  }
}
