package org.raftactors.examples.warehouse;

import static org.raftactors.examples.warehouse.Protocol.CODECS;

import java.time.Duration;
import java.time.Instant;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.examples.warehouse.Protocol.Cancel;
import org.raftactors.examples.warehouse.Protocol.Command;
import org.raftactors.examples.warehouse.Protocol.Declined;
import org.raftactors.examples.warehouse.Protocol.Done;
import org.raftactors.examples.warehouse.Protocol.Expire;
import org.raftactors.examples.warehouse.Protocol.Forget;
import org.raftactors.examples.warehouse.Protocol.GetOpen;
import org.raftactors.examples.warehouse.Protocol.GetStock;
import org.raftactors.examples.warehouse.Protocol.Line;
import org.raftactors.examples.warehouse.Protocol.Listed;
import org.raftactors.examples.warehouse.Protocol.Message;
import org.raftactors.examples.warehouse.Protocol.Open;
import org.raftactors.examples.warehouse.Protocol.Order;
import org.raftactors.examples.warehouse.Protocol.Pay;
import org.raftactors.examples.warehouse.Protocol.Place;
import org.raftactors.examples.warehouse.Protocol.Query;
import org.raftactors.examples.warehouse.Protocol.Receive;
import org.raftactors.examples.warehouse.Protocol.Reserve;
import org.raftactors.examples.warehouse.Protocol.Reserved;
import org.raftactors.examples.warehouse.Protocol.Result;
import org.raftactors.examples.warehouse.Protocol.Settle;
import org.raftactors.examples.warehouse.Protocol.Status;
import org.raftactors.examples.warehouse.Protocol.Stock;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/** An order reserves its articles, and is then paid or cancelled, or expires. */
public final class Warehouse implements DiskMachine<Command, Query, Result> {

  /** The key that lists the open orders. */
  static final String LIST = "open";

  private final Duration timeToPay;

  /** Creates a warehouse whose orders expire after 15 minutes. */
  public Warehouse() {
    this(Duration.ofMinutes(15));
  }

  /** Creates a warehouse whose orders expire after the given time. */
  public Warehouse(Duration timeToPay) {
    this.timeToPay = timeToPay;
  }

  /** Returns the application to pass to {@code RaftNode.start}. */
  public static RaftApplication<Command, Query, Result> application(ActorSystem<?> system) {
    return RaftApplication.of(CODECS, StateStore.get(system).recording(new Warehouse()));
  }

  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    Rows rows = state.of(command.key());
    if (command instanceof Message && context.sender().isEmpty()) {
      return new Declined("not for callers");
    } else if (command instanceof Receive it) {
      return it.units() > 0 ? move(rows, it.units(), 0, 0) : new Declined("no units");
    } else if (command instanceof Reserve it) {
      return reserve(rows, it);
    } else if (command instanceof Settle it) {
      int units = rows.get("hold/" + it.order(), Integer.class).orElse(0);
      rows.delete("hold/" + it.order());
      return it.shipped() ? move(rows, 0, -units, units) : move(rows, units, -units, 0);
    } else if (command instanceof Listed it) {
      return list(rows, it);
    } else if (command instanceof Place it) {
      return place(rows, it, context.timestamp().plus(timeToPay));
    }
    return rows.get("order", Order.class)
        .map(order -> change(rows, order, command, context.timestamp()))
        .orElse(new Declined("no such order"));
  }

  private static Result place(Rows rows, Place it, Instant until) {
    long articles =
        it.lines().stream().filter(line -> line.units() > 0).map(Line::article).distinct().count();
    if (articles == 0 || articles < it.lines().size()) {
      return new Declined("an order needs lines with units and different articles");
    } else if (rows.get("order", Order.class).isPresent()) {
      return new Declined("exists");
    }
    rows.put("order", Order.class, new Order(it.lines(), Status.OPEN, it.lines().size(), until));
    rows.send(new Listed(LIST, it.key(), true));
    for (Line line : it.lines()) {
      rows.send(new Reserve(line.article(), it.key(), line.units()));
    }
    rows.schedule("expiry", until, new Expire(it.key()));
    return new Done();
  }

  private static Result change(Rows rows, Order order, Command command, Instant now) {
    if (command instanceof Forget) {
      if (order.status() == Status.OPEN) {
        return new Declined("open");
      } else if (order.missing() > 0) {
        // A late answer would otherwise count for a new order with the same key.
        return new Declined("not answered yet");
      }
      rows.delete("order");
      return new Done();
    } else if (command instanceof Reserved it) {
      Order answered = new Order(order.lines(), order.status(), order.missing() - 1, order.until());
      if (!it.granted() && order.status() == Status.OPEN) {
        return close(rows, it.key(), answered, Status.SOLD_OUT);
      }
      rows.put("order", Order.class, answered);
      return new Done();
    } else if (order.status() != Status.OPEN) {
      return new Declined("closed");
    } else if (command instanceof Expire && now.isBefore(order.until())) {
      return new Declined("not due"); // It belongs to a deleted order with the same key.
    } else if (command instanceof Pay) {
      if (order.missing() > 0) {
        return new Declined("not reserved yet");
      } else if (!now.isBefore(order.until())) {
        return new Declined("too late"); // The expiry is on its way.
      }
      return close(rows, command.key(), order, Status.PAID);
    }
    Status status = command instanceof Cancel ? Status.CANCELLED : Status.EXPIRED;
    return close(rows, command.key(), order, status);
  }

  private static Result close(Rows rows, String key, Order order, Status status) {
    rows.put(
        "order", Order.class, new Order(order.lines(), status, order.missing(), order.until()));
    rows.cancel("expiry");
    rows.send(new Listed(LIST, key, false));
    for (Line line : order.lines()) {
      rows.send(new Settle(line.article(), key, status == Status.PAID));
    }
    return new Done();
  }

  private static Result reserve(Rows rows, Reserve it) {
    boolean granted = stock(rows).free() >= it.units();
    rows.send(new Reserved(it.order(), granted));
    if (!granted) {
      return new Declined("sold out");
    }
    rows.put("hold/" + it.order(), Integer.class, it.units());
    return move(rows, -it.units(), it.units(), 0);
  }

  private static Stock move(Rows rows, long free, long held, long shipped) {
    Stock old = stock(rows);
    Stock moved = new Stock(old.free() + free, old.held() + held, old.shipped() + shipped);
    rows.put("stock", Stock.class, moved);
    return moved;
  }

  private static Stock stock(Rows rows) {
    return rows.get("stock", Stock.class).orElse(new Stock(0, 0, 0));
  }

  private static Result list(Rows rows, Listed it) {
    if (it.open()) {
      rows.put("open/" + it.order(), String.class, it.order());
    } else {
      rows.delete("open/" + it.order());
    }
    return new Done();
  }

  @Override
  public Result query(Query query, DiskState state) {
    Rows rows = state.of(query.key());
    if (query instanceof GetOpen it) {
      var page = rows.scan(RowRange.withPrefix("open/").after("open/" + it.after()), 100);
      return new Open(page.stream().map(row -> row.value(String.class)).toList());
    } else if (query instanceof GetStock) {
      return stock(rows);
    }
    var order = rows.get("order", Order.class);
    return order.isPresent() ? order.get() : new Declined("no such order");
  }
}
