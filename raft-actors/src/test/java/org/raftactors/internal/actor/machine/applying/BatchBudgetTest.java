package org.raftactors.internal.actor.machine.applying;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.raftactors.internal.support.memory.HeapShare;

class BatchBudgetTest {

  private static final long MIB = 1 << 20;

  private final BatchBudget budget = new BatchBudget(HeapShare.of(32 * MIB));

  @Test
  void batch_isFull_byItsRowsAndResultsTogether() {
    BatchBudget.Share batch = budget.join();
    batch.holdRows(3 * MIB);
    assertThat(batch.isFull()).isFalse();

    batch.addResult(MIB);
    assertThat(batch.isFull()).isTrue();

    batch.end();
    assertThat(batch.isFull()).isFalse();
  }

  @Test
  void batchesOfManyThreads_stayWithinTheMemoryOfTheNode() {
    List<BatchBudget.Share> batches = Stream.generate(budget::join).limit(64).toList();
    long held = 0;
    for (BatchBudget.Share batch : batches) {
      for (; !batch.isFull(); held += 1000) {
        batch.addResult(1000);
      }
    }

    assertThat(held).isBetween(16 * MIB, 32 * MIB);
  }

  @Test
  void waitingRows_takeAQuarterOfTheSameMemory() {
    List<BatchBudget.Share> replicas = Stream.generate(budget::join).limit(10_000).toList();
    BatchBudget.Share batch = budget.join();
    assertThat(batch.holdWaiting(MIB + 1)).isFalse();

    assertThat(replicas.stream().filter(each -> each.holdWaiting(1024))).hasSize(8 * 1024);
    assertThat(batch.holdRows(25 * MIB)).isFalse();

    replicas.forEach(BatchBudget.Share::endWaiting);
    assertThat(batch.holdRows(25 * MIB)).isTrue();
    assertThat(batch.holdWaiting(MIB)).isTrue();
  }

  @Test
  void entry_hasNoRoom_whileOtherBatchesHoldTheMemory() {
    BatchBudget.Share other = budget.join();
    BatchBudget.Share batch = budget.join();

    assertThat(other.holdRows(30 * MIB)).isTrue();
    assertThat(batch.holdRows(3 * MIB)).isFalse();
    other.end();
    assertThat(batch.holdRows(3 * MIB)).isTrue();
  }
}
