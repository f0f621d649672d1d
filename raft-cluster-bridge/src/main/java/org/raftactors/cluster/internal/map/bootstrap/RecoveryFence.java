package org.raftactors.cluster.internal.map.bootstrap;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The end of a node whose cluster was recovered without it: a state machine without I/O, clock or
 * threads. Open, until a greeting shows a cluster that has taken the place of this node's; closing,
 * while that is written down; then closed, at each later start too. A crash before it is durable
 * leaves it open, and the next such greeting closes it.
 */
public final class RecoveryFence {

  private final NodeIdentity own;
  private @Nullable NodeRecord successor;

  /** Makes the fence for one run of a node. */
  public RecoveryFence(NodeIdentity own) {
    this.own = own;
  }

  /** Returns the refusal of a node that was fenced in an earlier run; nothing for any other. */
  public List<BootstrapOutput> start(List<RecordEvent> durable) {
    for (RecordEvent event : durable) {
      if (event instanceof RecordEvent.Fenced fenced) {
        successor = fenced.successor();
      }
    }
    return refusal();
  }

  /** Tells whether a greeting comes from a cluster that has taken the place of this node's. */
  public static boolean isSuperseded(Greeting own, Greeting other) {
    return own.record().isPresent()
        && other.record().isPresent()
        && other.record().get().supersedes(own.record().get().clusterId());
  }

  /** Tells whether this node's cluster was recovered, and a greeting comes from outside of it. */
  public static boolean isOutsider(Greeting own, Greeting other) {
    return own.record().filter(NodeRecord::wasRecovered).isPresent()
        && !own.record().equals(other.record());
  }

  /** Says why an outsider is not listened to. */
  public static String objection(Greeting own, Greeting other) {
    String theirs = other.record().map(NodeRecord::clusterId).orElse("");
    String reason =
        theirs.isEmpty()
            ? "has no data, and is told to stop"
            : own.record().orElseThrow().supersedes(theirs)
                ? "still belongs to cluster "
                    + theirs
                    + ", from before the recovery, and is told to stop"
                : "belongs to cluster "
                    + theirs
                    + ". If another recovery plan was applied to it, there are two clusters now:"
                    + " stop one";
    return "node %s is not listened to in cluster %s: it %s"
        .formatted(other.from(), own.record().orElseThrow().clusterId(), reason);
  }

  /** Begins to close, because of a greeting for which {@link #isSuperseded} holds. */
  public List<BootstrapOutput> close(Greeting greeting) {
    if (successor != null) {
      return List.of();
    }
    successor = greeting.record().orElseThrow();
    return List.of(
        new BootstrapOutput.Persist(new RecordEvent.Fenced(RecordEvent.WITH_RECOVERY, successor)));
  }

  /** Tells whether no successor is known. */
  public boolean isOpen() {
    return successor == null;
  }

  /** Returns the refusal of the node, for when the fence is durable; nothing while it is open. */
  public List<BootstrapOutput> refusal() {
    return successor == null
        ? List.of()
        : List.of(new BootstrapOutput.Refuse(BootstrapErrors.fenced(own, successor)));
  }
}
