package org.raftactors.testkit.internal.actors;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;
import org.raftactors.Describe;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.StateMachine;

/** Asks the replicas again and again how they are. */
final class StatusPoller<C, Q, R, M extends StateMachine<C, Q, R>> {

  private static final long PERIOD_NANOS = 250_000_000;

  private final Cluster<C, Q, R, M> cluster;
  private final Map<Long, PartitionStatus> present = new HashMap<>();
  private final Set<Long> ledTerms = new HashSet<>();
  private final ActorRef<PartitionStatus> collector;
  private long round;
  private long validFrom;

  StatusPoller(Cluster<C, Q, R, M> cluster) {
    this.cluster = cluster;
    this.collector =
        cluster
            .system()
            .spawn(
                Behaviors.receiveMessage(
                    status -> {
                      note(status);
                      return Behaviors.same();
                    }),
                "statuses");
  }

  ActorRef<?> actor() {
    return collector;
  }

  /** The number of terms that were seen to have a leader. */
  int elections() {
    return ledTerms.size();
  }

  void start() {
    ask();
  }

  /** From now on only what is asked later counts. */
  void forget() {
    validFrom = round + 2; // an answer of the present round may still be under way in the next
  }

  private void ask() {
    round++;
    present.clear();
    for (Node<C, Q, R, M> node : cluster.nodes()) {
      ActorRef<RaftPartition.Command> target = node.parent();
      if (target != null) {
        target.tell(new Describe(collector));
      }
    }
    cluster.system().loop().after(PERIOD_NANOS, this::ask);
  }

  private void note(PartitionStatus status) {
    present.put(status.replica().value(), status);
    if (status.role() == Role.LEADER && status.leaderPublished()) {
      ledTerms.add(status.term());
    }
    Node<C, Q, R, M> node = cluster.nodes().get((int) status.replica().value() - 1);
    if (status.detail().contains(Conditions.STALL) && !node.hadLongCall()) {
      cluster
          .findings()
          .violated(
              Checks.NO_REPLICA_FAILS,
              "no call of its state machine was long, but r%d says: %s"
                  .formatted(node.id(), status.detail()));
    }
    if (status.state() == PartitionStatus.State.FAILED) {
      cluster
          .findings()
          .violated(Checks.NO_REPLICA_FAILS, status.replica() + " stopped: " + status.detail());
    }
  }

  /** Tells if all replicas run, one of them leads, and all have applied everything. */
  boolean hasConverged() {
    return hasConverged(null);
  }

  /** The same, but for the replica of one node. */
  boolean hasConverged(@Nullable Node<C, Q, R, M> without) {
    Map<Long, PartitionStatus> others = new HashMap<>(present);
    if (without != null) {
      others.remove(without.id());
    }
    int expected = cluster.nodes().size() - (without == null ? 0 : 1);
    if (round < validFrom || others.size() < expected) {
      return false;
    }
    PartitionStatus first = others.values().iterator().next();
    boolean led = false;
    for (PartitionStatus status : others.values()) {
      if (status.state() != PartitionStatus.State.RUNNING
          || status.appliedIndex() != status.lastIndex()
          || status.commitIndex() != status.lastIndex()
          || status.lastIndex() != first.lastIndex()
          || status.term() != first.term()) {
        return false;
      }
      led |= status.role() == Role.LEADER && status.leaderPublished();
    }
    return led;
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    present.forEach((replica, status) -> text.append("\n  ").append(status));
    return text.toString();
  }
}
