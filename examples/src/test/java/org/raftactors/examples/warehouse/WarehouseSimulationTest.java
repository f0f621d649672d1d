package org.raftactors.examples.warehouse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.raftactors.examples.warehouse.Protocol.CODECS;

import java.util.List;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.raftactors.StateMachine;
import org.raftactors.examples.warehouse.Protocol.Cancel;
import org.raftactors.examples.warehouse.Protocol.Command;
import org.raftactors.examples.warehouse.Protocol.GetOpen;
import org.raftactors.examples.warehouse.Protocol.GetOrder;
import org.raftactors.examples.warehouse.Protocol.GetStock;
import org.raftactors.examples.warehouse.Protocol.Line;
import org.raftactors.examples.warehouse.Protocol.Open;
import org.raftactors.examples.warehouse.Protocol.Order;
import org.raftactors.examples.warehouse.Protocol.Pay;
import org.raftactors.examples.warehouse.Protocol.Place;
import org.raftactors.examples.warehouse.Protocol.Query;
import org.raftactors.examples.warehouse.Protocol.Receive;
import org.raftactors.examples.warehouse.Protocol.Result;
import org.raftactors.examples.warehouse.Protocol.Status;
import org.raftactors.examples.warehouse.Protocol.Stock;
import org.raftactors.state.DiskSimulation;
import org.raftactors.testkit.Operation;

/** The warehouse under races and faults. The page src-docs/testing.md quotes this class. */
@Tag("long")
class WarehouseSimulationTest {

  // #simulation
  @Test
  void stock_staysExact_despiteRacesAndFaults() {
    var report =
        DiskSimulation.recording(CODECS, new Warehouse(), WarehouseSimulationTest::load)
            .atRest(WarehouseSimulationTest::check)
            .seeds(1, 3) // A quick run. Rare races need the default of 100 seeds.
            .run();

    assertTrue(report.committed() > 0);
  }

  static Operation<Command, Query> load(RandomGenerator random, int number) {
    String order = "order-" + (number / 6 + random.nextInt(2));
    var lines = List.of(new Line("bolt", 1), new Line("nut", 1));
    return switch (random.nextInt(10)) {
      case 0, 1 -> Operation.command(new Receive(random.nextBoolean() ? "bolt" : "nut", 1));
      case 2, 3, 4 -> Operation.command(new Place(order, lines));
      case 5, 6, 7 -> Operation.command(new Pay(order));
      case 8 -> Operation.command(new Cancel(order));
      default -> Operation.query(new GetOrder(order));
    };
  }

  /** Nothing is held or open, and exactly the paid orders were shipped. */
  static void check(StateMachine<Command, Query, Result> warehouse, List<Command> commands) {
    long paid =
        commands.stream()
            .map(Command::key)
            .distinct()
            .map(key -> warehouse.query(new GetOrder(key)))
            .filter(result -> result instanceof Order order && order.status() == Status.PAID)
            .count();
    for (String article : List.of("bolt", "nut")) {
      long received = commands.stream().filter(new Receive(article, 1)::equals).count();
      assertEquals(new Stock(received - paid, 0, paid), warehouse.query(new GetStock(article)));
    }
    assertEquals(new Open(List.of()), warehouse.query(new GetOpen("")));
  }
  // #simulation
}
