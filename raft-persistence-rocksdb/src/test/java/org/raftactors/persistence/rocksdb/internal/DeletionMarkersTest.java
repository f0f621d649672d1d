package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.persistence.SnapshotMetadata;
import org.apache.pekko.persistence.SnapshotSelectionCriteria;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.RocksDbCleanup;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.TestSystems;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;
import org.rocksdb.TableProperties;
import scala.jdk.javaapi.FutureConverters;

/** Every reader pays for the markers of deleted ranges in a write buffer: there are few of them. */
class DeletionMarkersTest {

  private static final int IDS = 200;
  private static final int MANY = 2 * RangeDeletion.MOST_KEYS;

  private static final String KEEP_FILES =
      "raft-actors.persistence.rocksdb.store.reclaim-after = 1 TiB";

  @TempDir Path directory;

  @Test
  void fewRecords_areDeletedWithoutAMarker() {
    try (TestStore store = new TestStore(directory, KEEP_FILES)) {
      SnapshotOperations snapshots =
          new SnapshotOperations(store.system, RocksDbStores.DEFAULT_STORE_PATH);
      RocksDbCleanup cleanup = new RocksDbCleanup(store.system);
      List<CompletionStage<?>> all = new ArrayList<>();
      for (int i = 0; i < IDS; i++) {
        String id = "p" + i;
        all.add(store.write(id, "w", 1, "a", "b", "c"));
        all.add(FutureConverters.asJava(store.journal.deleteTo(id, 2)));
        all.add(save(snapshots, id, 1));
        all.add(save(snapshots, id, 3));
      }
      all.forEach(TestSystems::await);
      for (int i = 0; i < IDS; i++) {
        all.add(
            FutureConverters.asJava(
                snapshots.delete(
                    "p" + i, SnapshotSelection.of(SnapshotSelectionCriteria.create(2, 9999)))));
        if (i > 0) {
          all.add(cleanup.forget("p" + i));
        }
      }
      all.forEach(TestSystems::await);
      assertThat(markers(store)).isZero();
      assertThat(store.replay("p0")).containsExactly("c");
      assertThat(store.replay("p1")).isEmpty();
    }
  }

  @Test
  void manyEvents_areDeletedWithOneMarker() {
    try (TestStore store = new TestStore(directory, KEEP_FILES)) {
      Object[] events = new Object[MANY];
      Arrays.fill(events, "event");
      store.written("p", "w", 1, events);
      TestSystems.await(
          FutureConverters.asJava(store.journal.deleteTo("p", MANY - 1)).thenApply(v -> true));
      assertThat(markers(store)).isEqualTo(1);
      assertThat(store.replay("p")).hasSize(1);
    }
  }

  private static CompletionStage<Void> save(SnapshotOperations snapshots, String id, long at) {
    return FutureConverters.asJava(
        snapshots.save(SnapshotMetadata.apply(id, at, 1000 + at), "snapshot"));
  }

  /** Markers in data files, once all write buffers are there. */
  private static long markers(TestStore store) {
    long[] found = {0};
    store.flush();
    store.change(
        db -> {
          for (var family : List.of(db.journal(), db.snapshots())) {
            for (TableProperties file : db.rocks().getPropertiesOfAllTables(family).values()) {
              found[0] += file.getNumRangeDeletions();
            }
          }
          return true;
        });
    return found[0];
  }
}
