package org.raftactors.examples.embedding;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;

/** The state machine of src-docs/calls.md. A key names a customer and a month. */
final class Invoices implements DiskMachine<Invoices.Command, String, Invoices.Status> {

  static final Codecs<Command, String, Status> CODECS =
      Codecs.of(Command.class, String.class, Status.class).withKeys(Command::key, key -> key);

  // #machine
  enum Status {
    NONE,
    OPEN,
    PAID,
    DECLINED,
    IN_DOUBT
  }

  sealed interface Command {
    String key(); // a customer and a month, such as "ann/2027-01"
  }

  record Bill(String key, long cents, Instant due) implements Command {}

  record Charged(String key, Status status) implements Command {}

  record Charge(String reference, long cents) {} // the request, which is no command

  @Override
  public Status apply(ApplyContext context, Command command, DiskState state) {
    String key = command.key();
    Rows rows = state.of(key);
    if (command instanceof Bill bill && query(key, state) == Status.NONE) {
      rows.put("status", Status.class, Status.OPEN);
      Instant deadline = bill.due().plus(Duration.ofHours(23)); // A restore does not move it.
      // #call
      rows.call(new Charge(key, bill.cents()), deadline, new Charged(key, Status.IN_DOUBT));
      // #call
    } else if (command instanceof Charged charged) {
      rows.put("status", Status.class, charged.status());
    }
    return query(key, state);
  }

  // #machine

  @Override
  public Status query(String key, DiskState state) {
    return state.of(key).get("status", Status.class).orElse(Status.NONE);
  }

  // #handler
  interface Payments {
    boolean charge(String idempotencyKey, long cents) throws IOException;
  }

  static Calls<Command> calls(Payments provider) {
    return Calls.of(Command.class)
        .on(
            "charge",
            Charge.class,
            (call, charge) -> {
              boolean paid = provider.charge(charge.reference(), charge.cents());
              return new Charged(call.key(), paid ? Status.PAID : Status.DECLINED);
            })
        .limit(64, Duration.ofSeconds(10));
  }
  // #handler
}
