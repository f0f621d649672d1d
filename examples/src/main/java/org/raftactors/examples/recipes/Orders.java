package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonTypeName;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ApplyContext;
import org.raftactors.Codecs;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.work.KeyGroups;
import org.raftactors.cluster.work.KeyWorker;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;
import org.raftactors.state.Row;
import org.raftactors.state.RowRange;
import org.raftactors.state.Rows;
import org.raftactors.state.StateStore;

/**
 * A durable workflow with a deadline. An order is shipped if it is paid in time, and is cancelled
 * otherwise. The state machine decides, and a worker carries out each decision. Every command is
 * safe to retry at any later time, because an order never returns to an earlier stage.
 */
public final class Orders implements DiskMachine<Orders.Command, Orders.Query, Orders.Result> {

  /** The stored state depends on the number of keys, so that number may never change. */
  public static final KeyGroups GROUPS = KeyGroups.of(16);

  /** The stages of an order. */
  public enum Stage {
    /** The order waits for its payment or its deadline. */
    WAITING,
    /** The worker has to ship the order. */
    PAID,
    SHIPPED,
    /** The worker has to cancel the order. */
    EXPIRED,
    CANCELLED
  }

  /** An order. */
  public record Order(String id, Stage stage, Instant deadline) {}

  /**
   * The effects in other systems. Each method may be called several times for an order, even
   * concurrently. It must not block, and its stage must end within a timeout of your choice.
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
  public record Expire(String id) implements Command {
    public Expire {
      requireNonNull(id);
    }
  }

  /** Reports that the worker has done what a stage requires. */
  @JsonTypeName("step-done")
  public record StepDone(String id, Stage stage) implements Command {
    public StepDone {
      requireNonNull(id);
      requireNonNull(stage);
    }
  }

  /** Each query reads the state of one key. */
  public sealed interface Query {
    String key();
  }

  /** Asks for one order. */
  @JsonTypeName("get")
  public record Get(String id) implements Query {
    @Override
    public String key() {
      return GROUPS.keyOf(id);
    }
  }

  /** Asks for the orders that wait for the worker. */
  @JsonTypeName("scan")
  public record Scan(String key) implements Query {}

  /** The orders that a request concerns, as they are after the request. */
  public record Result(List<Order> orders) {}

  public static final Codecs<Command, Query, Result> CODECS =
      Codecs.of(Command.class, Query.class, Result.class)
          .withKeys(command -> GROUPS.keyOf(command.id()), Query::key);

  private static final int MOST_ORDERS_PER_SCAN = 256;
  private static final String ORDER = "order/";

  /** The prefix of an index, whose rows hold the orders that wait for the worker. */
  private static final String STEP = "step/";

  /** Makes the application for the node of an actor system. */
  public static NamedApplication<Command, Query, Result> application(ActorSystem<?> system) {
    return NamedApplication.of(
        "orders", 2, RaftApplication.of(CODECS, StateStore.get(system).recording(new Orders())));
  }

  /** Returns the worker that carries out the steps. Run it on every node. */
  public static KeyWorker worker(RaftClient<Command, Query, Result> client, Warehouse warehouse) {
    return KeyWorker.of(
        GROUPS,
        key ->
            client
                .read(new Scan(key), ReadLevel.LINEARIZABLE)
                .thenApply(read -> read.resultOrThrow().orders()),
        order -> step(client, warehouse, order));
  }

  private static CompletionStage<Boolean> step(
      RaftClient<Command, Query, Result> client, Warehouse warehouse, Order order) {
    String id = order.id();
    CompletionStage<?> effect =
        switch (order.stage()) {
          case PAID -> warehouse.ship(id);
          case EXPIRED -> warehouse.cancel(id);
          default -> throw new IllegalArgumentException(order + " needs no step");
        };
    RequestId request = RequestId.of("step-" + order.stage() + "-" + id, "done");
    return effect
        .thenCompose(done -> client.proposeOnce(new StepDone(id, order.stage()), request))
        .thenApply(outcome -> !outcome.resultOrThrow().orders().contains(order));
  }

  // #apply
  @Override
  public Result apply(ApplyContext context, Command command, DiskState state) {
    String id = command.id();
    Rows rows = state.of(GROUPS.keyOf(id));
    Optional<Order> order = rows.get(ORDER + id, Order.class);
    if (order.isPresent()) {
      Stage stage = next(order.get(), command, context.timestamp());
      store(rows, new Order(id, stage, order.get().deadline()));
      if (stage != Stage.WAITING) {
        rows.cancel(id);
      }
    } else if (command instanceof Place place) {
      Instant deadline = context.timestamp().plusSeconds(place.secondsToPay());
      store(rows, new Order(id, Stage.WAITING, deadline));
      rows.schedule(id, deadline, new Expire(id));
    }
    return query(new Get(id), state);
  }

  // #apply

  private static Stage next(Order order, Command command, Instant now) {
    boolean undecided = order.stage() == Stage.WAITING;
    if (undecided && command instanceof Pay) {
      // A scheduled command can arrive late, so the payment checks the deadline itself.
      return now.isBefore(order.deadline()) ? Stage.PAID : Stage.EXPIRED;
    }
    if (undecided && command instanceof Expire) {
      return Stage.EXPIRED;
    }
    if (command instanceof StepDone done && done.stage() == order.stage()) {
      return afterStep(order.stage());
    }
    return order.stage();
  }

  private static Stage afterStep(Stage stage) {
    return switch (stage) {
      case PAID -> Stage.SHIPPED;
      case EXPIRED -> Stage.CANCELLED;
      case WAITING, SHIPPED, CANCELLED -> stage;
    };
  }

  private static void store(Rows rows, Order order) {
    rows.put(ORDER + order.id(), Order.class, order);
    if (afterStep(order.stage()) == order.stage()) {
      rows.delete(STEP + order.id());
    } else {
      rows.put(STEP + order.id(), Order.class, order);
    }
  }

  @Override
  public Result query(Query query, DiskState state) {
    Rows rows = state.of(query.key());
    if (query instanceof Get get) {
      return new Result(rows.get(ORDER + get.id(), Order.class).stream().toList());
    }
    List<Row> steps = rows.scan(RowRange.withPrefix(STEP), MOST_ORDERS_PER_SCAN);
    return new Result(steps.stream().map(row -> row.value(Order.class)).toList());
  }
}
