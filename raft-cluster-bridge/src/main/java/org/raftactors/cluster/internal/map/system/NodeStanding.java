package org.raftactors.cluster.internal.map.system;

/** Relation of a node to the cluster, as the cluster has decided it; not whether it is alive. */
public enum NodeStanding {
  /** Admitted, and not ready for replicas yet. */
  JOINING,
  /** Holds replicas. */
  UP,
  /** Gives its replicas to others. */
  LEAVING,
  /** Left for good: neither its id nor its store ever belongs to the cluster again. */
  GONE;

  /** Returns whether a node of this standing may be changed, and have the other one then. */
  boolean mayBecome(NodeStanding next) {
    return switch (this) {
      case JOINING -> true;
      case UP, LEAVING -> next != JOINING;
      case GONE -> false;
    };
  }
}
