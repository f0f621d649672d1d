package org.raftactors.internal.actor;

import java.util.Optional;
import org.raftactors.ChangeMembers;
import org.raftactors.MembersResult;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.shared.Peers;
import org.raftactors.internal.core.MembersAnswer;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.ReshapeAnswer;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.reshape.FenceChange;
import org.raftactors.internal.support.requests.Reshape;
import org.raftactors.internal.support.requests.ReshapeResult;

/**
 * Takes requests for other members or another fence in, at a leader. Keeps nothing: a change stands
 * in the log.
 *
 * <p>Releases that cannot read members in the log may run on some nodes. A change is refused as
 * long as a member answers from such a node. So the change can be committed: a majority has voted
 * for this leader, and has answered. One that is silent does not hold it up, since it may be the
 * one to replace. Should that come back with such a release, {@link Peers} keeps from it what it
 * cannot read: it votes and lags until its node is upgraded.
 */
final class MemberChanges {

  private final Peers peers;

  MemberChanges(Peers peers) {
    this.peers = peers;
  }

  void change(RaftCore core, ChangeMembers request, long now) {
    request.replyTo().tell(result(core, request, now));
  }

  void reshape(RaftCore core, Reshape request, long now) {
    request.replyTo().tell(reshaped(core, request.change(), now));
  }

  /** Needs no look at releases: the cluster makes no plan before all its nodes can execute it. */
  private static ReshapeResult reshaped(RaftCore core, FenceChange change, long now) {
    ReshapeAnswer answer = core.reshape(change, now);
    if (answer instanceof ReshapeAnswer.Decided decided) {
      return new ReshapeResult.Decided(decided.fence().generation(), decided.fence().sealed());
    } else if (answer instanceof ReshapeAnswer.InProgress) {
      return new ReshapeResult.InProgress();
    } else if (answer instanceof ReshapeAnswer.Refused refused) {
      return new ReshapeResult.Refused(refused.reason());
    }
    return new ReshapeResult.NotLeader(Optional.ofNullable(core.leader()));
  }

  private MembersResult result(RaftCore core, ChangeMembers request, long now) {
    Configuration wanted = new Configuration(request.voters(), request.learners());
    Configuration present = core.status().configuration();
    boolean changes =
        core.role() == Role.LEADER
            && !(present.voters().equals(wanted.voters())
                && present.learners().equals(wanted.learners()));
    for (ReplicaId member : present.members()) {
      if (changes && peers.isOfOlderRelease(member)) {
        return new MembersResult.Refused(
            "the node of replica "
                + member
                + " runs a release that cannot change members: upgrade it first");
      }
    }
    MembersAnswer answer = core.changeMembers(request.expectedIndex(), wanted, now);
    if (answer instanceof MembersAnswer.Done done) {
      return new MembersResult.Done(done.index());
    } else if (answer instanceof MembersAnswer.InProgress) {
      return new MembersResult.InProgress();
    } else if (answer instanceof MembersAnswer.Stale stale) {
      return new MembersResult.Stale(stale.index());
    } else if (answer instanceof MembersAnswer.NotCaughtUp lagging) {
      return new MembersResult.NotCaughtUp(lagging.replica(), lagging.bytes());
    } else if (answer instanceof MembersAnswer.Refused refused) {
      return new MembersResult.Refused(refused.reason());
    }
    return new MembersResult.NotLeader(Optional.ofNullable(core.leader()));
  }
}
