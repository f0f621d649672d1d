package org.raftactors;

import java.time.Duration;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.raftactors.internal.actor.LeaderWorkers;

/**
 * Work that runs where a partition is led: an actor that is started once the leader has applied
 * everything of earlier terms, and stopped when it steps down, crashes or is removed.
 *
 * <p>In one actor system, the next actor of a partition starts only after the last has terminated.
 * Across nodes two may overlap, since a leader can be deposed without knowing it: pass {@link
 * Leadership#fencingToken()} with every effect. A leader that is cut off steps down only after an
 * election timeout, and a paused process only when it runs again. Requests from a stopped actor may
 * also still be on their way. A sleeping leader has to wake up before it steps down, which prolongs
 * the overlap by several seconds. After a pause of the process, allow one more second for every 100
 * sleeping partitions.
 *
 * <p>An actor that fails is stopped and made anew, with the same fencing token and with the
 * back-off of a crashed replica, which grows from 200 ms to 10 s by default. Its failures never
 * affect the replica. One that stops by itself is done for its term. On a node, each split or merge
 * of its partition makes it anew.
 *
 * <p>A merged or removed partition's actor keeps running while a stream of that partition runs on
 * its node, and for three more seconds, so keep the stream's buffers small. Without such a stream,
 * the actor is stopped at once. If the stream has not ended within {@code
 * raft-actors.reshaping.wait-for-readers}, the node stops the actor anyway and logs a warning. Once
 * the partition is gone, its actor is never created again, even after a failure.
 *
 * <p>The actors run on the default dispatcher, and must not block. To fence a database, store the
 * highest token of each partition, and refuse a lower token in the transaction of the change. To
 * fence the partition's own state machine, put the token into the command, and ignore the command
 * unless it equals {@code ApplyContext.term()}.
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
