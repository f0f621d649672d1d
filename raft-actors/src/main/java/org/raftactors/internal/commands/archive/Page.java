package org.raftactors.internal.commands.archive;

import java.io.IOException;
import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.codec.DecodeException;
import org.raftactors.internal.support.codec.EntryPages;

/** Committed entries of a partition that follow a position, in the format of {@link EntryPages}. */
@SuppressWarnings("ArrayRecordComponent") // It is never compared.
public record Page(PartitionId partition, LogPosition previous, byte[] bytes) {

  /** Decodes and checks the entries, of which there is at least one. */
  public List<LogEntry> entries() throws IOException {
    try {
      return EntryPages.decode(bytes, previous);
    } catch (DecodeException e) {
      throw new IOException("%s after %s: %s".formatted(partition, previous, e.getMessage()), e);
    }
  }
}
