package org.raftactors.examples.recipes;

import java.time.Instant;
import java.util.Optional;
import org.raftactors.ApplyContext;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** Accounts whose reserved money comes back unless it is captured in time. */
// #reservations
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
    long balance = rows.get("balance", Long.class).orElse(0L);
    long now = context.timestamp().toEpochMilli();
    if (command instanceof Deposit it && it.cents() > 0) {
      balance += it.cents();
    } else if (command instanceof Reserve it) {
      if (it.cents() <= 0 || it.cents() > balance || hold(rows, it.id()).isPresent()) {
        return -1L;
      }
      Instant until = context.timestamp().plusSeconds(it.seconds());
      rows.put("hold/" + it.id(), Hold.class, new Hold(it.cents(), until.toEpochMilli()));
      rows.schedule(it.id(), until, new Expire(it.account(), it.id()));
      balance -= it.cents();
    } else if (command instanceof Capture it) {
      if (hold(rows, it.id()).filter(hold -> now < hold.untilMillis()).isEmpty()) {
        return -1L;
      }
      rows.delete("hold/" + it.id());
      rows.cancel(it.id());
    } else if (command instanceof Expire it) {
      Optional<Hold> expired = hold(rows, it.id()).filter(hold -> now >= hold.untilMillis());
      if (expired.isEmpty()) {
        return -1L;
      }
      rows.delete("hold/" + it.id());
      balance += expired.get().cents();
    } else {
      return -1L;
    }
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
// #reservations
