package org.raftactors.internal.core;

import java.util.HashSet;
import java.util.Set;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Quorum;

/** The grants of one candidacy. Who grants twice counts once; who is no voter counts nothing. */
final class VoteTally {

  private final Set<ReplicaId> granted = new HashSet<>();

  /** Forgets the grants of an earlier candidacy. */
  void reset() {
    granted.clear();
  }

  /**
   * Notes a grant.
   *
   * @param voter the voter that granted its vote
   */
  void grant(ReplicaId voter) {
    granted.add(voter);
  }

  /**
   * Returns whether a majority has granted.
   *
   * @param configuration the counter's own configuration
   * @return true if the candidacy is won
   */
  boolean isWonIn(Configuration configuration) {
    return Quorum.reached(configuration, granted::contains);
  }
}
