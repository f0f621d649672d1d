package org.raftactors.internal.actor;

import java.util.Optional;
import org.raftactors.ChangeMembers;
import org.raftactors.MembersResult;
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
 */
final class MemberChanges {

  private MemberChanges() {}

  static void change(RaftCore core, ChangeMembers request, long now) {
    request.replyTo().tell(result(core, request, now));
  }

  static void reshape(RaftCore core, Reshape request, long now) {
    request.replyTo().tell(reshaped(core, request.change(), now));
  }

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

  private static MembersResult result(RaftCore core, ChangeMembers request, long now) {
    Configuration wanted = new Configuration(request.voters(), request.learners());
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
