package org.raftactors.examples.embedding;

import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** The balances of accounts, on disk. A command makes a deposit, and a query reads a balance. */
// #balances
public final class Balances implements DiskMachine<Balances.Deposit, String, Long> {
  public record Deposit(String account, long amount) {}

  private static final Codec<Long> AMOUNT = CborCodec.of(Long.class);

  @Override
  public Long apply(ApplyContext context, Deposit deposit, DiskState state) {
    Rows rows = state.of(deposit.account());
    long balance = Math.addExact(rows.get("balance", AMOUNT).orElse(0L), deposit.amount());
    rows.put("balance", AMOUNT, balance);
    return balance;
  }

  @Override
  public Long query(String account, DiskState state) {
    return state.of(account).get("balance", AMOUNT).orElse(0L);
  }
}
// #balances
