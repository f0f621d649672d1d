package org.raftactors.internal.actor;

import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.raftactors.ChangeMembers;
import org.raftactors.RaftPartition;
import org.raftactors.TakeSnapshot;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.actor.machine.answering.CoreAnswers;
import org.raftactors.internal.commands.history.ReadHistory;
import org.raftactors.internal.commands.snapshot.PurgeLog;
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.stream.FollowLog;
import org.raftactors.internal.support.codec.PeerMessage;
import org.raftactors.internal.support.codec.SnapshotMessage;
import org.raftactors.internal.support.requests.Reshape;
import org.raftactors.internal.support.requests.StartReplica;

/**
 * The parent's half of a deferred start: decides which message starts the replica, starts the other
 * voters with it, and holds messages back until the replica can do more than refuse them.
 *
 * <p>Owned by the {@link PartitionParent}; nothing is durable. Each held request is passed on
 * exactly once and in order: when a leader is known, when too many wait or for too long, or when
 * the replica ends.
 */
final class StartGate {

  /** Progress of the start, which only grows. The replica tells its parent the later ones. */
  enum Stage implements RaftPartition.Command {
    DEFERRED,
    READING,
    VOTING,
    LED,
    OVER
  }

  /** To the parent, by itself: requests have waited for long enough. */
  enum Overdue implements RaftPartition.Command {
    INSTANCE
  }

  static final int MOST_REQUESTS = 64;

  /** Peers repeat what matters, so the latest few are enough. */
  private static final int MOST_OF_PEERS = 8;

  private final ReplicaId self;
  private final DeferredStart surroundings;
  private final ReplicaLookup lookup;
  private final Runnable start;
  private final Consumer<RaftPartition.Command> replica;
  private final ArrayDeque<RaftPartition.Command> requests = new ArrayDeque<>(0);
  private final ArrayDeque<RaftPartition.Command> ofPeers = new ArrayDeque<>(0);
  private Stage stage = Stage.DEFERRED;
  private boolean holdsRequests = true;
  private boolean campaigns;

  /**
   * Makes the gate of a replica that has not started.
   *
   * @param start starts the replica
   * @param replica passes a message on to it, or refuses that if there is none
   */
  StartGate(
      ReplicaId self,
      DeferredStart surroundings,
      ReplicaLookup lookup,
      Runnable start,
      Consumer<RaftPartition.Command> replica) {
    this.self = self;
    this.surroundings = surroundings;
    this.lookup = lookup;
    this.start = start;
    this.replica = replica;
  }

  boolean isDeferred() {
    return stage == Stage.DEFERRED;
  }

  /** Takes any message for the replica. */
  void receive(RaftPartition.Command message) {
    if (message instanceof StartReplica order) {
      ordered(order);
    } else if (isBefore(Stage.VOTING)
        && (message instanceof PeerMessage || message instanceof SnapshotMessage)) {
      begin();
      if (ofPeers.size() == MOST_OF_PEERS) {
        ofPeers.remove();
      }
      ofPeers.add(message);
    } else if (holdsRequests && needsReplica(message)) {
      ordered(StartReplica.now());
      requests.add(message);
      if (requests.size() > MOST_REQUESTS) {
        releaseRequests();
      }
    } else {
      replica.accept(message);
    }
  }

  /** A replica that has not started leads nothing, so a transfer does not need it. */
  private static boolean needsReplica(RaftPartition.Command message) {
    return CoreAnswers.requestsIn(message) > 0
        || message instanceof FollowLog
        || message instanceof ReadHistory
        || message instanceof TakeSnapshot
        || message instanceof Reservation
        || message instanceof PurgeLog
        || message instanceof Reshape
        || message instanceof ChangeMembers;
  }

  private void ordered(StartReplica order) {
    if (!isBefore(Stage.LED)) {
      decline(order, self, lookup);
      return;
    }
    Optional<ReplicaId> candidate =
        order.candidate().isEmpty() && isDeferred() ? startOthers() : order.candidate();
    begin();
    if (!campaigns && candidate.equals(Optional.of(self))) {
      campaigns = true;
      if (stage == Stage.VOTING) {
        replica.accept(StartReplica.now());
      }
    }
  }

  /** Returns the voter that is to campaign. */
  private Optional<ReplicaId> startOthers() {
    List<ReplicaId> voters = surroundings.candidates();
    StartReplica order = new StartReplica(voters.stream().findFirst(), Optional.of(self));
    for (ReplicaId voter : voters) {
      if (!voter.equals(self)) {
        lookup.find(voter).ifPresent(other -> other.tell(order));
      }
    }
    return order.candidate();
  }

  /**
   * Answers for a candidate that was started long before. The pre-vote of its substitute wakes the
   * leader, or wins if there is none.
   */
  static void decline(StartReplica order, ReplicaId self, ReplicaLookup lookup) {
    if (order.candidate().equals(Optional.of(self))) {
      order
          .substitute()
          .flatMap(lookup::find)
          .ifPresent(other -> other.tell(new StartReplica(order.substitute(), Optional.empty())));
    }
  }

  private void begin() {
    if (isDeferred()) {
      stage = Stage.READING;
      surroundings.begun();
      start.run();
    }
  }

  /** Passes on what has waited for a stage. */
  void reached(Stage next) {
    boolean wasReading = stage == Stage.READING;
    stage = next;
    release(ofPeers);
    if (wasReading && campaigns) {
      replica.accept(StartReplica.now());
    }
    if (!isBefore(Stage.LED)) {
      releaseRequests();
    }
    if (next == Stage.OVER) {
      surroundings.ended();
    }
  }

  /** Passes on the requests, and all that follow. */
  void releaseRequests() {
    holdsRequests = false;
    release(requests);
  }

  private void release(ArrayDeque<RaftPartition.Command> held) {
    while (!held.isEmpty()) {
      replica.accept(held.remove());
    }
  }

  private boolean isBefore(Stage other) {
    return stage.compareTo(other) < 0;
  }
}
