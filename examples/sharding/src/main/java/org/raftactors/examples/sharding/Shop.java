package org.raftactors.examples.sharding;

import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.typed.Cluster;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.RaftRemote;
import org.raftactors.examples.sharding.Orders.Order;
import org.raftactors.state.StateStore;

/** One member of a sharded application, with or without a Raft node. */
final class Shop {

  private Shop() {}

  /** Starts the member's part of the application, and returns its client. */
  // #start
  static RaftClient<Order, Order, Boolean> start(ActorSystem<?> system) {
    RaftClient<Order, Order, Boolean> orders;
    if (Cluster.get(system).selfMember().hasRole("raft-node")) {
      var application =
          RaftApplication.of(Orders.CODECS, StateStore.get(system).recording(new Orders()));
      var unused = RaftNode.get(system).start(application);
      orders = RaftNode.get(system).client(application);
    } else {
      orders = RaftRemote.get(system).client(Orders.CODECS);
    }
    ClusterSharding.get(system)
        .init(Entity.of(Customer.TYPE, entity -> Customer.create(entity.getEntityId(), orders)));
    return orders;
  }
  // #start
}
