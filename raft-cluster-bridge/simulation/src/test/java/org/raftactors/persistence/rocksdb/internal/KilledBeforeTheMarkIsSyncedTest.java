package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThatCode;

import java.io.IOException;
import java.nio.file.Path;
import java.util.UUID;
import org.junit.jupiter.api.Test;
import org.raftactors.fixtures.files.KillThenPowerCut;
import org.raftactors.persistence.rocksdb.internal.database.HighWaterMark;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.Mark;
import org.raftactors.persistence.rocksdb.internal.format.StoreIdentity;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;

/** The real high-water mark on the simulated disk, which only this module has. */
class KilledBeforeTheMarkIsSyncedTest {

  private static final StoreIdentity STORE = new StoreIdentity(new UUID(1, 2), false);

  /** The last batch of the database, which is durable. */
  private HistoryEntry history = HistoryEntry.NONE;

  @Test
  void markThatARestartHasRead_survivesAPowerCut() throws IOException {
    KillThenPowerCut.atEverySync(
        root -> {
          history = HistoryEntry.NONE;
          try (HighWaterMark mark = open(root)) {
            writeBatchAfter(mark.last());
            mark.write(history.position(), false);
          }
        },
        root -> {
          try (HighWaterMark mark = open(root)) {
            writeBatchAfter(mark.last());
          }
          return after -> assertThatCode(() -> open(after).close()).doesNotThrowAnyException();
        });
  }

  private void writeBatchAfter(Mark mark) {
    long batch = history.position().batch() + 1;
    history = new HistoryEntry(new StorePosition(batch, 10 * batch), mark.count(), mark.position());
  }

  private HighWaterMark open(Path root) {
    return HighWaterMark.open(root, root.resolve("marks/n1"), STORE, history);
  }
}
