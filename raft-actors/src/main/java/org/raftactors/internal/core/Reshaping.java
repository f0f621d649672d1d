package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.core.sleep.WakeCause;

/**
 * Changes of the fence: a split, a seal, an absorption, or giving one up. Each is one configuration
 * entry with the same members. Nothing is kept here: a crash leaves the entry with its fence or
 * neither, and every base and snapshot behind it names that fence.
 */
final class Reshaping {

  private Reshaping() {}

  /** Appends the change if the partition has the expected generation, and tells what is there. */
  static ReshapeAnswer change(Replica replica, FenceChange change) {
    ReplicaState state = replica.state;
    Fence committed = state.log.configurations().at(state.commitIndex()).fence();
    if (committed.generation() > change.expectedGeneration()) {
      return new ReshapeAnswer.Decided(committed);
    }
    replica.sleep.wake(WakeCause.REQUEST);
    Replication leading = replica.replication();
    if (leading == null) {
      return new ReshapeAnswer.NotLeader();
    } else if (!mayAppend(replica)) {
      return new ReshapeAnswer.InProgress();
    }
    String objection = objection(state.configuration(), change);
    if (objection != null) {
      return new ReshapeAnswer.Refused(objection);
    }
    if (change.attachment().orElse(null) instanceof Attachment.Absorb absorb) {
      state.clock.notBefore(absorb.sealedMillis(), state.now());
    }
    replica.proposals.appendFence(change);
    leading.sendAppends();
    return new ReshapeAnswer.InProgress();
  }

  /** A committed joint configuration is never the latest here: its leader ends it at once. */
  private static boolean mayAppend(Replica replica) {
    ReplicaState state = replica.state;
    return replica.isOwnTermCommitted()
        && state.log.configurations().latestIndex() <= state.commitIndex()
        && !replica.transfers.isActive()
        && !replica.sleep.holdsProposals();
  }

  private static @Nullable String objection(Configuration present, FenceChange change) {
    Fence fence = present.fence();
    if (fence.generation() != change.expectedGeneration()) {
      return "generation %d is expected, but the partition has only reached %d"
          .formatted(change.expectedGeneration(), fence.generation());
    } else if (fence.sealed() && change.attachment().isPresent()) {
      return "the partition is sealed: it can only be opened again";
    } else if (change.attachment().orElse(null) instanceof Attachment.Split split
        && !hasMembersOf(split, present)) {
      return "the child is planned with voters %s and learners %s, but the partition has %s and %s"
          .formatted(split.voters(), split.learners(), present.voters(), present.learners());
    }
    return null;
  }

  private static boolean hasMembersOf(Attachment.Split split, Configuration parent) {
    return split.voters().equals(parent.voters()) && split.learners().equals(parent.learners());
  }
}
