package org.raftactors.internal.core.membership;

import java.util.List;
import java.util.TreeSet;
import org.raftactors.core.membership.ReplicaId;

/**
 * The members of a partition: voters count for elections, commits and read confirmations; learners
 * only receive. While voters change, the configuration is joint: a quorum needs a majority of the
 * new voters and one of the outgoing (Raft 6).
 *
 * @param voters in ascending order, none of them a learner; the new ones while joint
 * @param learners in ascending order; an outgoing voter may be among them
 * @param outgoing the voters before the change in ascending order, empty unless joint
 * @param lastReplica the highest replica id ever given in this partition, 0 if none was
 * @param fence admission of requests
 */
public record Configuration(
    List<ReplicaId> voters,
    List<ReplicaId> learners,
    List<ReplicaId> outgoing,
    long lastReplica,
    Fence fence) {

  /**
   * Sorts the members, and refuses a voter that is a learner and ids that were never given.
   *
   * @param voters in any order
   * @param learners in any order
   * @param outgoing in any order
   * @param lastReplica at least the highest id among the members
   * @param fence admission of requests
   */
  public Configuration {
    voters = sorted(voters);
    learners = sorted(learners);
    outgoing = sorted(outgoing);
    for (ReplicaId learner : learners) {
      if (voters.contains(learner)) {
        throw new IllegalArgumentException("replica " + learner + " is voter and learner");
      }
    }
    long highest = Math.max(highest(voters, learners), highest(outgoing, List.of()));
    if (lastReplica < highest) {
      throw new IllegalArgumentException(
          "replica r" + highest + " is above r" + lastReplica + ", the last one that was given");
    }
  }

  /**
   * A configuration that is not joint, of a partition that has given no other replica ids, and
   * whose key range has never changed.
   *
   * @param voters in any order
   * @param learners in any order
   */
  public Configuration(List<ReplicaId> voters, List<ReplicaId> learners) {
    this(voters, learners, List.of(), highest(sorted(voters), sorted(learners)), Fence.INITIAL);
  }

  /**
   * A configuration without learners.
   *
   * @param voters the voters
   * @return the configuration
   */
  public static Configuration ofVoters(List<ReplicaId> voters) {
    return new Configuration(voters, List.of());
  }

  private static List<ReplicaId> sorted(List<ReplicaId> replicas) {
    return List.copyOf(new TreeSet<>(replicas));
  }

  private static long highest(List<ReplicaId> some, List<ReplicaId> others) {
    long highest = some.isEmpty() ? 0 : some.get(some.size() - 1).value();
    return others.isEmpty() ? highest : Math.max(highest, others.get(others.size() - 1).value());
  }

  /** {@return true while voters are being replaced} */
  public boolean isJoint() {
    return !outgoing.isEmpty();
  }

  /**
   * Returns whether voters and learners say everything. Formats of the first release hold no more.
   *
   * @return false if joint or fenced, or if the highest replica id was removed
   */
  public boolean isPlain() {
    return !isJoint() && lastReplica == highest(voters, learners) && fence.equals(Fence.INITIAL);
  }

  /**
   * Returns whether the replica counts in a quorum.
   *
   * @param replica any replica
   * @return true for a voter, old or new
   */
  public boolean isVoter(ReplicaId replica) {
    return voters.contains(replica) || outgoing.contains(replica);
  }

  /** {@return true if a single replica is a quorum, and no other one can be} */
  public boolean hasOneVoter() {
    return voters.size() == 1 && !isJoint();
  }

  /** {@return everybody who counts in a quorum, old and new, in ascending order} */
  public List<ReplicaId> allVoters() {
    return isJoint() ? union(voters, outgoing) : voters;
  }

  /**
   * All voters, old and new, and learners.
   *
   * @return the members in ascending order
   */
  public List<ReplicaId> members() {
    return learners.isEmpty() ? allVoters() : union(allVoters(), learners);
  }

  private static List<ReplicaId> union(List<ReplicaId> some, List<ReplicaId> others) {
    TreeSet<ReplicaId> all = new TreeSet<>(some);
    all.addAll(others);
    return List.copyOf(all);
  }

  /**
   * Returns whether this may follow another configuration in a log. Voters change through a joint
   * configuration only: so any quorum of the one shares a voter with any quorum of the other.
   *
   * @param previous the configuration before it
   * @return false if there could be two majorities, or two fences of one generation
   */
  public boolean mayFollow(Configuration previous) {
    if (!fence.equals(previous.fence) && fence.generation() <= previous.fence.generation()) {
      return false;
    }
    return isJoint()
        ? !previous.isJoint() && outgoing.equals(previous.voters)
        : voters.equals(previous.voters);
  }

  /**
   * Replaces the fence.
   *
   * @param other the new fence
   * @return the same members with it
   */
  public Configuration withFence(Fence other) {
    return new Configuration(voters, learners, outgoing, lastReplica, other);
  }
}
