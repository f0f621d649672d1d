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
    Optional<Long> stored = rows.get("balance", Long.class);
    long before = stored.orElse(0L);
    long after = command instanceof Deposit ? before + command.cents() : before - command.cents();
    if (command.cents() <= 0 || after < 0) {
      return new Result(false, before);
    }
    if (stored.isEmpty() && context.sender().isPresent()) {
      String payer = context.sender().get(); // The payee has no account, so refund the money.
      rows.send(new Deposit(payer, command.cents()));
      return new Result(false, before);
    }
    if (command instanceof Transfer transfer) {
      rows.send(new Deposit(transfer.to(), transfer.cents()));
    }
    rows.put("balance", Long.class, after);
    return new Result(true, after);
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
