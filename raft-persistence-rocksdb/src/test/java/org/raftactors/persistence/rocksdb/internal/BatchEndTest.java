package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.internal.files.BatchEnd;
import org.raftactors.persistence.rocksdb.internal.files.LogScan;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;

/** The number at the end of a batch is found wherever the log has put it. */
@OldForm
class BatchEndTest {

  private static final String UNSYNCED = "raft-actors.persistence.rocksdb.store.sync = off";

  /** So that a batch is not much longer than its end, and the ends of some cross two blocks. */
  private static final int WRITES = 1_500;

  @TempDir Path directory;

  @Test
  @Tag("long")
  void endOfEveryBatch_isFound_acrossBlocks() throws IOException {
    try (TestStore store = new TestStore(directory, UNSYNCED)) {
      store.written("p", "w", 1, "first");
      try (FileChannel log = FileChannel.open(TestStore.largest(directory, ".log"))) {
        long before = BatchEnd.latest(log, 0, log.size()).batch();
        int crossed = 0;
        for (int i = 1; i <= WRITES; i++) {
          store.written("p", "w", 1 + i, "e".repeat(i % 50));
          long size = log.size();
          long from = Math.max(0, size - LogScan.BLOCK);
          assertThat(BatchEnd.latest(log, from, size)).isEqualTo(new BatchEnd(before + i, size));
          long inBlock = size % LogScan.BLOCK;
          crossed += inBlock > LogScan.HEADER && inBlock < HistoryEntry.LENGTH ? 1 : 0;
        }
        assertThat(crossed).isPositive();
      }
    }
  }

  @Test
  void lastBatch_mayBeMissing_atTheVeryEndOnly() {
    assertThat(new BatchEnd(0, 0).provesLoss(7, 100)).isFalse();
    assertThat(new BatchEnd(7, 50).provesLoss(7, 100)).isFalse();
    assertThat(new BatchEnd(8, 100).provesLoss(7, 100)).isFalse();
    assertThat(new BatchEnd(8, 99).provesLoss(7, 100)).isTrue();
    assertThat(new BatchEnd(9, 100).provesLoss(7, 100)).isTrue();
  }
}
