package org.raftactors.examples.sharding;

import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RequestId;
import org.raftactors.examples.sharding.Orders.Order;

/** A sharded entity that keeps its customer's orders in Raft. */
final class Customer {

  /** The messages that travel between the members. */
  interface Message {}

  record Place(long number, ActorRef<Answer> replyTo) implements Message {}

  /** Without a confirmation the order may or may not exist, and placing it again does no harm. */
  record Answer(long number, boolean confirmed) implements Message {}

  static final EntityTypeKey<Place> TYPE = EntityTypeKey.create(Place.class, "customer");

  private Customer() {}

  static Behavior<Place> create(String customer, RaftClient<Order, Order, Boolean> orders) {
    return Behaviors.receiveMessage(
        place -> {
          RequestId id = RequestId.of("order-" + place.number(), "place");
          var unused =
              orders
                  .proposeOnce(new Order(customer, place.number()), id)
                  .thenApply(outcome -> outcome instanceof ProposalResult.Committed)
                  .thenAccept(done -> place.replyTo().tell(new Answer(place.number(), done)));
          return Behaviors.same();
        });
  }
}
