package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.Calls;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * A durable workflow with a deadline. An order is shipped if it is paid in time, and is cancelled
 * otherwise. The state machine decides, and a call carries out each decision. A caller's command is
 * safe to retry at any later time, because an order never returns to an earlier stage. Each order
 * is a key, and a query is the id of an order.
 *
 * <p>The expiry and each call are stored in the same step as their decision, so no order is both
 * shipped and cancelled. To add a step, make its call when the previous step's {@code Reached}
 * arrives.
 *
 * <p>The calls have no deadline, and a late attempt or a restore can repeat an earlier step. So the
 * other system must recognize an order's id for good. Finished orders stay in the state.
 */
public final class Orders implements DiskMachine<Orders.Command, String, Orders.Order> {

  /** The stages of an order. */
  public enum Stage {
    /** No order has this id. */
    UNKNOWN,
    /** The order waits for its payment or its deadline. */
    WAITING,
    /** The call that ships the order is pending. */
    PAID,
    SHIPPED,
    /** The call that cancels the order is pending. */
    EXPIRED,
    CANCELLED
  }

  /** An order. */
  public record Order(Stage stage, Instant deadline) {}

  /**
   * The effects in other systems. Each method may be called several times for an order, even
   * concurrently, and is called again if its stage fails.
   */
  public interface Warehouse {
    CompletionStage<?> ship(String order);

    CompletionStage<?> cancel(String order);
  }

  /** Each command changes one order. */
  public sealed interface Command {
    String id();
  }

  /** Begins the workflow, unless its id is known. */
  @JsonTypeName("place")
  public record Place(String id, int secondsToPay) implements Command {
    public Place {
      requireNonNull(id);
    }
  }

  /** Pays an order. The payment counts if the result is {@code PAID} or {@code SHIPPED}. */
  @JsonTypeName("pay")
  public record Pay(String id) implements Command {
    public Pay {
      requireNonNull(id);
    }
  }

  /** The command that an order schedules for its deadline. */
  @JsonTypeName("expire")
  record Expire(String id) implements Command {}

  /** The outcome of a call, which names the stage that the order has reached. */
  @JsonTypeName("reached")
  record Reached(String id, Stage stage) implements Command {}

  /** The request to ship an order. */
  record Ship(String id) {}

  /** The request to cancel an order. */
  record Cancel(String id) {}

  public static final Codecs<Command, String, Order> CODECS =
      Codecs.of(Command.class, String.class, Order.class).withKeys(Command::id, id -> id);

  private static final String ORDER = "order";

  /** Makes the application for the node of an actor system. */
  public static NamedApplication<Command, String, Order> application(
      ActorSystem<?> system, Warehouse warehouse) {
    var factory = StateStore.get(system).recording(new Orders(), calls(warehouse));
    return NamedApplication.of("orders", 2, RaftApplication.of(CODECS, factory));
  }

  static Calls<Command> calls(Warehouse warehouse) {
    return Calls.of(Command.class)
        .onAsync(
            "ship",
            Ship.class,
            (call, it) ->
                warehouse.ship(it.id()).thenApply(done -> new Reached(it.id(), Stage.SHIPPED)))
        .onAsync(
            "cancel",
            Cancel.class,
            (call, it) ->
                warehouse.cancel(it.id()).thenApply(done -> new Reached(it.id(), Stage.CANCELLED)));
  }

  @Override
  public Order apply(ApplyContext context, Command command, DiskState state) {
    String id = command.id();
    Rows rows = state.of(id);
    Order order = query(id, state);
    if (command instanceof Place place && order.stage() == Stage.UNKNOWN) {
      Instant deadline = context.timestamp().plusSeconds(place.secondsToPay());
      rows.schedule("expiry", deadline, new Expire(id));
      return store(rows, Stage.WAITING, deadline);
    } else if (command instanceof Reached reached) {
      return store(rows, reached.stage(), order.deadline());
    } else if (command instanceof Place || order.stage() != Stage.WAITING) {
      return order;
    }
    // A scheduled command can arrive late, so the payment checks the deadline itself.
    boolean paid = command instanceof Pay && context.timestamp().isBefore(order.deadline());
    rows.cancel("expiry");
    rows.call(paid ? new Ship(id) : new Cancel(id));
    return store(rows, paid ? Stage.PAID : Stage.EXPIRED, order.deadline());
  }

  private static Order store(Rows rows, Stage stage, Instant deadline) {
    Order order = new Order(stage, deadline);
    rows.put(ORDER, Order.class, order);
    return order;
  }

  @Override
  public Order query(String id, DiskState state) {
    return state.of(id).get(ORDER, Order.class).orElse(new Order(Stage.UNKNOWN, Instant.EPOCH));
  }
}
