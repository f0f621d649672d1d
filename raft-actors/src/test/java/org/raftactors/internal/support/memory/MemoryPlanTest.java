package org.raftactors.internal.support.memory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemoryPlanTest {

  private static MemoryPlan plan(long heapMebibytes, String settings) {
    var own = ConfigFactory.parseString("raft-actors {" + settings + "}");
    return new MemoryPlan(own.withFallback(ConfigFactory.defaultReference()), heapMebibytes << 20)
        .check();
  }

  @ParameterizedTest
  @CsvSource({
    "48, '', 36",
    "256, '', 192",
    "1024, '', 768",
    "65536, '', 49152",
    "1024, heap.memory = 100MiB, 100",
    "1024, tables.memory = 500MiB, 768",
    "1024, kept-results.memory = 0, 768",
    "1024, node.client.max-in-flight-bytes = 200MiB, 768"
  })
  void shares_fitTheSetting_withAllTheirLoans(long heap, String settings, long most) {
    for (int quarters = 0; quarters <= 4; quarters++) {
      MemoryPlan plan = plan(heap, settings);
      for (HeapUse use : HeapUse.values()) {
        HeapShare share = plan.share(use);
        share.add(use == HeapUse.TABLES ? share.size() / 4 * quarters : share.limit());
      }
      assertThat(Stream.of(HeapUse.values()).mapToLong(use -> plan.share(use).used()).sum())
          .isBetween(most << 18, most << 20);
    }
  }

  @Test
  void results_borrowFromTheTables_untilThoseAreFull() {
    MemoryPlan plan = plan(1024, "");
    HeapShare results = plan.share(HeapUse.LARGE_RESULTS);
    results.add(100 << 20);
    assertThat(results.limit()).isEqualTo(128 << 20);
    plan.share(HeapUse.TABLES).add(256 << 20);
    assertThat(results.limit()).isEqualTo(32 << 20);
  }

  @Test
  void releasedSetting_keepsItsSize_whenItDoesNotFit() {
    MemoryPlan plan = plan(1024, "tails.memory = 2GiB");
    assertThat(plan.share(HeapUse.TAILS).size()).isEqualTo(2L << 30);
    assertThat(plan.share(HeapUse.BACKLOG).size()).isEqualTo(32 << 20);
    assertThat(plan.share(HeapUse.TABLES).size()).isEqualTo(256 << 20);
  }

  @ParameterizedTest
  @CsvSource({
    "tables.memory = 100, 64 KiB",
    "heap.memory = 50%, 16 MiB",
    "'heap.memory = 64MiB, tails.memory = 60MiB', tails.memory"
  })
  void wrongSetting_isRefusedByName(String settings, String rule) {
    assertThatThrownBy(() -> plan(1024, settings))
        .hasMessageContainingAll(
            "raft-actors." + settings.split(",", 2)[0].replace(" = ", "': "), rule);
  }
}
