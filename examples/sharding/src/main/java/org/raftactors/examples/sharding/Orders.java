package org.raftactors.examples.sharding;

import java.io.IOException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** The orders that were placed. A command places an order, and a query asks whether it exists. */
final class Orders implements StateMachine<Orders.Order, Orders.Order, Boolean> {

  /** An order, whose key is its customer. */
  record Order(String customer, long number) {}

  static final Codecs<Order, Order, Boolean> CODECS =
      new Codecs<>(
          CborCodec.of(Order.class), CborCodec.of(Order.class), CborCodec.of(Boolean.class));

  private record State(List<Order> orders) {}

  private static final Codec<State> STATE = CborCodec.of(State.class);

  private final Set<Order> orders = new LinkedHashSet<>();

  @Override
  public Boolean apply(ApplyContext context, Order order) {
    return orders.add(order);
  }

  @Override
  public Boolean query(Order order) {
    return orders.contains(order);
  }

  @Override
  public SnapshotView snapshot() {
    return SnapshotView.of(STATE.encode(new State(List.copyOf(orders))));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] state = in.state().readAllBytes();
    orders.addAll(STATE.decode(state, 0, state.length).orders());
  }
}
