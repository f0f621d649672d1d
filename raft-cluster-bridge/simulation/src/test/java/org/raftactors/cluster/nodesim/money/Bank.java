package org.raftactors.cluster.nodesim.money;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.raftactors.ApplyContext;
import org.raftactors.PlainCodecs;
import org.raftactors.cluster.nodesim.calls.Provider;
import org.raftactors.cluster.nodesim.money.Order.Kind;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;

/**
 * Adds accounts to the state machine of one replica. The accounts have keys of their own, which the
 * other judges do not see. Each {@link Booking} is a row of its account.
 *
 * <p>A <i>short-lived</i> account has no rows at all while it is closed. The judges still need its
 * bookings in each copy of the state, so these are rows of a <i>twin</i> key. The twin has the same
 * position as the account, and no split can part them.
 */
public final class Bank implements DiskMachine<String, String, String> {

  /** The clients pay each other if the settings have this path. */
  public static final String SETTING = "simulation.transfers";

  /** The accounts of the main application. Nobody opens the first account. */
  public static final List<String> ACCOUNTS = accounts("k", 7);

  /** The accounts of the named application. Nobody opens the first account. */
  public static final List<String> SECOND_ACCOUNTS = accounts("m", 4);

  /** These prefixes have the same FNV-1a hash, and keep it with any common suffix. */
  private static final String SHORT_LIVED_PREFIX = "k$aaq6bah6hidpa";

  private static final String TWIN_PREFIX = "k$ln6g5gwk0992k";

  /**
   * The accounts of the main application that end and begin again. Only recording runs use them.
   */
  public static final List<String> SHORT_LIVED =
      IntStream.range(0, 3).mapToObj(i -> SHORT_LIVED_PREFIX + i).toList();

  /** The lasting and the short-lived accounts of the main application. */
  public static final List<String> MAIN_ACCOUNTS =
      Stream.concat(ACCOUNTS.stream(), SHORT_LIVED.stream()).toList();

  static final String BOOKING = "booking ";

  private static final String LAST = "last";
  private static final String OPEN = "open";

  private final DiskMachine<String, String, String> others;
  private final Rules rules;
  private final BiConsumer<ApplyContext, Booking> observer;

  /** A refusal undoes its whole entry, so the observer hears only of complete entries. */
  private final List<Booking> ofEntry = new ArrayList<>();

  public Bank(
      DiskMachine<String, String, String> others, BiConsumer<ApplyContext, Booking> observer) {
    this(others, Rules.FIXED, observer);
  }

  public Bank(
      DiskMachine<String, String, String> others,
      Rules rules,
      BiConsumer<ApplyContext, Booking> observer) {
    this.others = others;
    this.rules = rules;
    this.observer = observer;
  }

  private static List<String> accounts(String application, int count) {
    return IntStream.range(0, count).mapToObj(i -> application + "$" + i).toList();
  }

  /** Tells whether a key, or the key of a command, is an account. */
  public static boolean has(String keyOrCommand) {
    return keyOrCommand.startsWith("$", 1);
  }

  /** Returns the lasting accounts that an account can pay. */
  public static List<String> accountsBeside(String account) {
    return MAIN_ACCOUNTS.contains(account) ? ACCOUNTS : SECOND_ACCOUNTS;
  }

  /** Returns the key that has the bookings of an account. */
  public static String keyOfBookings(String account) {
    return account.replace(SHORT_LIVED_PREFIX, TWIN_PREFIX);
  }

  /** Asks first, so that only a key of another partition is refused. */
  private static Rows rowsOf(String key, DiskState state) {
    var unused = state.owns(key);
    return state.of(key);
  }

  @Override
  public String apply(ApplyContext context, String command, DiskState state) {
    if (!has(command)) {
      return others.apply(context, command, state);
    } else if (context.placeInEntry() == 0) {
      ofEntry.clear();
    }
    Order order = Order.parse(command);
    Rows rows = rowsOf(keyOfBookings(order.account()), state);
    Booking booking = book(context, order, rowsOf(order.account(), state), rows);
    rows.put(BOOKING + (100_000 + booking.number()), PlainCodecs.TEXT, rules.encode(booking));
    rows.put(LAST, PlainCodecs.TEXT, rules.encode(booking));
    if ((order.kind() == Kind.CREDIT || order.kind() == Kind.DEPOSIT)
        && order.id().endsWith(Order.REFUSED)) {
      refuseUnlessPermitted(order, state); // The refusal must undo the booking.
    }
    ofEntry.add(booking);
    if (context.placeInEntry() == context.commandsInEntry() - 1) {
      ofEntry.forEach(each -> observer.accept(context, each));
    }
    return rules.encode(booking);
  }

  private Booking book(ApplyContext context, Order order, Rows rows, Rows bookings) {
    Optional<Booking> last = bookings.get(LAST, PlainCodecs.TEXT).map(Booking::parse);
    long balance = last.map(Booking::balance).orElse(0L);
    long millis = context.timestamp().toEpochMilli();
    String sender = context.sender().orElse("");
    Order message = null;
    if (order.kind() == Kind.PERMIT) {
      bookings.put(order.other(), PlainCodecs.TEXT, "");
    } else if (order.kind() == Kind.CLOSE) {
      rows.deleteRange(RowRange.all());
    } else if (order.kind() == Kind.PAY) {
      if (order.cents() <= Math.min(balance, rules.limit())) {
        balance -= order.cents();
        message = order.credit();
      }
    } else if (order.kind() == Kind.CREDIT && rows.get(OPEN, PlainCodecs.TEXT).isEmpty()) {
      // A restored account can get a credit again, and its second refund is another message.
      message = new Order(sender, Kind.REFUND, order.id() + "@" + millis, order.cents(), "-");
    } else if (order.kind() == Kind.SCHEDULE) {
      rows.schedule(
          order.other(),
          context.timestamp().plusMillis(order.cents()),
          rules.encode(order.reminder()));
    } else if (order.kind() == Kind.CANCEL) {
      rows.cancel(order.other());
    } else if (order.kind() != Kind.RETRY && order.kind() != Kind.CALL && !order.comesByItself()) {
      balance += order.cents();
      rows.put(OPEN, PlainCodecs.TEXT, "");
    }
    if (message != null) {
      rows.send(message.account(), rules.encode(message));
    }
    int number = last.map(each -> each.number() + 1).orElse(0);
    String sent = message == null ? "" : message.toString();
    String call = order.call().map(each -> call(context, each, rows)).orElse("");
    return new Booking(
        number, order.toString(), sender, sent, millis, balance, rules.stamps().get(), call);
  }

  private String call(ApplyContext context, Order call, Rows rows) {
    Object request = Provider.requestOf(call);
    return call.cents() == 0
        ? rows.call(request)
        : rows.call(
            request, context.timestamp().plusMillis(call.cents()), rules.encode(call.deadline()));
  }

  /** Touches a key of another partition if there is one, and sends too large a message. */
  private static void refuseUnlessPermitted(Order order, DiskState state) {
    Rows rows = state.of(order.account());
    if (rowsOf(keyOfBookings(order.account()), state).get(order.id(), PlainCodecs.TEXT).isEmpty()) {
      accountsBeside(order.account()).forEach(key -> rowsOf(key, state));
      rows.send(order.account(), order.account() + " ".repeat(64 << 10));
    }
  }

  @Override
  public String query(String query, DiskState state) {
    return has(query)
        ? rowsOf(keyOfBookings(query), state).get(LAST, PlainCodecs.TEXT).orElse("")
        : others.query(query, state);
  }
}
