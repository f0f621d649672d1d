package org.raftactors.examples.benchmark;

import java.math.BigDecimal;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** Accounts with a command or query for each measured feature that the wallet lacks. */
final class Ledger implements DiskMachine<Ledger.Command, Ledger.Query, Ledger.Result> {

  sealed interface Command {
    String account();
  }

  /** Adds a cent. */
  record Deposit(String account) implements Command {}

  /** Sends a cent to another account. */
  record Transfer(String account, String to) implements Command {}

  /** Adds a cent, and makes a call whose outcome adds another cent. */
  record Bill(String account) implements Command {}

  /** Schedules the addition of a cent for a time, or without one for a second later. */
  record Remind(String account, String name, Optional<Instant> at) implements Command {}

  /** Adds the cent of a message, an outcome or a scheduled command, which was due at a time. */
  record Delivery(String account, Deliveries.Kind kind, long dueMillis) implements Command {}

  record Book(String account, String prefix, int lines) implements Command {}

  @SuppressWarnings("ArrayRecordComponent") // Nobody compares or changes it.
  record StoreBytes(String account, byte[] value) implements Command {}

  record StoreOrder(String account, Order order) implements Command {}

  record Charge(long millis) {}

  record Line(String account, long number, long cents, long balance) {}

  record Item(String article, String title, int units, BigDecimal price) {}

  /** About 1 KB, with the types and the constructor of an ordinary domain class. */
  record Order(UUID id, Instant placed, String customer, List<Item> items) {
    Order {
      items = List.copyOf(items);
    }
  }

  /** Asks for the newest lines, or for the balance if their number is 0, and takes extra time. */
  record Query(String account, int lines, int millis) {}

  sealed interface Result {}

  record Balance(long cents) implements Result {}

  record Lines(List<Line> lines) implements Result {}

  static final String BALANCE = "balance";
  static final String LINES = "line/";
  static final String BYTES = "bytes";

  static final Codecs<Command, Query, Result> CODECS =
      Codecs.of(Command.class, Query.class, Result.class)
          .withKeys(Command::account, Query::account);

  private static final Balance DONE = new Balance(0);

  static RaftApplication<Command, Query, Result> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Ledger()));
  }

  /** The handler of the calls returns at once. */
  static RaftApplication<Command, Query, Result> withCalls(ActorSystem<?> system) {
    Calls<Command> calls =
        Calls.of(Command.class)
            .on(
                "charge",
                Charge.class,
                (call, it) -> new Delivery(call.key(), Deliveries.Kind.OUTCOME, it.millis()));
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Ledger(), calls));
  }

  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.account());
    long now = context.timestamp().toEpochMilli();
    switch (command) {
      case Deposit _ -> add(rows, 1);
      case Transfer it -> {
        add(rows, -1);
        rows.send(new Delivery(it.to(), Deliveries.Kind.CREDIT, now));
      }
      case Bill _ -> {
        add(rows, 1);
        rows.call(new Charge(now));
      }
      case Remind it -> {
        Instant at = it.at().orElse(context.timestamp().plusSeconds(1));
        rows.schedule(
            it.name(), at, new Delivery(it.account(), Deliveries.Kind.DUE, at.toEpochMilli()));
      }
      case Delivery it -> {
        add(rows, 1);
        Deliveries.note(it.kind(), it.dueMillis());
      }
      case Book it -> {
        for (int i = 0; i < it.lines(); i++) {
          Line line = new Line(it.account(), i, 100 + i, 1_000L * i);
          rows.put(it.prefix() + (1_000_000 + i), Line.class, line);
        }
      }
      case StoreBytes it -> rows.put(BYTES, byte[].class, it.value());
      case StoreOrder it -> rows.put("order", Order.class, it.order());
    }
    return DONE;
  }

  private static void add(Rows rows, int cents) {
    rows.put(BALANCE, Long.class, rows.get(BALANCE, Long.class).orElse(0L) + cents);
  }

  @Override
  public Result query(Query query, DiskState state) {
    if (query.millis() > 0) { // It waits, so that the processors do not decide the result.
      Callers.waitUntil(System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(query.millis()));
    }
    Rows rows = state.of(query.account());
    if (query.lines() == 0) {
      return new Balance(rows.get(BALANCE, Long.class).orElse(0L));
    }
    List<Row> newest = rows.scan(RowRange.withPrefix(LINES).descending(), query.lines());
    return new Lines(newest.stream().map(row -> row.value(Line.class)).toList());
  }
}
