package org.raftactors.examples.warehouse;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.raftactors.examples.warehouse.Protocol.CODECS;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.raftactors.examples.warehouse.Protocol.Cancel;
import org.raftactors.examples.warehouse.Protocol.Command;
import org.raftactors.examples.warehouse.Protocol.Declined;
import org.raftactors.examples.warehouse.Protocol.Done;
import org.raftactors.examples.warehouse.Protocol.Forget;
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
import org.raftactors.examples.warehouse.Protocol.Settle;
import org.raftactors.examples.warehouse.Protocol.Status;
import org.raftactors.examples.warehouse.Protocol.Stock;
import org.raftactors.state.MachineTestKit;

/** The rules of the warehouse. The page src-docs/testing.md quotes this class. */
class WarehouseTest {

  // #expiry
  @Test
  void order_freesItsArticles_whenItExpires() {
    var kit = MachineTestKit.of(CODECS, new Warehouse());
    kit.run(new Receive("bolt", 10));
    kit.run(new Place("order-17", List.of(new Line("bolt", 2))));
    assertEquals(new Stock(8, 2, 0), kit.query(new GetStock("bolt"))); // free, held, shipped

    kit.advance(Duration.ofMinutes(15));
    assertEquals(new Stock(10, 0, 0), kit.query(new GetStock("bolt")));
  }

  // #expiry

  private static MachineTestKit<Command, Query, Result> withOpenOrder() {
    var kit = MachineTestKit.of(CODECS, new Warehouse());
    kit.run(new Receive("bolt", 10));
    kit.run(new Place("order-17", List.of(new Line("bolt", 2))));
    return kit;
  }

  @Test
  void payment_isDeclined_whileTheExpiryIsOnItsWay() {
    var kit = withOpenOrder();
    // #race
    kit.pauseMessages();
    kit.advance(Duration.ofMinutes(15));
    assertEquals(new Declined("too late"), kit.run(new Pay("order-17")));
    kit.resumeMessages();
    // #race
    assertEquals(new Stock(10, 0, 0), kit.query(new GetStock("bolt")));
  }

  @Test
  void paidOrder_isShippedAndNeverExpires() {
    var kit = withOpenOrder();
    assertEquals(new Done(), kit.run(new Pay("order-17")));
    kit.advance(Duration.ofDays(1));

    assertEquals(new Stock(8, 0, 2), kit.query(new GetStock("bolt")));
    assertEquals(Status.PAID, ((Order) kit.query(new GetOrder("order-17"))).status());
  }

  @Test
  void soldOutOrder_freesItsOtherArticlesAndLeavesTheList() {
    var kit = withOpenOrder();
    kit.run(new Place("order-18", List.of(new Line("bolt", 1), new Line("nut", 1))));

    assertEquals(new Stock(8, 2, 0), kit.query(new GetStock("bolt")));
    assertEquals(new Open(List.of("order-17")), kit.query(new GetOpen("")));
    assertEquals(new Open(List.of()), kit.query(new GetOpen("order-17")));
  }

  @Test
  void forgottenOrder_canBePlacedAgain() {
    var kit = withOpenOrder();
    assertEquals(new Declined("open"), kit.run(new Forget("order-17")));
    kit.run(new Cancel("order-17"));
    kit.run(new Forget("order-17"));

    assertEquals(new Declined("no such order"), kit.query(new GetOrder("order-17")));
    assertEquals(new Done(), kit.run(new Place("order-17", List.of(new Line("bolt", 1)))));
    assertEquals(new Stock(9, 1, 0), kit.query(new GetStock("bolt")));
  }

  @Test
  void closedOrder_staysUntilItsArticlesHaveAnswered() {
    var kit = withOpenOrder();
    kit.pauseMessages();
    kit.run(new Place("order-18", List.of(new Line("nut", 1), new Line("bolt", 1))));
    kit.run(new Cancel("order-18"));
    assertEquals(new Declined("not answered yet"), kit.run(new Forget("order-18")));
    kit.resumeMessages();

    assertEquals(Status.CANCELLED, ((Order) kit.query(new GetOrder("order-18"))).status());
    assertEquals(new Done(), kit.run(new Forget("order-18")));
    assertEquals(new Stock(8, 2, 0), kit.query(new GetStock("bolt")));
  }

  @Test
  void lateExpiry_sparesANewOrderWithTheSameKey() {
    var kit = withOpenOrder();
    kit.pauseMessages();
    kit.advance(Duration.ofMinutes(15));
    kit.run(new Cancel("order-17"));
    kit.run(new Forget("order-17"));
    kit.run(new Place("order-17", List.of(new Line("bolt", 3))));
    kit.resumeMessages();

    assertEquals(new Done(), kit.run(new Pay("order-17")));
    assertEquals(new Stock(7, 0, 3), kit.query(new GetStock("bolt")));
  }

  @Test
  void badCommands_changeNothing() {
    var kit = withOpenOrder();
    kit.run(new Settle("bolt", "order-17", true));
    kit.run(new Receive("bolt", -1));
    kit.run(new Place("order-17", List.of(new Line("bolt", 1))));
    kit.run(new Place("negative", List.of(new Line("bolt", -1))));
    kit.run(new Place("twice", List.of(new Line("bolt", 1), new Line("bolt", 2))));

    assertEquals(new Stock(8, 2, 0), kit.query(new GetStock("bolt")));
  }
}
