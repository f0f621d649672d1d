package org.raftactors.monitoring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import org.junit.jupiter.api.Test;
import org.raftactors.core.hosted.TableUsage;

class TableBudgetSharesTest {
  @Test
  void lastTenth_isKeptForSmallTables() {
    TableBudget own = new TableBudget(1_000);
    TableUsage large = new TableUsage(1, 0, 0, 0, 900, 0);
    own.join().hold(large);
    TableBudget.Share small = own.join();
    assertThat(own.isFullFor(large)).isTrue();
    assertThat(own.isFullFor(TableUsage.NONE)).isFalse();
    small.hold(new TableUsage(1, 0, 0, 0, 100, 0));
    assertThat(own.isFullFor(TableUsage.NONE)).isTrue();
  }

  @Test
  void setting_isRefusedByName_whenItIsTooSmall() {
    assertThatThrownBy(
            () ->
                TableBudget.bytesOf(
                    ConfigFactory.parseString(TableBudget.SETTING + " = 100"), 1 << 30))
        .hasMessageContainingAll(TableBudget.SETTING, "64 KiB", "100");
  }
}
