package org.raftactors.internal.core;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Configurations;
import org.raftactors.internal.core.membership.Quorum;
import org.raftactors.internal.core.replication.Progress;

/**
 * Changes of members at a leader (Raft 6). Voters change through a joint configuration, which every
 * leader ends by itself once it is committed; learners change at once. All that a change needs to
 * go on is in the log: a crash leaves the old members, the new ones, or a joint configuration that
 * the next leader ends.
 */
final class Reconfiguration {

  private final ReplicaState state;
  private final Proposals proposals;
  private final ApplyPipeline applying;

  /** Index of the last configuration after which nothing is left to do. */
  private long settledIndex = -1;

  Reconfiguration(ReplicaState state, Proposals proposals, ApplyPipeline applying) {
    this.state = state;
    this.proposals = proposals;
    this.applying = applying;
  }

  /**
   * Brings the members closer to the wanted ones, by one entry at most.
   *
   * @param expectedIndex the latest configuration that the request knows of
   * @param wanted voters and learners
   * @param leading the leadership
   * @param mayAppend true if an entry of this term is committed, and leadership is not handed over
   */
  MembersAnswer change(
      long expectedIndex, Configuration wanted, Replication leading, boolean mayAppend) {
    Configurations configurations = state.log.configurations();
    Configuration latest = configurations.latest();
    boolean committed = configurations.latestIndex() <= state.commitIndex();
    boolean same =
        latest.voters().equals(wanted.voters()) && latest.learners().equals(wanted.learners());
    if (!committed || latest.isJoint()) {
      return new MembersAnswer.InProgress();
    } else if (same) {
      // A leader that has slept may have been replaced, and the members since then.
      boolean leads = state.now() - leading.ledAt() < state.settings.electionTimeoutMin();
      return leads
          ? new MembersAnswer.Done(configurations.latestIndex())
          : new MembersAnswer.InProgress();
    } else if (expectedIndex != configurations.latestIndex()) {
      return new MembersAnswer.Stale(configurations.latestIndex());
    } else if (!mayAppend) {
      return new MembersAnswer.InProgress();
    }
    MembersAnswer objection = objection(latest, wanted, leading);
    if (objection != null) {
      return objection;
    }
    boolean votersChange = !latest.voters().equals(wanted.voters());
    append(
        new Configuration(
            wanted.voters(),
            wanted.learners(),
            votersChange ? latest.voters() : List.of(),
            Math.max(latest.lastReplica(), wanted.lastReplica()),
            latest.fence()),
        leading);
    return new MembersAnswer.InProgress();
  }

  private @Nullable MembersAnswer objection(
      Configuration latest, Configuration wanted, Replication leading) {
    if (wanted.voters().isEmpty()) {
      return new MembersAnswer.Refused("there must be a voter");
    }
    List<ReplicaId> members = latest.members();
    for (ReplicaId member : wanted.members()) {
      if (!members.contains(member) && member.value() <= latest.lastReplica()) {
        return new MembersAnswer.Refused(
            "replica id "
                + member
                + " was given before: give new replicas ids above r"
                + latest.lastReplica());
      }
    }
    for (ReplicaId voter : wanted.voters()) {
      long missing = latest.isVoter(voter) ? 0 : leading.missingBytes(voter);
      if (missing >= state.settings.maxAppendBytes()) {
        return new MembersAnswer.NotCaughtUp(voter, missing);
      }
    }
    return canGoOn(wanted.voters(), leading) ? null : notThere(wanted.voters(), leading);
  }

  /**
   * Returns whether the partition works after the change: enough of the voters are there to end it,
   * and one of them could bring the state to others.
   */
  private boolean canGoOn(List<ReplicaId> voters, Replication leading) {
    return Quorum.reached(Configuration.ofVoters(voters), voter -> answers(voter, leading))
        && voters.stream().anyMatch(voter -> showsState(voter, leading));
  }

  /** A new leader takes all followers for present at first, so only an acknowledgement counts. */
  private static boolean answers(ReplicaId member, Replication leading) {
    Progress progress = leading.follower(member);
    return leading.isThere(member) && (progress == null || progress.matchIndex() > 0);
  }

  private boolean showsState(ReplicaId member, Replication leading) {
    Progress progress = leading.follower(member);
    long generation = state.configuration().fence().generation();
    return leading.hasState(member)
        && (progress == null ? applying.hasState() : progress.reportsState(generation));
  }

  /** Notes the generation in the log of a follower that has answered a heartbeat. */
  void heard(ReplicaId follower, Replication leading) {
    Progress progress = leading.follower(follower);
    if (progress != null) {
      progress.logReached(state.generationAt(progress.matchIndex()), leading.round());
    }
  }

  private MembersAnswer notThere(List<ReplicaId> voters, Replication leading) {
    ReplicaId first =
        voters.stream()
            .filter(voter -> !answers(voter, leading) || !showsState(voter, leading))
            .findFirst()
            .orElseThrow();
    return new MembersAnswer.NotCaughtUp(first, leading.missingBytes(first));
  }

  /** Something was committed, perhaps a configuration: a joint one ends, and who left is told. */
  void committed(Replication leading, boolean ownTermCommitted) {
    Configurations configurations = state.log.configurations();
    Configuration latest = configurations.latest();
    long index = configurations.latestIndex();
    if (index == settledIndex || !ownTermCommitted || index > state.commitIndex()) {
      return;
    }
    if (latest.isJoint()) {
      append(
          new Configuration(
              latest.voters(), latest.learners(), List.of(), latest.lastReplica(), latest.fence()),
          leading);
    } else {
      settledIndex = index;
      leading.releaseThoseWhoLeft();
    }
  }

  private void append(Configuration configuration, Replication leading) {
    proposals.appendConfiguration(configuration);
    leading.membersChanged();
    leading.sendAppends();
  }

  /** True if this leader is no voter any more, for good: it hands over and then steps down. */
  boolean isLeaving(boolean ownTermCommitted) {
    return ownTermCommitted
        && !state.isVoter()
        && state.log.configurations().latestIndex() <= state.commitIndex();
  }
}
