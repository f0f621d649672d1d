package org.raftactors.examples.wallet;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.util.Optional;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

// #machine
/** Accounts with balances in cents. A query is the name of an account. */
public final class Wallet implements DiskMachine<Wallet.Command, String, Wallet.Result> {

  public sealed interface Command {
    String account();

    int cents();
  }

  @JsonTypeName("deposit")
  public record Deposit(String account, int cents) implements Command {}

  @JsonTypeName("withdraw")
  public record Withdraw(String account, int cents) implements Command {}

  @JsonTypeName("transfer")
  public record Transfer(String account, String to, int cents) implements Command {}

  public record Result(boolean accepted, long balance) {}

  public static final Codecs<Command, String, Result> CODECS =
      Codecs.of(Command.class, String.class, Result.class)
          .withKeys(Command::account, account -> account);

  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.account());
    if (command instanceof Deposit && context.sender().isPresent()) {
      return credit(rows, context.sender().get(), command.cents());
    }
    // The rules for callers begin here.
    long before = rows.get("balance", Long.class).orElse(0L);
    long after = command instanceof Deposit ? before + command.cents() : before - command.cents();
    if (command.cents() <= 0 || after < 0) {
      return new Result(false, before);
    }
    if (command instanceof Transfer transfer) {
      rows.send(new Deposit(transfer.to(), transfer.cents()));
    }
    rows.put("balance", Long.class, after);
    return new Result(true, after);
  }

  /** Takes a transfer or a refund. The money has left its sender, so keep it or send it back. */
  private static Result credit(Rows rows, String sender, int cents) {
    Optional<Long> before = rows.get("balance", Long.class);
    if (before.isEmpty()) {
      rows.send(new Deposit(sender, cents)); // There is no such account.
      return new Result(false, 0);
    }
    rows.put("balance", Long.class, before.get() + cents);
    return new Result(true, before.get() + cents);
  }

  @Override
  public Result query(String account, DiskState state) {
    return new Result(true, state.of(account).get("balance", Long.class).orElse(0L));
  }

  public static RaftApplication<Command, String, Result> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Wallet()));
  }
}
// #machine
