package org.raftactors.persistence.rocksdb.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.raftactors.persistence.rocksdb.OldForm;
import org.raftactors.persistence.rocksdb.TestSystems;

/**
 * Deleted events between many that stay: the space comes back, but not by rewriting all for each.
 */
@OldForm
class ReclaimingTest {

  private static final int IDS = 40;
  private static final int EVENTS = 20;
  private static final int ROUNDS = 2;

  /** Larger than a block, so that sizes are known well. */
  private static final int SIZE = 40_000;

  @TempDir Path directory;

  @Test
  void remainingEvents_areRewritten_afterManyDeletionsOnly() {
    try (TestStore store =
        new TestStore(
            directory,
            "raft-actors.persistence.rocksdb.store.compression = none",
            "raft-actors.persistence.rocksdb.store.reclaim-after = 64 KiB")) {
      for (int event = 1; event <= EVENTS; event++) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (int id = 0; id < IDS; id++) {
          all.add(store.write("p" + id, "w", event, "x".repeat(SIZE)));
        }
        all.forEach(TestSystems::await);
      }
      store.flush();
      long before = TestStore.size(directory);
      for (int round = 1; round <= ROUNDS; round++) {
        store.deleteEventsTo(to(round));
        TestSystems.await(store.engine.reclaimer().settled());
      }
      assertThat(store.engine.counters().reclaims()).isZero();
      store.deleteEventsTo(to(EVENTS - 1));
      await().atMost(TestSystems.CEILING).until(() -> TestStore.size(directory) < before / 4);
    }
  }

  private static Map<String, Long> to(long sequenceNr) {
    Map<String, Long> all = new HashMap<>();
    for (int id = 0; id < IDS; id++) {
      all.put("p" + id, sequenceNr);
    }
    return all;
  }
}
