package org.raftactors.examples.recipes;

import java.util.Optional;
import org.raftactors.ApplyContext;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * Accounts on disk, with deposits, transfers and refunds. The first deposit opens an account. An
 * order is answered with the new balance, or with -1 if it is refused.
 */
// #ledger
public final class Ledger implements DiskMachine<Ledger.Order, String, Long> {
  /** Deposits money into an account, or transfers it from there if {@code to} is present. */
  public record Order(String account, int cents, Optional<String> to) {}

  @Override
  public Long apply(ApplyContext context, Order order, DiskState state) {
    Rows rows = state.of(order.account());
    Optional<Long> old = rows.get("balance", Long.class);
    long balance = old.orElse(0L) + (order.to().isPresent() ? -order.cents() : order.cents());
    if (order.cents() <= 0 || balance < 0) {
      return -1L;
    } else if (old.isEmpty() && context.sender().isPresent()) {
      String payer = context.sender().get(); // There is no such account, so refund the money.
      rows.send(new Order(payer, order.cents(), Optional.empty()));
      return -1L;
    }
    order.to().ifPresent(to -> rows.send(new Order(to, order.cents(), Optional.empty())));
    rows.put("balance", Long.class, balance);
    return balance;
  }

  @Override
  public Long query(String account, DiskState state) {
    return state.of(account).get("balance", Long.class).orElse(0L);
  }
}
// #ledger
