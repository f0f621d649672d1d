package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.RocksDbCleanup;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.database.MetaTable;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;

class StorePurgeTest {

  private static final String PLAIN = "raft-actors.persistence.rocksdb.store.compression = none";

  @TempDir Path directory;

  @Test
  @OldForm
  void deletedEvents_leaveTablesLogsAndTrash() throws IOException {
    String slowly = "raft-actors.persistence.rocksdb.store.delete-bytes-per-second = 4 MiB";
    try (TestStore store = new TestStore(directory, PLAIN, slowly)) {
      store.written("a", "w", 1, "secret" + "x".repeat(2 << 20));
      store.flush();
      store.written("a", "w", 2, "secret", "kept");
      TestSystems.await(new RocksDbCleanup(store.system).deleteEventsTo("a", 2));
      assertThat(TestStore.filesWith(directory, "secret")).anyMatch(name -> name.endsWith(".sst"));
      assertThat(TestStore.filesWith(directory, "secret")).anyMatch(name -> name.endsWith(".log"));

      purge(store);

      assertThat(TestStore.filesWith(directory, "secret")).isEmpty();
      assertThat(store.replay("a")).containsExactly("kept");
    }
  }

  @Test
  @OldForm
  void deletedEvent_leavesTheFiles_afterItsMarkerWasDropped() throws IOException {
    try (TestStore store = new TestStore(directory, PLAIN)) {
      store.written("a", "w", 1, "secret", "kept");
      byte[] key =
          store.engine.read(
              "the key",
              db -> StoreKeys.of(Objects.requireNonNull(MetaTable.entry(db, "a")).id(), 1));
      byte[] record = store.engine.read("the event", db -> db.rocks().get(db.journal(), key));
      TestSystems.await(new RocksDbCleanup(store.system).deleteEventsTo("a", 1));
      store.change(
          db -> {
            db.rocks().put(db.journal(), key, record);
            return true;
          });

      purge(store);

      assertThat(TestStore.filesWith(directory, "secret")).isEmpty();
      assertThat(store.replay("a")).containsExactly("kept");
    }
  }

  private static void purge(TestStore store) {
    Supplier<String> purge = new RocksDbCleanup(store.system).purge();
    await().atMost(TestSystems.CEILING).until(() -> purge.get().isEmpty());
  }
}
