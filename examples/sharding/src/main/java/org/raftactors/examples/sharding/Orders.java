package org.raftactors.examples.sharding;

import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;

/** The orders that were placed. A command places an order, and a query asks whether it exists. */
final class Orders implements DiskMachine<Orders.Order, Orders.Order, Boolean> {

  /** An order, whose key is its customer. */
  record Order(String customer, long number) {}

  static final Codecs<Order, Order, Boolean> CODECS =
      Codecs.of(Order.class, Order.class, Boolean.class).withKeys(Order::customer, Order::customer);

  @Override
  public Boolean apply(ApplyContext context, Order order, DiskState state) {
    boolean isNew = !query(order, state);
    state.of(order.customer()).put("order/" + order.number(), Order.class, order);
    return isNew;
  }

  @Override
  public Boolean query(Order order, DiskState state) {
    return state.of(order.customer()).get("order/" + order.number(), Order.class).isPresent();
  }
}
