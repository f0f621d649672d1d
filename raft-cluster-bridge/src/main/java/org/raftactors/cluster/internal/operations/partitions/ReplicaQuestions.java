package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.ChangeMembers;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.NodeRoutes;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.StartReplica;

/** Asks replicas on any node for their status, and leaders for other members. Keeps nothing. */
public record ReplicaQuestions(ActorSystem<?> system, NodeRoutes routes) {

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  /** The answers that come in time. A replica that starts when it is needed is told to start. */
  CompletionStage<List<PartitionStatus>> ask(List<MappedPartition> partitions) {
    List<CompletableFuture<Optional<PartitionStatus>>> asked = new ArrayList<>();
    partitions.forEach(
        each ->
            each.replicas()
                .forEach(replica -> asked.add(ask(each.id(), replica.id()).toCompletableFuture())));
    return CompletableFuture.allOf(asked.toArray(CompletableFuture[]::new))
        .thenApply(all -> asked.stream().flatMap(each -> each.join().stream()).toList());
  }

  /** Asks a leader for other members. Its next status tells the outcome. */
  void change(PartitionStatus leader, MoveStep.Change change) {
    routes
        .replica(leader.partition(), leader.replica())
        .ifPresent(
            replica ->
                replica.tell(
                    new ChangeMembers(
                        change.expectedIndex(),
                        change.voters(),
                        change.learners(),
                        system.ignoreRef())));
  }

  CompletionStage<Optional<PartitionStatus>> ask(PartitionId partition, ReplicaId id) {
    ActorRef<RaftPartition.Command> replica = routes.replica(partition, id).orElse(null);
    if (replica == null) {
      return CompletableFuture.completedStage(Optional.empty());
    }
    return StatusQuestion.tryAsk(replica, PATIENCE, system)
        .thenApplyAsync(
            status -> {
              if (status.filter(PartitionStatus::deferred).isPresent()) {
                replica.tell(StartReplica.now());
              }
              return status;
            },
            ProcessEnvironment.of(system).executor());
  }
}
