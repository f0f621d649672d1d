package org.raftactors.internal.actor.machine.starting;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.actor.ExactlyOnceClient;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.LaneId;

/** The store holds what the heap holds, and nothing else. */
class StoredResultsTest {

  private final ExactlyOnceTable table = new ExactlyOnceTable(1, 2_500);
  private final Map<Long, byte[]> stored = new TreeMap<>();
  private long index;
  private long endedAt;

  private final ResultStore store =
      new ResultStore() {
        @Override
        public long[] indexes() {
          return stored.keySet().stream().mapToLong(each -> each).toArray();
        }

        @Override
        public byte @Nullable [] get(long at) {
          return stored.get(at);
        }

        @Override
        public void put(long at, byte[] result) {
          stored.put(at, result);
        }

        @Override
        public void delete(long at) {
          stored.remove(at);
        }
      };

  private void apply(ExactlyOnceEntry entry) {
    table.apply(
        new LogEntry(++index, 1, 0, EntryKind.HOSTED, Payload.of(entry.encode())),
        hosted -> new byte[1_000]);
  }

  private void applyWithId() {
    apply(new ExactlyOnceEntry.Once(0, new Id(0, index), 0, 100, ExactlyOnceClient.body("a")));
  }

  private void assertStoredAfterBatch(Long... indexes) {
    StoredResults.write(store, table.takeResultChanges(), endedAt);
    endedAt = index;
    assertThat(stored.keySet()).containsExactly(indexes);
  }

  @Test
  void results_leaveTheStore_whenTheyExceedABudgetOrExpire() {
    assertStoredAfterBatch();
    applyWithId();
    assertStoredAfterBatch(1L);
    applyWithId();
    applyWithId();
    applyWithId();
    assertStoredAfterBatch(3L, 4L);
    table.trimResults(1_000);
    assertStoredAfterBatch(4L);
    table.pass(100);
    assertStoredAfterBatch();
  }

  @Test
  void resultsOfASession_leaveTheStore_onceTheClientHasThem() {
    LaneId lane = new LaneId(1, 1);
    apply(new ExactlyOnceEntry.Open(100));
    apply(new ExactlyOnceEntry.Numbered(0, lane, 1, 0, 0, ExactlyOnceClient.body("a")));
    assertStoredAfterBatch(2L);
    apply(new ExactlyOnceEntry.Numbered(0, lane, 2, 1, 1, ExactlyOnceClient.body("b")));
    assertStoredAfterBatch(3L);
    apply(new ExactlyOnceEntry.Close(lane));
    assertStoredAfterBatch();
  }

  @Test
  void resultsOfARestoredSnapshot_areStored_withTheFirstBatch() {
    applyWithId();
    endedAt = index;
    applyWithId();
    assertStoredAfterBatch(1L, 2L);
  }

  @Test
  void resultsOfAnEarlierState_areDeleted_afterAStartAndASplit() {
    stored.put(77L, new byte[1]);
    applyWithId();
    assertStoredAfterBatch(1L);
    table.split(2, position -> true);
    assertStoredAfterBatch();
  }
}
