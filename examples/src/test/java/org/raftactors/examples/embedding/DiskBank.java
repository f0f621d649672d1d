package org.raftactors.examples.embedding;

import java.util.ArrayList;
import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.internal.store.UnrecordedRows;

/** A ledger on disk. Each account has a balance, and one row for each of its bookings. */
final class DiskBank implements DiskMachine<DiskBank.Booking, String, DiskBank.Statement> {

  /** A booking whose {@code payer} is not its account also reads the rows of that other key. */
  record Booking(long id, String account, String payer, long amount, int receiptBytes) {}

  /** The result of a command lists only its own booking, and that of a query lists them all. */
  record Statement(long balance, List<Long> bookings) {}

  static final Codecs<Booking, String, Statement> CODECS =
      new Codecs<>(CborCodec.of(Booking.class), PlainCodecs.TEXT, CborCodec.of(Statement.class))
          .withKeys(Booking::account, account -> account);

  private static final Codec<Long> NUMBER = CborCodec.of(Long.class);

  static RaftApplication<Booking, String, Statement> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, UnrecordedRows.factory(system, new DiskBank()));
  }

  @Override
  public Statement apply(ApplyContext context, Booking booking, DiskState state) {
    Rows rows = state.of(booking.account());
    long balance = rows.get("balance", NUMBER).orElse(0L) + booking.amount();
    rows.put("balance", NUMBER, balance);
    // A booking that is applied twice gets two rows. A clock that falls overwrites or misplaces
    // one.
    state.raiseClock(state.clock() + 1);
    rows.put("line/%019d".formatted(state.clock()), NUMBER, booking.id());
    byte[] receipt = new byte[booking.receiptBytes()];
    context.random().nextBytes(receipt);
    rows.put("receipt/" + booking.id(), PlainCodecs.BYTES, receipt);
    var unused = state.of(booking.payer()).get("balance", NUMBER);
    return new Statement(balance, List.of(booking.id()));
  }

  @Override
  public Statement query(String account, DiskState state) {
    Rows rows = state.of(account);
    List<Long> bookings = new ArrayList<>();
    rows.scan(RowRange.withPrefix("line/"), row -> bookings.add(row.value(NUMBER)));
    return new Statement(rows.get("balance", NUMBER).orElse(0L), bookings);
  }
}
