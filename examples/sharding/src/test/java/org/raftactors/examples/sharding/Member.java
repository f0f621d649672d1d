package org.raftactors.examples.sharding;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.typed.Cluster;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.raftactors.cluster.RaftClient;
import org.raftactors.examples.sharding.Orders.Order;
import scala.jdk.javaapi.FutureConverters;

/** One run of a member of the shop, which places orders through Cluster Sharding until it ends. */
final class Member {

  private static final AtomicLong NUMBERS = new AtomicLong();
  private static final Duration PAUSE = Duration.ofMillis(200);
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private final ActorSystem<Void> system;
  private final CoordinatedShutdown shutdown;
  private final RaftClient<Order, Order, Boolean> orders;
  private final Queue<Order> confirmed;
  private final AtomicLong confirmations = new AtomicLong();

  /** Starts the member, which adds each order that is confirmed to it to the queue. */
  Member(Config config, Queue<Order> confirmed) {
    this.confirmed = confirmed;
    system = ActorSystem.create(Behaviors.empty(), "shop", config);
    shutdown = CoordinatedShutdown.get(system);
    orders = Shop.start(system);
    org.apache.pekko.cluster.Cluster.get(system).registerOnMemberUp((Runnable) this::placeOrders);
  }

  private void placeOrders() {
    long number = NUMBERS.incrementAndGet();
    Order order = new Order("customer-" + number % 50, number);
    var unused =
        ClusterSharding.get(system)
            .entityRefFor(Customer.TYPE, order.customer())
            .<Customer.Answer>ask(replyTo -> new Customer.Place(number, replyTo), TIMEOUT)
            .whenComplete(
                (answer, failure) -> {
                  if (answer != null && answer.confirmed()) {
                    confirmed.add(order);
                    confirmations.incrementAndGet();
                  }
                  system
                      .scheduler()
                      .scheduleOnce(PAUSE, this::placeOrders, system.executionContext());
                });
  }

  ActorSystem<Void> system() {
    return system;
  }

  RaftClient<Order, Order, Boolean> orders() {
    return orders;
  }

  long confirmations() {
    return confirmations.get();
  }

  /** Tells whether this member sees exactly so many members, and all of them as up. */
  boolean sees(int count) {
    var members =
        StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
            .toList();
    return members.size() == count
        && members.stream().allMatch(member -> member.status().equals(MemberStatus.up()));
  }

  void stop() {
    system.terminate();
  }

  boolean hasEnded() {
    return system.getWhenTerminated().toCompletableFuture().isDone();
  }

  Optional<CoordinatedShutdown.Reason> shutdownReason() {
    return shutdown.getShutdownReason();
  }

  /** Drops all messages from and to another member. */
  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of the old transport.
  CompletableFuture<?> cutFrom(Member other) {
    Address address = other.system.address();
    var command =
        new ThrottlerTransportAdapter.SetThrottle(
            address,
            ThrottlerTransportAdapter.bothDirection(),
            ThrottlerTransportAdapter.blackholeThrottleMode());
    var provider = ((ExtendedActorSystem) system.classicSystem()).provider();
    return FutureConverters.asJava(
            ((RemoteActorRefProvider) provider).transport().managementCommand(command))
        .toCompletableFuture();
  }
}
