package org.raftactors.cluster.internal.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.routing.DirectAsk;

/**
 * Asks a replica on any node for its status, with a message that every release answers. The answer
 * arrives on the thread that delivers it, so whatever depends on it directly must be quick.
 */
public final class StatusQuestion {

  private StatusQuestion() {}

  /** Returns the status. The future fails if the replica does not answer in time. */
  public static CompletableFuture<PartitionStatus> ask(
      ActorRef<RaftPartition.Command> replica, Duration timeout, ActorSystem<?> system) {
    return DirectAsk.<RaftPartition.Command, PartitionStatus>stage(
            replica, Describe::new, timeout, system)
        .toCompletableFuture();
  }

  /** Returns the status, or nothing if the replica does not answer in time. It never fails. */
  public static CompletableFuture<Optional<PartitionStatus>> tryAsk(
      ActorRef<RaftPartition.Command> replica, Duration timeout, ActorSystem<?> system) {
    return ask(replica, timeout, system).handle((status, silence) -> Optional.ofNullable(status));
  }
}
