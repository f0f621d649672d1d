package org.raftactors.cluster.internal.runtime.explain;

import org.raftactors.cluster.NodeId;

/**
 * Outcome of asking one node.
 *
 * @param address host and port that were asked
 * @param facts as far as they are known
 * @param clockAheadMillis least time by which its wall clock is ahead of that of the asking node;
 *     negative if it is behind
 */
public record NodeAnswer(Kind kind, String address, NodeFacts facts, long clockAheadMillis) {

  /** Kinds of outcome. */
  public enum Kind {
    /** It told its facts. */
    TOLD,
    /** Its actor system runs, but the application has not started the node. */
    NOT_STARTED,
    /** It was reached, but its facts did not come in time. */
    BUSY,
    /** It did not answer, though its hellos went on arriving. */
    ONLY_HEARD,
    /** A node with another id answered at its address. */
    OTHER_NODE,
    /** A node of another cluster answered at its address. */
    OTHER_CLUSTER,
    /** Nothing came from it. */
    SILENT
  }

  /** An outcome without facts. */
  public static NodeAnswer without(Kind kind, String address, NodeId node) {
    return new NodeAnswer(kind, address, NodeFacts.untold(node), 0);
  }

  /** Tells whether the node has answered, and has started its replicas. */
  boolean runs() {
    return facts.life().started() && !facts.life().stopped();
  }

  /** Tells whether the node was reached, but nothing is known about its state. */
  boolean isBusy() {
    return kind == Kind.BUSY;
  }

  /** Tells whether nothing shows that the node does not run. */
  boolean mayRun() {
    return runs() || isBusy();
  }

  boolean wasReached() {
    return kind != Kind.SILENT
        && kind != Kind.ONLY_HEARD
        && kind != Kind.OTHER_NODE
        && kind != Kind.OTHER_CLUSTER;
  }

  boolean hasAnswered() {
    return wasReached() && !isBusy();
  }

  String condition() {
    return switch (kind) {
      case TOLD -> facts.life().stopped() ? "stopped" : runs() ? "running" : "starting";
      case NOT_STARTED -> "starting";
      case BUSY -> "busy";
      case ONLY_HEARD, OTHER_NODE, OTHER_CLUSTER, SILENT -> "unreachable";
    };
  }
}
