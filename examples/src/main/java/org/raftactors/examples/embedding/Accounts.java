package org.raftactors.examples.embedding;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;

/** The balances of accounts. A query is the name of an account. */
final class Accounts implements StateMachine<Accounts.Command, String, Accounts.Result> {

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Deposit.class, name = "deposit"),
    @JsonSubTypes.Type(value = Withdraw.class, name = "withdraw")
  })
  sealed interface Command {
    String account();

    long amount();
  }

  record Deposit(String account, long amount) implements Command {
    Deposit {
      Objects.requireNonNull(account);
    }
  }

  record Withdraw(String account, long amount) implements Command {
    Withdraw {
      Objects.requireNonNull(account);
    }
  }

  record Result(boolean accepted, long balance) {}

  private record State(Map<String, Long> balances) {}

  static final Codecs<Command, String, Result> CODECS =
      new Codecs<>(
          CborCodec.evolving(Command.class).strict(),
          PlainCodecs.TEXT,
          CborCodec.evolving(Result.class));

  private static final Codec<State> STATE = CborCodec.evolving(State.class);

  private final Map<String, Long> balances = new TreeMap<>();

  @Override
  public Result apply(ApplyContext context, Command command) {
    long before = balances.getOrDefault(command.account(), 0L);
    long after = command instanceof Deposit ? before + command.amount() : before - command.amount();
    if (command.amount() <= 0 || after < 0) { // an overflow is negative, too
      return new Result(false, before);
    }
    balances.put(command.account(), after);
    return new Result(true, after);
  }

  @Override
  public Result query(String account) {
    return new Result(true, balances.getOrDefault(account, 0L));
  }

  // #snapshot
  @Override
  public SnapshotView snapshot() {
    return SnapshotView.of(STATE.encode(new State(balances)));
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    byte[] bytes = in.state().readAllBytes();
    balances.putAll(STATE.decode(bytes, 0, bytes.length).balances());
  }
  // #snapshot
}
