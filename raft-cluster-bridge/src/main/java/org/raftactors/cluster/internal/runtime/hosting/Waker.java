package org.raftactors.cluster.internal.runtime.hosting;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence.Sign;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.WakeUp;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.slf4j.event.Level;

/**
 * Wakes the replicas that {@link Sleepers} has queued, a few at a time, as part of the node's
 * actor. It has a timer only while some wait. Nothing of it is durable.
 */
public final class Waker {

  private static final Duration SLICE = Duration.ofMillis(50);

  /** Hello intervals after which replicas without a leader try again: a minute by default. */
  private static final int RETRY_EVERY = 120;

  /** While more replicas than this campaign, the rate of waking is divided by the slowdown. */
  private static final int MOST_CAMPAIGNS = 100;

  /** Never a stop: some partitions may campaign for ever. */
  private static final int SLOWDOWN = 10;

  private final ProcessEnvironment process;
  private final ActorContext<NodeCommand> context;
  private final NodeState state;
  private final Addresses addresses;
  private final RocksDbStore store;
  private final Sleepers sleepers;

  /** For a node under a verdict, the tick at which its remaining followers are queued. */
  private final Map<NodeId, Long> othersDueAt = new TreeMap<>();

  private boolean pausing;
  private long ticks;
  private long wokeAt;

  public Waker(
      ActorContext<NodeCommand> context,
      NodeState state,
      Addresses addresses,
      RocksDbStore store,
      Sleepers sleepers) {
    this.process = ProcessEnvironment.of(context.getSystem());
    this.context = context;
    this.state = state;
    this.addresses = addresses;
    this.store = store;
    this.sleepers = sleepers;
    this.wokeAt = process.nanoTime();
  }

  /** Takes a hello that was accepted. A node that has lost its data is as good as silent. */
  public void heard(NodeCommand.Hello hello) {
    MappedNode sender = state.map().named(hello.greeting().from());
    if (sender == null || (state.isMapped() && !sender.store().equals(hello.greeting().store()))) {
      return;
    }
    List<Long> parts = sleepers.heard(sender.id(), hello.run(), hello.sleep());
    if (!parts.isEmpty()) {
      String self = state.presence().self().value();
      addresses
          .<NodeCommand>service(sender, Addresses.NODE)
          .tell(new NodeCommand.SleepCheck(NodeCommand.VERSION, self, parts));
    }
    wakeSome();
  }

  public void compare(NodeCommand.SleepCheck check) {
    MappedNode sender = state.map().named(check.from());
    if (check.version() == NodeCommand.VERSION && sender != null) {
      sleepers.compare(sender.id(), check.parts());
      wakeSome();
    }
  }

  public void tick() {
    sleepers
        .look(state.presence()::isPresent)
        .forEach((node, followers) -> report(node, Sign.MISSED_HELLOS, followers));
    sleepers.countAwake(Monitor.get(context.getSystem()).active().size());
    if (++ticks % RETRY_EVERY == 0) {
      sleepers.retryElections();
    }
    sleepers.followDisk(store.pressure() == StorePressure.NONE);
    followAlarms();
  }

  /** Wakes the followers of the nodes that have just come under suspicion. */
  public void followAlarms() {
    for (NodeId node : state.presence().takeWithdrawnAlarms()) {
      othersDueAt.remove(node);
      sleepers.trustLeadersOn(node);
    }
    Map<NodeId, Sign> alarms = state.presence().takeAlarms();
    if (!state.isStopping()) {
      alarms.forEach(this::follow);
      for (NodeId node : List.copyOf(othersDueAt.keySet())) {
        if (othersDueAt.remove(node, ticks)) {
          report(node, Sign.VERDICT, sleepers.checkLeadersOn(node, false));
        }
      }
    }
    wakeSome();
  }

  /**
   * The survivors get Pekko's verdict at different moments. A follower that is called by another
   * follower campaigns late, so those that are not the first to campaign wait for a moment.
   */
  private void follow(NodeId node, Sign sign) {
    if (sign == Sign.VERDICT) {
      othersDueAt.putIfAbsent(node, ticks + 2);
    }
    report(node, sign, sleepers.checkLeadersOn(node, sign == Sign.VERDICT));
  }

  private void report(NodeId node, Sign sign, int followers) {
    if (followers > 0) {
      Monitor.get(context.getSystem())
          .report(
              Level.INFO,
              "the sleeping followers of node %s check their leaders, because %s (partitions: %s)"
                  .formatted(node, sign.text(), followers));
    }
  }

  public void pauseEnded() {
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
    long now = process.nanoTime();
    // Timers are late by up to two ticks of the scheduler: the pace counts the time that passed.
    Duration slice = Duration.ofNanos(Math.min(now - wokeAt, 2 * SLICE.toNanos()));
    wokeAt = now;
    sleepers
        .take(slice.dividedBy(slowdown(awake.stream().map(PartitionStatus::role))))
        .forEach(
            (partition, cause) ->
                state.replica(partition).ifPresent(replica -> replica.tell(new WakeUp(cause))));
    pausing = true;
    context.scheduleOnce(SLICE, context.getSelf(), new NodeCommand.WakeMore());
  }
}
