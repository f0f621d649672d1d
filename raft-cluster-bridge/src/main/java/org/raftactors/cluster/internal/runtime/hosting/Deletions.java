package org.raftactors.cluster.internal.runtime.hosting;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LastingProblems.Problem;
import org.raftactors.internal.support.util.BackOff;

/**
 * Deletes the data of replicas that have left this node, one at a time, beside all other work. One
 * that cannot be deleted is tried again, less and less often, and holds up no other. Nothing of it
 * is durable: after a crash, each deletion that {@link ReplicaEnding} has not completed is retried.
 */
final class Deletions {

  /** Most intervals between two attempts. */
  private static final long LONGEST_PAUSE = 1_000;

  /** A replica that could not be deleted, and the interval in which it is tried again. */
  private record Failure(String reason, BackOff backOff, long next) {}

  private final ActorContext<NodeCommand> context;
  private final NodeId self;
  private final ReplicaEnding ending;
  private final NavigableSet<StoredReplica> stored;
  private @Nullable StoredReplica running;

  private final Map<StoredReplica, Failure> failures = new HashMap<>();

  private CompletableFuture<List<StoredReplica>> unwritten = new CompletableFuture<>();

  /** Number of intervals so far. */
  private long now;

  Deletions(
      ActorContext<NodeCommand> context,
      NodeId self,
      ReplicaEnding ending,
      NavigableSet<StoredReplica> stored) {
    this.stored = stored;
    this.context = context;
    this.self = self;
    this.ending = ending;
  }

  /**
   * Looks for replicas that an earlier process started, and that never wrote a journal. The map
   * that named such a replica may be gone, and its snapshot and its storage would then stay.
   */
  void lookForUnwritten(String cluster, Set<StoredReplica> journals) {
    unwritten =
        ending
            .traces(cluster)
            .<List<StoredReplica>>thenApply(
                all ->
                    all.stream()
                        .filter(each -> !ending.endedEarlier(each.persistenceId()))
                        .map(each -> StoredReplica.of(each.partition(), each.self()))
                        .filter(each -> !journals.contains(each))
                        .collect(Collectors.toCollection(ArrayList::new)))
            .toCompletableFuture();
  }

  /** Returns each such replica once, when it has left and the node does not know it otherwise. */
  List<StoredReplica> unwrittenThatHaveLeft(ClusterMap map) {
    if (!unwritten.isDone() || unwritten.isCompletedExceptionally()) {
      return List.of();
    }
    List<StoredReplica> open = unwritten.join();
    open.removeIf(stored::contains);
    List<StoredReplica> left =
        open.stream().filter(each -> HostingRules.hasLeft(map, each)).toList();
    open.removeAll(left);
    return left;
  }

  /** An interval is over. */
  void tick() {
    now++;
  }

  /**
   * Deletes one replica, unless another one is being deleted.
   *
   * @param left replicas that have left, and do not run
   */
  void next(NodeRecord cluster, ClusterMap map, Stream<StoredReplica> left) {
    if (running == null) {
      left.filter(this::isDue).findFirst().ifPresent(replica -> delete(cluster, map, replica));
    }
  }

  private boolean isDue(StoredReplica replica) {
    Failure last = failures.get(replica);
    return last == null || last.next() <= now;
  }

  private void delete(NodeRecord cluster, ClusterMap map, StoredReplica replica) {
    running = replica;
    PartitionId partition = new PartitionId(replica.partition());
    MappedPartition known = map.partition(partition);
    ReplicaId id = new ReplicaId(replica.replica());
    ReplicaSpec spec =
        known == null
            ? new ReplicaSpec(cluster.clusterId(), partition, id, List.of(id))
            : known.spec(cluster.clusterId(), id, LogPosition.ZERO);
    context.pipeToSelf(
        ending.end(spec, HostingRules.isLastHere(map, replica, stored)),
        (done, failure) -> new NodeCommand.ReplicaEnded(replica, failure));
  }

  /** A deletion has ended. Returns whether the data is gone. */
  boolean ended(NodeCommand.ReplicaEnded ended) {
    running = null;
    StoredReplica replica = ended.replica();
    if (ended.failure() == null) {
      failures.remove(replica);
      LastingProblems.get(context.getSystem()).end(replica);
      context
          .getLog()
          .info(
              "replica r{} of p{} has left node {}", replica.replica(), replica.partition(), self);
      return true;
    }
    String reason = String.valueOf(ended.failure());
    String data = "the data of its former replica of p" + replica.partition();
    LastingProblems.get(context.getSystem())
        .show(replica, Problem.ofCleanup(data, ended.failure(), "by itself"));
    Failure last = failures.get(replica);
    BackOff backOff = last == null ? BackOff.of(1, LONGEST_PAUSE) : last.backOff().doubled();
    failures.put(replica, new Failure(reason, backOff, now + backOff.pause()));
    if (last == null || !last.reason().equals(reason)) {
      context
          .getLog()
          .warn(
              "the data of replica r{} of p{}, which has left node {}, could not be deleted, and is"
                  + " tried again later: {}",
              replica.replica(),
              replica.partition(),
              self,
              reason);
    }
    return false;
  }
}
