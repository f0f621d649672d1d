package org.raftactors.examples.embedding;

import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.util.Optional;
import java.util.function.Function;
import org.raftactors.ApplyContext;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * Three builds of a bank that allows overdrafts. The second takes the first deployment of every
 * recipe in {@code src-docs/state-machine.md}, and the third takes the second deployment.
 */
@SuppressWarnings("SameNameButDifferent") // The same classes exist in several builds.
final class BankBuilds {
  static final Build<?, ?> FIRST = new First();
  static final Build<?, ?> READS_NEW_FORMS = new Later(false);
  static final Build<?, ?> WRITES_NEW_FORMS = new Later(true);

  private BankBuilds() {}

  /** The fields that the results of all builds have. */
  interface Answer {
    long balance();

    int payments();

    int fee();
  }

  interface Build<C, R extends Answer> extends DiskMachine<C, String, R> {
    Codecs<C, String, R> codecs();

    C transfer(String from, String to, int cents);

    default RaftApplication<C, String, R> application(StateStore store) {
      return RaftApplication.of(codecs(), store.recording(this));
    }
  }

  private static <C, R> Codecs<C, String, R> codecsOf(
      Class<C> command, Class<R> result, Function<C, String> key) {
    return Codecs.of(command, String.class, result).withKeys(key, account -> account);
  }

  private static final class First implements Build<First.Command, First.Result> {
    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
      @JsonSubTypes.Type(value = Deposit.class, name = "deposit"),
      @JsonSubTypes.Type(value = Transfer.class, name = "transfer")
    })
    sealed interface Command {
      String account();
    }

    record Deposit(String account, int cents) implements Command {}

    record Transfer(String account, String to, int cents, String channel) implements Command {}

    record Account(String balance, int payments) {}

    record Result(long balance, int payments, int fee) implements Answer {}

    private static final Codec<Account> ROW = Codec.of(Account.class);

    @Override
    public Codecs<Command, String, Result> codecs() {
      return codecsOf(Command.class, Result.class, Command::account);
    }

    @Override
    public Command transfer(String from, String to, int cents) {
      return new Transfer(from, to, cents, "web");
    }

    @Override
    public Result apply(ApplyContext context, Command command, DiskState state) {
      Rows rows = state.of(command.account());
      Result old = query(command.account(), state);
      Result next;
      if (command instanceof Transfer transfer) {
        rows.send(transfer.to(), new Deposit(transfer.to(), transfer.cents()));
        next = new Result(old.balance() - transfer.cents(), old.payments() + 1, 0);
      } else {
        next = new Result(old.balance() + ((Deposit) command).cents(), old.payments(), 0);
      }
      rows.put("account", ROW, new Account(Long.toString(next.balance()), next.payments()));
      return next;
    }

    @Override
    public Result query(String account, DiskState state) {
      Account row = state.of(account).get("account", ROW).orElse(new Account("0", 0));
      return new Result(Long.parseLong(row.balance()), row.payments(), 0);
    }
  }

  private record Later(boolean writesNewForms) implements Build<Later.Command, Later.Result> {
    /** A changed rule: transfers are no longer free. */
    private static final int FEE = 1;

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
    @JsonSubTypes({
      @JsonSubTypes.Type(value = Deposit.class, name = "deposit"),
      @JsonSubTypes.Type(value = Transfer.class, name = "transfer"),
      @JsonSubTypes.Type(value = Credit.class, name = "credit")
    })
    sealed interface Command {
      String account();

      int cents();
    }

    record Deposit(String account, int cents) implements Command {}

    /** A new kind of command. */
    record Credit(String account, int cents) implements Command {}

    /** The payee is renamed, the channel is retired, and the memo is new. */
    record Transfer(
        String account,
        @JsonProperty("to") String payee,
        int cents,
        Optional<String> channel,
        Optional<String> memo)
        implements Command {}

    /** The balance changes its type, the count is renamed, and the memo is new. */
    record Account(
        Optional<String> balance,
        Optional<Long> cents,
        @JsonProperty("payments") int count,
        Optional<String> memo) {
      long amount() {
        return cents.orElseGet(() -> Long.parseLong(balance.orElseThrow()));
      }
    }

    /** The currency is new, and is filled from the first deployment on. */
    record Result(long balance, int payments, int fee, Optional<String> currency)
        implements Answer {}

    private static final Codec<Account> ROW = Codec.of(Account.class);

    @Override
    public Codecs<Command, String, Result> codecs() {
      return codecsOf(Command.class, Result.class, Command::account);
    }

    @Override
    public Command transfer(String from, String to, int cents) {
      return writesNewForms
          ? new Transfer(from, to, cents, Optional.empty(), Optional.of("rent"))
          : new Transfer(from, to, cents, Optional.of("web"), Optional.empty());
    }

    @Override
    public Result apply(ApplyContext context, Command command, DiskState state) {
      Rows rows = state.of(command.account());
      Account old = read(rows);
      int cents = command.cents();
      if (command instanceof Transfer transfer) {
        String payee = transfer.payee();
        rows.send(payee, writesNewForms ? new Credit(payee, cents) : new Deposit(payee, cents));
        Optional<String> memo = transfer.memo().or(old::memo);
        rows.put("account", ROW, row(old.amount() - cents - FEE, old.count() + 1, memo));
      } else {
        rows.put("account", ROW, row(old.amount() + cents, old.count(), old.memo()));
      }
      return query(command.account(), state);
    }

    @Override
    public Result query(String account, DiskState state) {
      Account row = read(state.of(account));
      return new Result(row.amount(), row.count(), FEE, Optional.of("EUR"));
    }

    private Account read(Rows rows) {
      return rows.get("account", ROW).orElseGet(() -> row(0, 0, Optional.empty()));
    }

    private Account row(long amount, int count, Optional<String> memo) {
      return writesNewForms
          ? new Account(Optional.empty(), Optional.of(amount), count, memo)
          : new Account(Optional.of(Long.toString(amount)), Optional.empty(), count, memo);
    }
  }
}
