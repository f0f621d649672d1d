package org.raftactors.examples.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.warehouse.Protocol.Line;
import org.raftactors.examples.warehouse.Protocol.Status;
import org.raftactors.examples.warehouse.Protocol.Stock;

class WarehouseJudgeTest {

  private static final Map<String, Stock> STOCK = Map.of("bolt", new Stock(5, 0, 5));
  private static final Map<String, Status> TABLE = Map.of("b", Status.PAID, "c", Status.EXPIRED);

  private final WarehouseJudge judge = new WarehouseJudge();

  WarehouseJudgeTest() {
    judge.received("bolt", 10);
    judge.closed("a", List.of(new Line("bolt", 2)), Status.PAID);
    judge.closed("b", List.of(new Line("bolt", 3)), Status.PAID);
    judge.closed("c", List.of(new Line("bolt", 4)), Status.EXPIRED);
    judge.deleted("a");
  }

  @Test
  void exactWarehouse_passes() {
    assertThat(judge.differences(STOCK, TABLE, List.of())).isEmpty();
  }

  @Test
  void doubledOrLostReservation_isFound() {
    for (Stock wrong : List.of(new Stock(3, 2, 5), new Stock(7, 0, 3))) {
      assertThat(judge.differences(Map.of("bolt", wrong), TABLE, List.of()))
          .containsExactly("the stock has " + wrong + " for bolt instead of " + STOCK.get("bolt"));
    }
  }

  @Test
  void remainsOfDeletedOrders_areFound_byNameAndBySize() {
    LiveState before = LiveState.of("bolt");

    assertThat(LiveState.of("bolt, and an id").isBackAt(before)).isTrue();
    assertThat(LiveState.of("bolt order-000000017").isBackAt(before)).isFalse();
    assertThat(LiveState.of("id".repeat(10_000)).isBackAt(before)).isFalse();
  }

  @Test
  void surplusStaleAndMissingRows_areFound() {
    assertThat(judge.differences(STOCK, Map.of("a", Status.PAID, "b", Status.OPEN), List.of("c")))
        .containsExactly(
            "the read model has PAID for a instead of nothing",
            "the read model has OPEN for b instead of PAID",
            "the read model has nothing for c instead of EXPIRED",
            "c is still listed as open");
  }
}
