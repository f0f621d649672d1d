package org.raftactors.cluster.internal.operations.balance;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Willingness;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.BalanceSettings;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/**
 * The part of one node in spreading leaders: starts it, and ends it before a stop. For any thread.
 */
public final class LeaderBalancing {

  /** Time within which a leadership that was accepted arrives, as a rule. */
  private static final Duration ARRIVAL = Duration.ofMillis(500);

  private static final Duration INQUIRY_PATIENCE = Duration.ofSeconds(2);

  private final ProcessEnvironment process;
  private final BalanceSettings settings;
  private boolean stopping;
  private long arrivalsEndAt;

  /** Of a node that has not started. */
  public LeaderBalancing(ProcessEnvironment process, BalanceSettings settings) {
    this.process = process;
    this.arrivalsEndAt = process.nanoTime();
    this.settings = settings;
  }

  /** Starts the actors. A node with balancing switched off only answers that it takes no part. */
  public void start(
      ActorSystem<?> system, NodeState state, Addresses addresses, RocksDbStore store) {
    spawn(system, BalanceAgent.NAME, BalanceAgent.create(settings, this, state, store));
    if (settings.enabled()) {
      spawn(
          system,
          "raft-balance-controller",
          BalanceController.create(settings, this, state, addresses));
    }
  }

  private static <T> void spawn(ActorSystem<?> system, String name, Behavior<T> behavior) {
    system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()),
        name,
        OwnActors.PROPS);
  }

  /**
   * Accepts no leadership from now on.
   *
   * @return completes when those that were just accepted have had time to arrive
   */
  public synchronized CompletionStage<Done> stop() {
    stopping = true;
    long left = arrivalsEndAt - process.nanoTime();
    return left <= 0
        ? CompletableFuture.completedFuture(Done.getInstance())
        : process.completeOnTimeout(
            new CompletableFuture<>(), Done.getInstance(), Duration.ofNanos(left));
  }

  /**
   * Asks a node whether an operator may give it a leadership.
   *
   * @return fails if the node does not answer in time
   */
  public CompletionStage<Willingness> inquire(
      ActorSystem<?> system, Addresses addresses, MappedNode node) {
    return DirectAsk.<BalanceAgent.Command, Willingness>stage(
        addresses.service(addresses.locate(node), BalanceAgent.NAME),
        BalanceMessage.Inquire::new,
        INQUIRY_PATIENCE,
        system);
  }

  /** Returns the time for which a new leadership stays here, or nothing if balancing is off. */
  Optional<Long> holdMillis() {
    return settings.enabled() ? Optional.of(settings.coolDown().toMillis()) : Optional.empty();
  }

  synchronized boolean isStopping() {
    return stopping;
  }

  /** Announces a leadership. Returns false if the node stops. */
  synchronized boolean admit() {
    arrivalsEndAt = process.nanoTime() + ARRIVAL.toNanos();
    return !stopping;
  }
}
