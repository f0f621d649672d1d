package org.raftactors.examples.released;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/**
 * A recording machine as users of release 0.5.0 have written it. It is never changed. A payment
 * takes one cent from its purse and sends a message to the payee, which schedules the credit.
 */
final class Purses implements DiskMachine<Purses.Command, String, Purses.Balance> {

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Pay.class, name = "pay"),
    @JsonSubTypes.Type(value = Announce.class, name = "announce"),
    @JsonSubTypes.Type(value = Credit.class, name = "credit")
  })
  sealed interface Command {
    String purse();
  }

  record Pay(String purse, String to, long delaySeconds) implements Command {}

  record Announce(String purse, long delaySeconds) implements Command {}

  record Credit(String purse) implements Command {}

  record Balance(long cents, long announced) {}

  private static final Codec<Balance> BALANCE = CborCodec.evolving(Balance.class).strict();

  static final Codecs<Command, String, Balance> CODECS =
      new Codecs<>(CborCodec.evolving(Command.class).strict(), PlainCodecs.TEXT, BALANCE)
          .withKeys(Command::purse, purse -> purse);

  @Override
  public Balance apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.purse());
    Balance old = query(command.purse(), state);
    Balance next;
    if (command instanceof Pay pay) {
      rows.send(pay.to(), new Announce(pay.to(), pay.delaySeconds()));
      next = new Balance(old.cents() - 1, old.announced());
    } else if (command instanceof Announce it) {
      var due = context.timestamp().plusSeconds(it.delaySeconds());
      rows.schedule("credit-" + old.announced(), due, new Credit(it.purse()));
      next = new Balance(old.cents(), old.announced() + 1);
    } else {
      next = new Balance(old.cents() + 1, old.announced());
    }
    rows.put("balance", BALANCE, next);
    return next;
  }

  @Override
  public Balance query(String purse, DiskState state) {
    return state.of(purse).get("balance", BALANCE).orElse(new Balance(0, 0));
  }
}
