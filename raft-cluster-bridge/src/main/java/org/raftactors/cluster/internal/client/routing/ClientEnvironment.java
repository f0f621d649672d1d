package org.raftactors.cluster.internal.client.routing;

import java.time.Duration;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Scheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.network.clientlink.ClientLink;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.network.clientlink.LeaderNews;
import org.raftactors.internal.network.remoting.LargeMessages;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.TestClock;
import scala.concurrent.ExecutionContextExecutor;

/**
 * Environment that all parts of a client share.
 *
 * @param settings settings of the client
 * @param routes references to the replicas
 * @param standIns chooses the replica that is asked first
 * @param leaders the leaders that writes have found
 * @param maxRequestBytes the largest command or query that a partition accepts
 * @param replies receiver of the answers to batches
 * @param large sends requests that exceed a frame of remoting
 * @param links bounds the commands on the way to each node
 * @param clientLinks carry light traffic to other nodes instead of remoting
 * @param leaderNews tells waiting requests of new leaders
 * @param inbox queue of the answers to be handled
 * @param scheduler for timers
 * @param executor for what timers do
 * @param process supplies the clock, precise timers and randomness
 * @param epoch the monotonic clock's reading when the client was made
 * @param testClock its time counts in addition to real time, in which retries have to go on
 */
public record ClientEnvironment(
    ClientSettings settings,
    Routes routes,
    StandIns standIns,
    KnownLeaders leaders,
    int maxRequestBytes,
    BatchReplies replies,
    LargeMessages large,
    WriteLinks links,
    ClientLinks clientLinks,
    LeaderNews leaderNews,
    Inbox inbox,
    Scheduler scheduler,
    ExecutionContextExecutor executor,
    ProcessEnvironment process,
    long epoch,
    @Nullable TestClock testClock) {

  /** Monotonic nanoseconds, from 0. */
  public long now() {
    return process.nanoTime() - epoch + (testClock == null ? 0 : testClock.nanos());
  }

  /** The most that a message with several commands carries. */
  public int maxBatchBytes() {
    return WriteWay.maxBatchBytes(maxRequestBytes);
  }

  /** Tells whether the map has an open split, merge or removal of a partition. */
  public boolean isReshaping(PartitionId id) {
    MappedPartition partition = routes.map().partition(id);
    return partition != null && partition.plan().isPresent();
  }

  /**
   * Returns the link for new requests to a replica, or null. A relay is reached only by remoting.
   */
  public ClientLink.@Nullable Way linkTo(
      PartitionId partition, ReplicaId id, ActorRef<RaftPartition.Command> replica) {
    ClientLink.Way way = clientLinks.wayTo(replica);
    return way != null && routes.replica(partition, id).filter(replica::equals).isPresent()
        ? way
        : null;
  }

  /** For back-off. Used by many threads. */
  public RandomGenerator random() {
    return process.random();
  }

  /** Runs something in the inbox, later. */
  public Cancellable schedule(long nanos, Inbox.Task task) {
    Duration delay = Duration.ofNanos(nanos);
    Runnable put = () -> inbox.put(task);
    return testClock == null
        ? scheduler.scheduleOnce(delay, put, executor)
        : testClock.atLatest(delay, put, executor);
  }
}
