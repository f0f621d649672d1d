package org.raftactors.testkit.simulation.world;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Knowledge of the system partition about the members, as of one moment. Nodes and controllers may
 * act on an old one.
 *
 * @param index as of which the members are known
 * @param members committed ones, not joint
 * @param wanted members that controllers are to bring about
 */
record View(long index, Configuration members, Configuration wanted) {

  boolean isWanted() {
    return members.voters().equals(wanted.voters()) && members.learners().equals(wanted.learners());
  }

  /** Returns whether a node is to run the replica. */
  boolean gives(ReplicaId replica) {
    return members.members().contains(replica) || wanted.members().contains(replica);
  }

  /** Returns whether the replica can never be a member again. A later one it does not know. */
  boolean isGone(ReplicaId replica) {
    return replica.value() <= members.lastReplica() && !members.members().contains(replica);
  }

  /** The next step of a controller: who is new gets the log before it votes. */
  Configuration next() {
    List<ReplicaId> learners = new ArrayList<>(members.learners());
    wanted.members().stream()
        .filter(one -> !members.members().contains(one))
        .forEach(learners::add);
    return learners.size() > members.learners().size()
        ? new Configuration(members.voters(), learners)
        : wanted;
  }
}
