package org.raftactors.cluster.nodesim.schedule;

/** A kind of fault, or a kind of call by the operator. Each family of actions is an enum. */
public interface Action {

  /** Returns the name in traces and counters. */
  String name();

  /** Performs the action, or returns false if the state of the cluster does not allow it. */
  boolean perform(Occasion occasion);

  /** Tells whether any state of the cluster allows the action on a machine that a trigger chose. */
  default boolean isPossibleAt(Trigger trigger) {
    return true;
  }
}
