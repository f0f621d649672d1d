package org.raftactors.cluster.internal.client.group;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.raftactors.RaftPartition.Command;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.core.membership.ReplicaId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Guards against two replicas of a {@link RaftGroup} that were given the same number. */
public final class GroupNumbers {
  private static final Logger LOG = LoggerFactory.getLogger(RaftGroup.class);

  /** A predecessor that is merely stopping normally takes less time than this. */
  private static final Duration REPORT_AFTER = Duration.ofSeconds(2);

  private static final int MOST_WAITING_MESSAGES = 1000;

  private final String group;
  private final Map<ReplicaId, ActorRef<Command>> holders = new ConcurrentHashMap<>();

  GroupNumbers(String group) {
    this.group = group;
  }

  /**
   * Starts a replica once no other actor in this actor system has its number. Two such actors would
   * write to the same log, and could give two votes in one term.
   */
  public Behavior<Command> alone(ReplicaId number, Behavior<Command> replica) {
    return Behaviors.setup(
        context -> {
          ActorRef<Command> holder = holders.putIfAbsent(number, context.getSelf());
          return holder == null || holder.equals(context.getSelf())
              ? replica
              : Behaviors.withStash(
                  MOST_WAITING_MESSAGES, stash -> after(holder, number, replica, context, stash));
        });
  }

  private Behavior<Command> after(
      ActorRef<Command> holder,
      ReplicaId number,
      Behavior<Command> replica,
      ActorContext<Command> context,
      StashBuffer<Command> stash) {
    context.watch(holder);
    ActorRef<Command> self = context.getSelf();
    Runnable report =
        () ->
            LOG.error(
                "replica {} of group '{}' was spawned twice, and both actors would write to the"
                    + " same log. {} waits until {} has stopped. Give each replica its own number",
                number.value(),
                group,
                self.path(),
                holder.path());
    Cancellable reporting =
        context
            .getSystem()
            .scheduler()
            .scheduleOnce(REPORT_AFTER, report, context.getExecutionContext());
    return Behaviors.receive(Command.class)
        .onAnyMessage(
            message -> {
              if (stash.isFull()) {
                return Behaviors.unhandled();
              }
              stash.stash(message);
              return Behaviors.same();
            })
        .onSignal(
            Terminated.class,
            signal -> {
              reporting.cancel();
              holders.remove(number, holder);
              return stash.unstashAll(alone(number, replica));
            })
        .onSignal(
            PostStop.class,
            signal -> {
              reporting.cancel();
              return Behaviors.same();
            })
        .build();
  }

  /**
   * Reports a number that runs in several actor systems. Nothing tells which of them has the right
   * directory, so neither replica is stopped.
   *
   * @param own the address of this actor system
   */
  void check(ReplicaId number, Set<ActorRef<Command>> reachable, Address own) {
    List<String> systems =
        reachable.stream()
            .map(ref -> ref.path().address())
            .map(address -> (address.hasLocalScope() ? own : address).toString())
            .distinct()
            .sorted()
            .toList();
    if (systems.size() > 1) {
      LOG.error(
          "replica {} of group '{}' is registered by several actor systems: {}. If more than one"
              + " still runs, the group can lose acknowledged writes. Stop the replica that does"
              + " not have this number's original directory",
          number.value(),
          group,
          systems);
    }
  }
}
