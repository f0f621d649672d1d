package org.raftactors.internal.support.monitoring;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.raftactors.internal.core.once.TableUsage;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.TableBudget;

class TableBudgetSharesTest {
  @Test
  void lastTenth_isKeptForSmallTables() {
    TableBudget own = new TableBudget(HeapShare.of(1_000));
    TableUsage large = new TableUsage(1, 0, 0, 0, 900, 0);
    own.join().hold(large);
    TableBudget.Share small = own.join();
    assertThat(own.isFullFor(large)).isTrue();
    assertThat(own.isFullFor(TableUsage.NONE)).isFalse();
    small.hold(new TableUsage(1, 0, 0, 0, 100, 0));
    assertThat(own.isFullFor(TableUsage.NONE)).isTrue();
  }
}
