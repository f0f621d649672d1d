package org.raftactors.examples.embedding;

import org.raftactors.ApplyContext;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** The balances of accounts, on disk. A command makes a deposit, and a query reads a balance. */
// #balances
public final class Balances implements DiskMachine<Balances.Deposit, String, Long> {
  public record Deposit(String account, long amount) {}

  @Override
  public Long apply(ApplyContext context, Deposit deposit, DiskState state) {
    Rows rows = state.of(deposit.account());
    long balance = Math.addExact(rows.get("balance", Long.class).orElse(0L), deposit.amount());
    rows.put("balance", Long.class, balance);
    return balance;
  }

  @Override
  public Long query(String account, DiskState state) {
    return state.of(account).get("balance", Long.class).orElse(0L);
  }
}
// #balances
