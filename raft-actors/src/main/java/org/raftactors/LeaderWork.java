package org.raftactors;

import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.raftactors.actor.LeaderWorkers;

/**
 * Work that runs where a partition is led: an actor that is started once the leader has applied
 * everything of earlier terms, and stopped when it steps down, crashes or is removed.
 *
 * <p>In one actor system, the next actor of a partition starts only after the last has terminated.
 * Across nodes two may overlap, since a leader can be deposed without knowing it: pass {@link
 * Leadership#fencingToken()} with every effect.
 *
 * <p>An actor that fails is stopped and made anew, with the back-off of a crashed replica. One that
 * stops by itself is done for its term. On a node, each split or merge of its partition makes it
 * anew. The actor of a partition that is merged away is kept until the streams of that partition
 * have ended, for {@code raft-actors.reshaping.wait-for-readers} at most.
 */
@FunctionalInterface
public interface LeaderWork {

  /**
   * Makes the behavior, within its new actor.
   *
   * @param leadership the partition and the fencing token
   * @return a behavior that releases its resources at {@code PostStop}
   */
  Behavior<?> create(Leadership leadership);

  /**
   * The parent of such work, for replicas that run as plain actors. A node provides its own.
   *
   * @param settings give the back-off after a failure
   * @param replicas selects among the replicas of the actor system, present and future
   * @param work makes the actors
   * @return a behavior to spawn; stopping it stops the work
   */
  static Behavior<Void> supervisor(
      PartitionSettings settings,
      BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas,
      LeaderWork work) {
    return LeaderWorkers.create(settings, replicas, LeaderWorkers.Draining.NEVER, work);
  }

  /**
   * The same parent, for partitions whose ranges change.
   *
   * @param settings give the back-off after a failure
   * @param replicas selects among the replicas of the actor system, present and future
   * @param work makes the actors
   * @return a behavior that makes the actor of each partition anew whose id it is told, also one
   *     that is done
   */
  static Behavior<PartitionId> renewingSupervisor(
      PartitionSettings settings,
      BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas,
      LeaderWork work) {
    return LeaderWorkers.create(settings, replicas, LeaderWorkers.Draining.NEVER, work);
  }

  /**
   * The same parent, for partitions that can be merged away or removed. The actor of such a
   * partition is kept while the actor system runs a stream of that partition.
   *
   * @param settings give the back-off after a failure
   * @param replicas selects among the replicas of the actor system, present and future
   * @param isGone true of a partition that was merged away or removed
   * @param longest bound on the time for which the actor of such a partition is kept
   * @param work makes the actors
   * @return a behavior that makes the actor of each partition anew whose id it is told
   */
  static Behavior<PartitionId> drainingSupervisor(
      PartitionSettings settings,
      BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas,
      Predicate<PartitionId> isGone,
      Duration longest,
      LeaderWork work) {
    return LeaderWorkers.create(
        settings, replicas, new LeaderWorkers.Draining(isGone, longest), work);
  }
}
