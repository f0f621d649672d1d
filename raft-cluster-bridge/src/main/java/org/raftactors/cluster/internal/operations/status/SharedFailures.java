package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;

/**
 * Keeps a partition that its state machines have crippled from making its nodes unready, which
 * would take all other partitions out of service. A replica that is stuck beside a serving majority
 * still makes its node unready, so that a bad deployment ends at its first node.
 */
public record SharedFailures(ActorSystem<?> system, NodeState state, Addresses addresses) {
  private static final Duration PATIENCE = Duration.ofSeconds(1);
  private static final int BATCH = 128;

  /**
   * Leaves out such replicas. It asks other nodes only until a replica is found that counts.
   *
   * @param alsoLeaderless whether to leave out every replica whose partition has no leader, too
   */
  public CompletionStage<List<PartitionStatus>> without(
      List<PartitionStatus> own, boolean alsoLeaderless) {
    Predicate<PartitionStatus> lacksLeader =
        each ->
            alsoLeaderless
                && each.leader().isEmpty()
                && each.state() != PartitionStatus.State.RESTORING;
    List<PartitionStatus> batch =
        own.stream().filter(lacksLeader.or(this::maySuffer)).limit(BATCH).toList();
    return MajoritySurvey.all(batch.stream().map(each -> isShared(each, lacksLeader.test(each))))
        .thenCompose(
            shared -> {
              List<PartitionStatus> rest = new ArrayList<>(own);
              IntStream.range(0, batch.size())
                  .filter(shared::get)
                  .mapToObj(batch::get)
                  .forEach(rest::remove);
              return own.size() - rest.size() == BATCH
                  ? without(rest, alsoLeaderless)
                  : CompletableFuture.completedStage(rest);
            });
  }

  private boolean maySuffer(PartitionStatus own) {
    FailureCode failure = Monitor.get(system).failureCode(own);
    return failure.isOfTheApplication()
        ? !failure.isOfTheSetup()
        : own.detail().isEmpty() && own.leader().isEmpty();
  }

  private CompletionStage<Boolean> isShared(PartitionStatus own, boolean lacksLeader) {
    MappedPartition partition = state.map().partitions().get(own.partition());
    return partition == null
        ? CompletableFuture.completedStage(false)
        : new MajoritySurvey(system, state, addresses, Set.of())
            .glance(partition, PATIENCE)
            .thenApplyAsync(
                seen ->
                    (maySuffer(own) && seen.isCrippled(this::isDown))
                        || (lacksLeader && seen.isLeaderless(state.presence()::isPresent)),
                OwnActors.executor(system));
  }

  /** A node that has just been deployed may not have heard all running nodes yet. */
  private boolean isDown(NodeId node) {
    return state.levels().wasHeard(node) && !state.presence().isPresent(node);
  }
}
