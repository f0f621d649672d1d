package org.raftactors.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.InternalActorRef;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorRefResolver;
import org.apache.pekko.actor.typed.ActorSystem;
import org.awaitility.core.ConditionFactory;
import org.raftactors.ChangeMembers;
import org.raftactors.MembersResult;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.Reshape;
import org.raftactors.ReshapeResult;
import org.raftactors.cluster.internal.map.placement.MoveStep;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.PlanStep;
import org.raftactors.cluster.internal.map.system.Sights;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.operations.reshape.PlanSteps;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.core.Role;
import org.raftactors.fixtures.Retry;

/** Takes the place of a cluster's controllers, so that a test can stop a plan before any step. */
final class ManualControl {

  private final RealCluster cluster;
  private List<InternalActorRef> suspended = List.of();

  ManualControl(RealCluster cluster) {
    this.cluster = cluster;
  }

  static ConditionFactory soon(String what) {
    return await(what).atMost(LONG).pollDelay(Duration.ZERO).pollInterval(Duration.ofMillis(20));
  }

  /** Asks until the cluster accepts a change: an answer may be late, or a node seem silent. */
  static void accepted(Supplier<CompletionStage<ClusterChange>> request) {
    assertThat(Retry.repeat(request, change -> !(change instanceof ClusterChange.Accepted)))
        .isInstanceOf(ClusterChange.Accepted.class);
  }

  /** Returns the first answer other than the refusals that a pause of a node can cause. */
  static PartitionChange answered(Supplier<CompletionStage<PartitionChange>> request) {
    return Retry.repeat(
        request,
        change ->
            change instanceof PartitionChange.Refused refused
                && (refused.reason() == PartitionChange.Reason.UNREACHABLE
                    || refused.reason() == PartitionChange.Reason.UNAVAILABLE));
  }

  /** Asks until a plan begins: a partition may be busy, or a node seem silent. */
  static PartitionChange.Begun granted(Supplier<CompletionStage<PartitionChange>> request) {
    return (PartitionChange.Begun)
        soon("a plan").until(() -> done(request.get()), PartitionChange.Begun.class::isInstance);
  }

  void suspendControllers() {
    suspended = controllers().toList();
    suspended.forEach(InternalActorRef::suspend);
  }

  void resumeControllers() {
    suspended.forEach(controller -> controller.resume(null));
  }

  private Stream<InternalActorRef> controllers() {
    return cluster.all().stream()
        .flatMap(node -> Stream.of("raft-reshapes", "raft-moves").map(name -> find(node, name)));
  }

  private static InternalActorRef find(RealCluster.Running node, String name) {
    return (InternalActorRef)
        done(node.system().classicSystem().actorSelection("/system/" + name).resolveOne(LONG));
  }

  /** The newest map of any node. */
  ClusterMap map() {
    return cluster.all().stream()
        .map(each -> each.node().map())
        .max(Comparator.comparingLong(ClusterMap::version))
        .orElseThrow();
  }

  MappedPartition partition(PartitionId id) {
    return Objects.requireNonNull(map().partition(id));
  }

  /**
   * Leads a plan on until its next step is such a one, which is not taken, or until it is closed.
   */
  void advancePlan(long id, Predicate<PlanStep> stop) {
    Map<NodeId, ActorSystem<?>> nodes = new HashMap<>();
    cluster.all().forEach(each -> nodes.put(done(each.started()).node(), each.system()));
    String clusterId = done(cluster.all().get(0).started()).clusterId();
    soon("plan " + id)
        .until(
            () -> {
              ClusterMap map = map();
              Optional<PlanStep> step =
                  map.plan(id)
                      .map(plan -> PlanSteps.next(nodes, clusterId, map, plan))
                      .filter(stop.negate());
              step.ifPresent(this::take);
              return step;
            },
            Optional::isEmpty);
  }

  void take(PlanStep step) {
    if (step instanceof PlanStep.Append append) {
      this.<ReshapeResult>tell(
          append.partition(), replyTo -> new Reshape(append.change(), replyTo));
    } else if (step instanceof PlanStep.Tell tell) {
      propose(tell.command(map().version()));
    }
  }

  /** The same for the move of a partition. */
  void advanceMove(PartitionId id, Predicate<MoveStep> stop) {
    soon("move of " + id)
        .until(
            () -> {
              MappedPartition partition = partition(id);
              if (partition.move().isEmpty()) {
                return true;
              }
              Optional<MoveStep> step =
                  leader(id)
                      .map(status -> MoveStep.next(map(), partition, status, Sights.ALL_WELL));
              step.filter(stop.negate()).ifPresent(next -> take(id, next));
              return step.filter(stop).isPresent();
            });
  }

  private void take(PartitionId id, MoveStep step) {
    if (step instanceof MoveStep.Change change) {
      this.<MembersResult>tell(
          id,
          replyTo ->
              new ChangeMembers(
                  change.expectedIndex(), change.voters(), change.learners(), replyTo));
    } else if (step instanceof MoveStep.Settle settle) {
      propose(settle.command(map().version(), id));
    }
  }

  private Optional<PartitionStatus> leader(PartitionId id) {
    return cluster.all().stream()
        .flatMap(each -> done(each.node().partitions()).stream())
        .filter(status -> status.partition().equals(id) && status.role() == Role.LEADER)
        .max(Comparator.comparingLong(PartitionStatus::term));
  }

  void propose(SystemCommand command) {
    this.<ProposalResult<SystemAnswer>>tell(
        ClusterMap.SYSTEM, replyTo -> Propose.of(SystemMachine.CODECS.command(), command, replyTo));
  }

  /** Tells all replicas, of which only the leader acts. */
  private <T> void tell(PartitionId id, Function<ActorRef<T>, RaftPartition.Command> message) {
    for (RealCluster.Running each : cluster.all()) {
      MappedReplica replica = partition(id).replicaOn(done(each.started()).node());
      if (replica != null) {
        String name =
            "p-"
                + id.value()
                + (partition(id).genesis().isFounder(replica.id()) ? "" : "-" + replica.id());
        ActorRefResolver.get(each.system())
            .resolveActorRef(each.system().address() + "/system/" + Addresses.NODE + "/" + name)
            .tell(message.apply(each.system().ignoreRef()));
      }
    }
  }
}
