package org.raftactors.examples.released;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * A recording machine that calls a provider, as users of release 0.7.0 have written it. It is never
 * changed. An account notes how each of its calls has ended. While it is frozen, it refuses that.
 */
final class Accounts implements DiskMachine<Accounts.Command, String, Accounts.Account> {

  sealed interface Command {
    String key();
  }

  record Bill(String key, long cents, Optional<Instant> deadline) implements Command {}

  /** Sends a bill without a deadline to another account. */
  record Forward(String key, String to, long cents) implements Command {}

  record Cancel(String key) implements Command {}

  record Freeze(String key, boolean frozen) implements Command {}

  /** The outcome of a call, or the command of its deadline. */
  record Ended(String key, String how) implements Command {}

  /** The request of a call. */
  record Charge(String reference, long cents) {}

  record Account(String lastCall, List<String> endings) {}

  static final Codecs<Command, String, Account> CODECS =
      Codecs.of(Command.class, String.class, Account.class).withKeys(Command::key, key -> key);

  @Override
  public Account apply(ApplyContext context, Command command, DiskState state) {
    String key = command.key();
    Rows rows = state.of(key);
    Account account = query(key, state);
    if (command instanceof Bill it) {
      Charge charge = new Charge(key, it.cents());
      String id =
          it.deadline().isEmpty()
              ? rows.call(charge)
              : rows.call(charge, it.deadline().get(), new Ended(key, "in doubt"));
      account = new Account(id, account.endings());
    } else if (command instanceof Forward it) {
      rows.send(new Bill(it.to(), it.cents(), Optional.empty()));
    } else if (command instanceof Cancel) {
      rows.cancel(account.lastCall());
    } else if (command instanceof Freeze it) {
      rows.put("frozen", Boolean.class, it.frozen());
    } else if (command instanceof Ended it) {
      if (rows.get("frozen", Boolean.class).orElse(false)) {
        throw new IllegalStateException("the account is frozen");
      }
      List<String> endings = new ArrayList<>(account.endings());
      endings.add(it.how());
      account = new Account(account.lastCall(), endings);
    }
    rows.put("account", Account.class, account);
    return account;
  }

  @Override
  public Account query(String key, DiskState state) {
    return state.of(key).get("account", Account.class).orElse(new Account("", List.of()));
  }
}
