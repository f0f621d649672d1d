package org.raftactors.internal.support.codec;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;

/** Bytes that somebody changes while they stand in a log in memory. */
class ChangedBytesTest {

  @Test
  void entry_isNotWritten_whenItChangedAfterItsProposal() {
    byte[] buffer = {1, 2, 3};
    LogEntry entry = new LogEntry(7, 2, 0, EntryKind.COMMAND, Payload.of(buffer));
    EntryFrames.write(List.of(entry), ByteWriter.ofSize(64));
    buffer[1] = 9;
    assertThatThrownBy(() -> EntryFrames.write(List.of(entry), ByteWriter.ofSize(64)))
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContainingAll("entry 7", "3 bytes");
  }
}
