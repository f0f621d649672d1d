package org.raftactors.state.internal.rows;

import org.raftactors.ReplicaContext;

/** Lets state machines share the database of a node. */
@FunctionalInterface
public interface Leases {

  /**
   * Keeps the database open for one user. Every state machine holds a lease, also a temporary one
   * and the result of a split, and so does a {@code discard}. A split calls this on the thread of
   * the state machine, which holds a lease already.
   *
   * @param replica is restarted if the database fails while the lease is held
   * @throws org.raftactors.StorageFailure if the database cannot be used now
   */
  Lease acquire(ReplicaContext replica);
}
