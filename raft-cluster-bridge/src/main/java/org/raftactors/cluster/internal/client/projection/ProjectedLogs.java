package org.raftactors.cluster.internal.client.projection;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.Token;

/** What a runner needs from the client that it runs on. Thread-safe, and no method blocks. */
public interface ProjectedLogs {

  /**
   * Returns the present map, or nothing while the client does not know its cluster, or that is
   * held.
   */
  Optional<Lineage> lineage();

  /** Identifies the cluster, once {@link #lineage} is known. */
  ClusterMarks marks();

  /** Returns 0 for a cluster. For a group, it rises whenever the data may have been replaced. */
  long groupEpoch();

  /** Asks a group for the marks that include its id, since {@link #marks} has only its name. */
  CompletionStage<ClusterMarks> groupMarks();

  /**
   * Returns the replicas that serve streams of a partition.
   *
   * @throws IllegalStateException if the client has stopped
   */
  List<ActorRef<RaftPartition.Command>> replicas(PartitionId partition);

  /** Calls a listener after each change of the map, until the returned task is run. */
  Runnable watch(Runnable listener);

  /** Asks the system partition whether a map is the newest. Fails if it does not answer. */
  CompletionStage<Boolean> isNewest(Lineage lineage);

  /** Runs some work, and reports the tokens of its thread's writes to the cluster of these logs. */
  <T> T watchingWrites(Consumer<Token> watcher, Callable<T> work) throws Exception;
}
