package org.raftactors.examples.shop;

import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandlerWithReply;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** The shopping cart of one customer. A checkout sells its items, and leaves it empty. */
public final class Cart
    extends EventSourcedBehaviorWithEnforcedReplies<Cart.Command, Cart.Event, Cart.Items> {

  static final EntityTypeKey<Command> TYPE = EntityTypeKey.create(Command.class, "Cart");

  private static final int MOST_KINDS = 100;

  /** What Pekko serializes with Jackson. */
  public interface Json {}

  /** A request to a cart. */
  public sealed interface Command extends Json {}

  /** Adds one piece of an item, and is answered with the cart's items. */
  public record Add(String item, ActorRef<StatusReply<Items>> replyTo) implements Command {}

  /** Buys the cart's items, and is answered with them. */
  public record CheckOut(ActorRef<StatusReply<Items>> replyTo) implements Command {}

  /** Asks for the cart's items. */
  public record Show(ActorRef<StatusReply<Items>> replyTo) implements Command {}

  /** What the journal stores. */
  public sealed interface Event extends Json {}

  /** One piece of an item was added. */
  public record Added(String item) implements Event {}

  /** These items were sold. */
  public record CheckedOut(Items items) implements Event {}

  /** The number of pieces of each item. This is also the state of a cart. */
  public record Items(Map<String, Long> pieces) implements Json {

    Items with(String item) {
      Map<String, Long> more = new TreeMap<>(pieces);
      more.merge(item, 1L, Long::sum);
      return new Items(more);
    }
  }

  Cart(String customer) {
    // After a failed write, the cart recovers from the journal again.
    super(
        PersistenceId.of(TYPE.name(), customer),
        SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofSeconds(5), 0.2));
  }

  @Override
  public Items emptyState() {
    return new Items(Map.of());
  }

  @Override
  public CommandHandlerWithReply<Command, Event, Items> commandHandler() {
    return newCommandHandlerWithReplyBuilder()
        .forAnyState()
        .onCommand(Add.class, this::add)
        .onCommand(CheckOut.class, this::checkOut)
        .onCommand(
            Show.class, (items, show) -> Effect().reply(show.replyTo(), StatusReply.success(items)))
        .build();
  }

  private ReplyEffect<Event, Items> add(Items items, Add add) {
    if (items.with(add.item()).pieces().size() > MOST_KINDS) {
      String rule = "A cart holds at most " + MOST_KINDS + " different items.";
      return Effect().reply(add.replyTo(), StatusReply.error(rule));
    }
    return Effect().persist(new Added(add.item())).thenReply(add.replyTo(), StatusReply::success);
  }

  private ReplyEffect<Event, Items> checkOut(Items items, CheckOut checkOut) {
    if (items.pieces().isEmpty()) {
      return Effect().reply(checkOut.replyTo(), StatusReply.error("The cart is empty."));
    }
    return Effect()
        .persist(new CheckedOut(items))
        .thenReply(checkOut.replyTo(), empty -> StatusReply.success(items));
  }

  @Override
  public EventHandler<Items, Event> eventHandler() {
    return (items, event) -> event instanceof Added added ? items.with(added.item()) : emptyState();
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }
}
