package org.raftactors.cluster.node;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.raftactors.PartitionStatus;
import org.raftactors.WakeUp;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.core.Role;
import org.raftactors.monitoring.Monitor;
import org.raftactors.persistence.rocksdb.StorePressure;

/**
 * Wakes the replicas that {@link Sleepers} has queued, a few at a time, as part of the node's
 * actor. It has a timer only while some wait. Nothing of it is durable.
 */
final class Waker {

  private static final Duration SLICE = Duration.ofMillis(50);

  /** Hello intervals after which replicas without a leader try again: a minute by default. */
  private static final int RETRY_EVERY = 120;

  private static final int MOST_CAMPAIGNS = 100;

  /** Never a stop: some partitions may campaign for ever. */
  private static final int SLOWDOWN = 10;

  private final ActorContext<NodeCommand> context;
  private final NodeSetup setup;
  private final Sleepers sleepers;
  private boolean pausing;
  private long ticks;
  private long wokeAt = System.nanoTime();

  Waker(ActorContext<NodeCommand> context, NodeSetup setup) {
    this.context = context;
    this.setup = setup;
    this.sleepers = setup.state().sleepers();
  }

  /** Takes a hello that was accepted. A node that has lost its data is as good as silent. */
  void heard(NodeCommand.Hello hello) {
    MappedNode sender = setup.state().map().named(hello.greeting().from());
    if (sender == null
        || (setup.state().isMapped() && !sender.store().equals(hello.greeting().store()))) {
      return;
    }
    List<Long> parts = sleepers.heard(sender.id(), hello.run(), hello.sleep());
    if (!parts.isEmpty()) {
      String self = setup.settings().self().value();
      setup
          .addresses()
          .<NodeCommand>service(sender, Addresses.NODE)
          .tell(new NodeCommand.SleepCheck(NodeCommand.VERSION, self, parts));
    }
    wakeSome();
  }

  void compare(NodeCommand.SleepCheck check) {
    MappedNode sender = setup.state().map().named(check.from());
    if (check.version() == NodeCommand.VERSION && sender != null) {
      sleepers.compare(sender.id(), check.parts());
      wakeSome();
    }
  }

  void tick() {
    sleepers.look(setup.state().presence()::isPresent);
    sleepers.countAwake(Monitor.get(context.getSystem()).active().size());
    if (++ticks % RETRY_EVERY == 0) {
      sleepers.retryElections();
    }
    sleepers.followDisk(setup.store().pressure() == StorePressure.NONE);
    wakeSome();
  }

  void pauseEnded() {
    pausing = false;
    wakeSome();
  }

  /** Divisor of the pace. Elections that queue behind each other time out, and begin again. */
  static int slowdown(Stream<Role> roles) {
    long campaigning =
        roles.filter(role -> role == Role.PRE_CANDIDATE || role == Role.CANDIDATE).count();
    return campaigning > MOST_CAMPAIGNS ? SLOWDOWN : 1;
  }

  private void wakeSome() {
    if (pausing || !sleepers.areWaiting()) {
      return;
    }
    List<PartitionStatus> awake = Monitor.get(context.getSystem()).active();
    long now = System.nanoTime();
    // Timers are late by up to two ticks of the scheduler: the pace counts the time that passed.
    Duration slice = Duration.ofNanos(Math.min(now - wokeAt, 2 * SLICE.toNanos()));
    wokeAt = now;
    sleepers
        .take(slice.dividedBy(slowdown(awake.stream().map(PartitionStatus::role))))
        .forEach(
            (partition, cause) ->
                setup
                    .state()
                    .replica(partition)
                    .ifPresent(replica -> replica.tell(new WakeUp(cause))));
    pausing = true;
    context.scheduleOnce(SLICE, context.getSelf(), new NodeCommand.WakeMore());
  }
}
