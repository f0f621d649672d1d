package org.raftactors.internal.actor.shared;

/** The journal ends with the mark of a replica that has left its partition for good. */
public final class ReplicaRemoved extends RuntimeException {

  private static final long serialVersionUID = 1L;

  public ReplicaRemoved() {
    super("the replica has left its partition");
  }
}
