package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.host.HostMessage;
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.snapshot.SnapshotEvent;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.SnapshotPolicy;
import org.raftactors.internal.commands.snapshot.SnapshotReceiver;
import org.raftactors.internal.commands.snapshot.SnapshotSender;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.codec.SnapshotMessage;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * The children of one incarnation of a replica that have to do with snapshots: the taker, a sender
 * for each follower that needs one, the receiver. They work beside the replica, which is told of
 * their {@link SnapshotEvent}s; a taker or receiver that crashes is started again.
 *
 * <p>Owned by the shell and called on its thread only. Nothing here is durable.
 */
final class SnapshotChildren {

  private final ActorContext<RaftPartition.Command> context;
  private final ReplicaBlueprint<?, ?, ?> blueprint;
  private final Snapshots snapshots;
  private final SnapshotLimits limits;
  private final ActorRef<HostMessage> host;
  private final LongSupplier nanos;
  private final ActorRef<SnapshotTaker.Command> taker;
  private final Map<ReplicaId, Sending> senders = new HashMap<>();
  private @Nullable ActorRef<RaftPartition.Command> receiver;
  private long sendersStarted;
  private boolean hasRoom = true;

  /**
   * Starts the taker, which takes the first snapshot when the policy says so.
   *
   * @param context of the replica, which gets the events
   * @param blueprint of the replica
   * @param snapshots of the replica
   * @param host of its state machine
   */
  SnapshotChildren(
      ActorContext<RaftPartition.Command> context,
      ReplicaBlueprint<?, ?, ?> blueprint,
      Snapshots snapshots,
      ActorRef<HostMessage> host) {
    this.context = context;
    this.blueprint = blueprint;
    this.snapshots = snapshots;
    this.limits = blueprint.limits(context.getSystem());
    this.host = host;
    this.nanos = blueprint.environment().clock()::nanos;
    PartitionSettings settings = blueprint.settings();
    this.taker =
        context.spawn(
            again(
                SnapshotTaker.create(
                    settings,
                    snapshots,
                    limits,
                    blueprint.label(),
                    new Views(host),
                    context.getSelf())),
            "snapshot-taker",
            OwnActors.CHILD);
    host.tell(new HostMessage.Attach(taker, SnapshotPolicy.of(settings.snapshots())));
  }

  /** Makes snapshots due earlier while there is no room for new work: the log shrinks by them. */
  void hasRoom(boolean isThere) {
    if (isThere != hasRoom) {
      hasRoom = isThere;
      PartitionSettings settings = blueprint.settings();
      SnapshotPolicy policy = SnapshotPolicy.of(settings.snapshots());
      host.tell(
          new HostMessage.Attach(
              taker, isThere ? policy : policy.shortOfRoom(settings.logRetention())));
    }
  }

  private record Sending(ActorRef<RaftPartition.Command> sender, long term) {}

  private record Views(ActorRef<HostMessage> host) implements SnapshotTaker.Host {
    @Override
    public void takeView(boolean anyway, ActorRef<SnapshotTaker.Command> replyTo) {
      host.tell(new HostMessage.TakeView(anyway, replyTo));
    }

    @Override
    public void follow(Reservation reservation) {
      host.tell(new HostMessage.Follow(reservation));
    }

    @Override
    public void saved(long sizeBytes) {
      host.tell(new HostMessage.Saved(sizeBytes));
    }
  }

  private <T> Behavior<T> again(Behavior<T> behavior) {
    Duration min = TimerLimit.cut(blueprint.settings().restartBackoffMin());
    Duration max = TimerLimit.cut(blueprint.settings().restartBackoffMax());
    return Behaviors.supervise(behavior)
        .onFailure(RuntimeException.class, SupervisorStrategy.restartWithBackoff(min, max, 0));
  }

  /** Takes a snapshot now, unless one is under way: the ones that are here cannot be used. */
  void takeAnyway() {
    taker.tell(SnapshotTaker.TakeAnyway.INSTANCE);
  }

  /**
   * Takes a snapshot of all that the host was given so far, and answers with {@link
   * SnapshotEvent.Requested}.
   *
   * @param number goes with the answer
   */
  void request(long number) {
    taker.tell(new SnapshotTaker.Request(number));
  }

  /** The same for a snapshot at the index of a reservation. */
  void reserve(long number, Reservation reservation) {
    taker.tell(new SnapshotTaker.Reserve(number, reservation));
  }

  /**
   * The log's base is durable: what is beyond the number to be kept may go.
   *
   * @param appliedIndex highest index that is applied: a snapshot above it does not count
   */
  void prune(long appliedIndex) {
    taker.tell(new SnapshotTaker.Prune(appliedIndex));
  }

  /**
   * Sends a follower the newest snapshot. It ends with {@link SnapshotEvent.SendEnded}, to be
   * passed to {@link #ended}; until then another one to the same follower is not begun.
   *
   * @param order receiver of the snapshot, and the lowest index that is of use to it
   * @return true if it was begun
   */
  boolean send(SnapshotSender.Order order) {
    if (senders.containsKey(order.to())) {
      return false;
    }
    sendersStarted++;
    ActorRef<RaftPartition.Command> sender =
        context.spawn(
            SnapshotSender.create(
                blueprint.spec(),
                blueprint.settings().snapshots(),
                snapshots,
                limits,
                order,
                nanos,
                context.getSelf()),
            "snapshot-sender-" + sendersStarted,
            OwnActors.CHILD);
    senders.put(order.to(), new Sending(sender, order.term()));
    return true;
  }

  /** A sender has said how it ended, or it was said of one that was not begun. */
  void ended(SnapshotEvent.SendEnded event) {
    Sending one = senders.get(event.to());
    if (one != null && one.term() == event.term()) {
      senders.remove(event.to());
    }
  }

  /** This replica leads no more: its snapshots are as true as before, but it is no longer asked. */
  void stopSending() {
    senders.values().forEach(one -> context.stop(one.sender()));
  }

  /** Lets the receiver give up a transfer that a leader of an earlier term has begun. */
  void inTerm(long term) {
    if (receiver != null) {
      receiver.tell(new SnapshotReceiver.InTerm(term));
    }
  }

  /** An offer that this replica can use: of a snapshot above its commit index. */
  void offered(SnapshotMessage message) {
    ActorRef<RaftPartition.Command> known = receiver;
    if (known == null) {
      known =
          context.spawn(
              again(
                  SnapshotReceiver.create(
                      blueprint.spec(),
                      blueprint.settings().snapshots(),
                      snapshots,
                      limits,
                      nanos,
                      context.getSelf())),
              "snapshot-receiver",
              OwnActors.CHILD);
      receiver = known;
    }
    known.tell(message);
  }
}
