package org.raftactors.examples.recipes;

import static java.util.Objects.requireNonNull;

import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.raftactors.ApplyContext;
import org.raftactors.CborCodec;
import org.raftactors.Codec;
import org.raftactors.Codecs;
import org.raftactors.FrozenMap;
import org.raftactors.PlainCodecs;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.SnapshotReader;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.cluster.NamedApplication;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.work.KeyGroups;
import org.raftactors.cluster.work.KeyWorker;

/**
 * A durable workflow with a timer. An order is shipped if it is paid before its deadline, and is
 * cancelled otherwise. The state machine decides, and a worker carries out each decision. Every
 * command is safe to retry at any later time, because an order never returns to an earlier stage.
 */
public final class Orders implements StateMachine<Orders.Command, Orders.Query, Orders.Result> {

  /** The stored state depends on the number of keys, so that number may never change. */
  public static final KeyGroups GROUPS = KeyGroups.of(16);

  /** The stages of an order. */
  public enum Stage {
    /** The worker has to set the timer. */
    PLACED,
    /** The timer is set. */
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
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Place.class, name = "place"),
    @JsonSubTypes.Type(value = Pay.class, name = "pay"),
    @JsonSubTypes.Type(value = Expire.class, name = "expire"),
    @JsonSubTypes.Type(value = StepDone.class, name = "step-done")
  })
  public sealed interface Command {
    String id();
  }

  /** Begins the workflow, unless its id is known. */
  public record Place(String id, int secondsToPay) implements Command {
    public Place {
      requireNonNull(id);
    }
  }

  /** Pays an order. The payment counts if the result is {@code PAID} or {@code SHIPPED}. */
  public record Pay(String id) implements Command {
    public Pay {
      requireNonNull(id);
    }
  }

  /** The command of the timer. */
  public record Expire(String id) implements Command {
    public Expire {
      requireNonNull(id);
    }
  }

  /** Reports that the worker has done what a stage requires. */
  public record StepDone(String id, Stage stage) implements Command {
    public StepDone {
      requireNonNull(id);
      requireNonNull(stage);
    }
  }

  /** Each query reads the state of one key. */
  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME)
  @JsonSubTypes({
    @JsonSubTypes.Type(value = Get.class, name = "get"),
    @JsonSubTypes.Type(value = Scan.class, name = "scan")
  })
  public sealed interface Query {
    String key();
  }

  /** Asks for one order. */
  public record Get(String id) implements Query {
    @Override
    public String key() {
      return GROUPS.keyOf(id);
    }
  }

  /** Asks for the orders that wait for the worker. */
  public record Scan(String key) implements Query {}

  /** The orders that a request concerns, as they are after the request. */
  public record Result(List<Order> orders) {}

  /** The application. */
  public static final NamedApplication<Command, Query, Result> APPLICATION =
      NamedApplication.of(
          "orders",
          2,
          RaftApplication.of(
              new Codecs<>(
                      CborCodec.evolving(Command.class).strict(),
                      CborCodec.evolving(Query.class).strict(),
                      CborCodec.evolving(Result.class))
                  .withKeys(command -> GROUPS.keyOf(command.id()), Query::key),
              partition -> new Orders()));

  private static final int MOST_ORDERS_PER_SCAN = 256;
  private static final Codec<Order> ORDER = CborCodec.evolving(Order.class);

  private final FrozenMap<String, Order> orders = FrozenMap.create();

  /** An index of the orders that wait for the worker, by "key/id". A restore computes it again. */
  private final FrozenMap<String, Order> steps = FrozenMap.create();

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

  // #step
  private static CompletionStage<Boolean> step(
      RaftClient<Command, Query, Result> client, Warehouse warehouse, Order order) {
    String id = order.id();
    CompletionStage<?> effect =
        switch (order.stage()) {
          case PLACED ->
              client
                  .setTimer(GROUPS.keyOf(id), "expire-" + id, order.deadline(), new Expire(id))
                  .thenApply(ProposalResult::resultOrThrow);
          case PAID -> warehouse.ship(id);
          case EXPIRED -> warehouse.cancel(id);
          default -> throw new IllegalArgumentException(order + " needs no step");
        };
    return effect
        .thenCompose(done -> client.propose(new StepDone(id, order.stage())))
        .thenApply(outcome -> !outcome.resultOrThrow().orders().contains(order));
  }

  // #step

  @Override
  public Result apply(ApplyContext context, Command command) {
    Order order = orders.get(command.id());
    if (order != null) {
      store(new Order(order.id(), next(order, command, context.timestamp()), order.deadline()));
    } else if (command instanceof Place place) {
      Instant deadline = context.timestamp().plusSeconds(place.secondsToPay());
      store(new Order(place.id(), Stage.PLACED, deadline));
    }
    return query(new Get(command.id()));
  }

  private static Stage next(Order order, Command command, Instant now) {
    boolean undecided = order.stage() == Stage.PLACED || order.stage() == Stage.WAITING;
    if (undecided && command instanceof Pay) {
      // A timer can fire late, so the payment checks the deadline itself.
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
      case PLACED -> Stage.WAITING;
      case PAID -> Stage.SHIPPED;
      case EXPIRED -> Stage.CANCELLED;
      case WAITING, SHIPPED, CANCELLED -> stage;
    };
  }

  private void store(Order order) {
    orders.put(order.id(), order);
    index(order);
  }

  private void index(Order order) {
    String name = GROUPS.keyOf(order.id()) + '/' + order.id();
    if (afterStep(order.stage()) == order.stage()) {
      steps.remove(name);
    } else {
      steps.put(name, order);
    }
  }

  @Override
  public Result query(Query query) {
    if (query instanceof Get get) {
      Order order = orders.get(get.id());
      return new Result(order == null ? List.of() : List.of(order));
    }
    // The character '0' follows '/'.
    var page = steps.page(query.key() + '/', query.key() + '0', MOST_ORDERS_PER_SCAN);
    return new Result(List.copyOf(page.values()));
  }

  @Override
  public SnapshotView snapshot() {
    return orders.snapshot(PlainCodecs.TEXT, ORDER);
  }

  @Override
  public void restore(SnapshotReader in) throws IOException {
    orders.restore(in.state(), PlainCodecs.TEXT, ORDER);
    orders.forEach((id, order) -> index(order));
  }
}
