package org.raftactors.internal.core.once;

import static org.assertj.core.api.Assertions.assertThat;
import static org.raftactors.internal.core.once.TestTable.body;
import static org.raftactors.internal.core.once.TestTable.id;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Numbered;
import org.raftactors.internal.core.once.ExactlyOnceEntry.Once;
import org.raftactors.internal.core.once.Outcome.Kind;

/** The results of a snapshot obey the node's memory while the snapshot is still being read. */
class RestoredResultsTest {

  private static final int RESULT_BYTES = 10_000;
  private static final int FITTING = 60;
  private static final long ALLOWANCE = (long) FITTING * RESULT_BYTES;

  private static final class Memory implements ResultMemory {
    final List<Long> held = new ArrayList<>();

    @Override
    public long allowance() {
      return ALLOWANCE;
    }

    @Override
    public void hold(long bytes) {
      held.add(bytes);
    }
  }

  @Test
  void restore_keepsTheNewestResults_withinItsAllowance() {
    TestTable log = new TestTable();
    List<LaneId> lanes = List.of(log.open(100), log.open(100));
    Body large = body("x".repeat(RESULT_BYTES));
    List<ExactlyOnceEntry> requests = new ArrayList<>();
    for (int number = 1; number <= 300; number++) {
      for (LaneId lane : lanes) {
        requests.add(new Numbered(0, lane, number, 0, 0, large));
      }
      requests.add(new Once(0, id(number), 0, 100, large));
    }
    requests.forEach(log::apply);
    Memory memory = new Memory();
    ExactlyOnceRestore restore = new ExactlyOnceRestore(Images.PARTITION, Long.MAX_VALUE, memory);

    List<Long> inHeap = new ArrayList<>();
    log.table
        .image()
        .writeTo(
            (id, bytes) -> {
              restore.section(id, bytes);
              inHeap.add(restore.heldBytes());
            });
    log.table = restore.finish();

    assertThat(inHeap).allMatch(bytes -> bytes <= ALLOWANCE * 5 / 4);
    assertThat(memory.held).allMatch(bytes -> bytes <= ALLOWANCE).endsWith(ALLOWANCE);
    int lost = requests.size() - FITTING;
    requests.subList(0, lost).forEach(request -> log.expect(Kind.LOST, request));
    requests.subList(lost, requests.size()).forEach(request -> log.expect(Kind.RESULT, request));
    assertThat(log.applied).hasSameSizeAs(requests);
  }
}
