package org.raftactors.internal.actor.machine.host;

import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.StashBuffer;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.core.log.LogPosition;

/**
 * The host of a state machine that is not there yet: keeps the few messages that come before it,
 * and becomes the {@link StateMachineHost}. A child of the replica's parent, since a call that
 * hangs in it must not keep the next incarnation from voting.
 */
public final class AwaitedHost {

  /** More than enough: a taker of snapshots is attached, and one snapshot is to be installed. */
  private static final int MOST_KEPT = 100;

  private AwaitedHost() {}

  public static Behavior<HostMessage> create() {
    return Behaviors.withStash(MOST_KEPT, AwaitedHost::waiting);
  }

  private static Behavior<HostMessage> waiting(StashBuffer<HostMessage> kept) {
    return Behaviors.receive(HostMessage.class)
        .onMessage(
            HostMessage.Begin.class,
            begin ->
                kept.unstashAll(
                    StateMachineHost.create(
                        begin.start(), begin.progress(), begin.shell(), begin.replica())))
        .onMessage(
            HostMessage.TakeView.class,
            view -> {
              view.replyTo().tell(new SnapshotTaker.NothingNew(LogPosition.ZERO));
              return Behaviors.same();
            })
        .onMessage(HostMessage.Staged.class, repeatedByNode -> Behaviors.same())
        .onAnyMessage(
            message -> {
              kept.stash(message);
              return Behaviors.same();
            })
        .build();
  }
}
