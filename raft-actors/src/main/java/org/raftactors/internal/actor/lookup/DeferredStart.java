package org.raftactors.internal.actor.lookup;

import java.util.List;
import org.raftactors.core.membership.ReplicaId;

/**
 * Callbacks for a replica that does not start with its actor, but with the first request, the first
 * message of a peer, or a {@link org.raftactors.internal.support.requests.StartReplica}. Called on
 * the replica's threads, so without I/O.
 */
public interface DeferredStart {

  /**
   * Lists the voters to start together with this replica.
   *
   * @return those that can be reached and know {@link
   *     org.raftactors.internal.support.requests.StartReplica}, this one among them; the first one
   *     campaigns at once, so all replicas should give the same order
   */
  List<ReplicaId> candidates();

  /**
   * Tells whether the replica had a journal when its start was deferred.
   *
   * @return true if an empty one is a lost one: then the replica fails instead of voting
   */
  boolean hadJournal();

  /** Learns that the start has begun. */
  void begun();

  /** Learns that the start is over: the replica has caught up with a leader, or is out of order. */
  void ended();
}
