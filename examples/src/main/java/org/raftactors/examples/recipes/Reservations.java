package org.raftactors.examples.recipes;

import java.time.Instant;
import java.util.Optional;
import org.raftactors.ApplyContext;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** Accounts whose reserved money comes back unless it is captured in time. */
public final class Reservations implements DiskMachine<Reservations.Command, String, Long> {
  public sealed interface Command {
    String account();
  }

  public record Deposit(String account, int cents) implements Command {}

  public record Reserve(String account, String id, int cents, int seconds) implements Command {}

  public record Capture(String account, String id) implements Command {}

  public record Expire(String account, String id) implements Command {}

  record Hold(int cents, long untilMillis) {}

  @Override
  public Long apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.account());
    // #reservations
    long before = rows.get("balance", Long.class).orElse(0L);
    long balance = before;
    long now = context.timestamp().toEpochMilli();
    switch (command) {
      case Deposit it when it.cents() > 0 -> balance += it.cents();
      case Reserve it
          when it.cents() > 0 && it.cents() <= before && hold(rows, it.id()).isEmpty() -> {
        Instant until = context.timestamp().plusSeconds(it.seconds());
        rows.put("hold/" + it.id(), Hold.class, new Hold(it.cents(), until.toEpochMilli()));
        rows.schedule(it.id(), until, new Expire(it.account(), it.id()));
        balance -= it.cents();
      }
      case Capture it when hold(rows, it.id()).filter(h -> now < h.untilMillis()).isPresent() -> {
        rows.delete("hold/" + it.id());
        rows.cancel(it.id());
      }
      case Expire it when hold(rows, it.id()).filter(h -> now >= h.untilMillis()).isPresent() -> {
        balance += hold(rows, it.id()).orElseThrow().cents();
        rows.delete("hold/" + it.id());
      }
      default -> {
        return -1L;
      }
    }
    // #reservations
    rows.put("balance", Long.class, balance);
    return balance;
  }

  private static Optional<Hold> hold(Rows rows, String id) {
    return rows.get("hold/" + id, Hold.class);
  }

  @Override
  public Long query(String account, DiskState state) {
    return state.of(account).get("balance", Long.class).orElse(0L);
  }
}
