package org.raftactors;

import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Asks a leader to change the members of its partition. Repeat it until the answer is {@link
 * MembersResult.Done}: each request takes the next step towards the members that it names, and
 * changes nothing if they are there.
 *
 * <p>To grow, start the new replicas ({@link ReplicaSpec#joining}), ask for them as learners, and
 * then as voters. To shrink, ask for those who are to stay; then stop the others, and end them
 * ({@link RaftPartition#end}).
 *
 * <p>A replica that stays a learner is a read-only replica, which takes expensive {@link Read}s off
 * the voters. It has the whole state, never votes or leads, and no write waits for it. It rejects a
 * linearizable read if it reaches no leader with a majority.
 *
 * <p>Not for the partitions of a {@code RaftNode}, which goes by the map of its cluster.
 *
 * <p>Give a new replica an id that is higher than every id that the partition has had. The request
 * to make it a voter is answered with {@link MembersResult.NotCaughtUp} while it still lacks much
 * of the log, or while too few voters answer. Never send this message to a {@code RaftGroup}, whose
 * members are fixed.
 *
 * @param expectedIndex the present members that the request is based on: {@link
 *     PartitionStatus#membersIndex()} of the leader
 * @param voters replicas that count in quorums, at least one
 * @param learners replicas that only receive; none of them a voter
 * @param replyTo gets the answer
 */
public record ChangeMembers(
    long expectedIndex,
    List<ReplicaId> voters,
    List<ReplicaId> learners,
    ActorRef<MembersResult> replyTo)
    implements RaftPartition.Command {

  /**
   * Sorts the replicas.
   *
   * @param expectedIndex the present members that the request is based on
   * @param voters in any order
   * @param learners in any order
   * @param replyTo gets the answer
   * @throws IllegalArgumentException if there is no voter, or one of them is a learner
   */
  public ChangeMembers {
    Configuration wanted = new Configuration(voters, learners);
    if (voters.isEmpty()) {
      throw new IllegalArgumentException("voters = []: there must be at least one");
    }
    voters = wanted.voters();
    learners = wanted.learners();
  }
}
