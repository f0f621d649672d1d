package org.raftactors.cluster.internal.operations.status;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.Arrivals;
import org.raftactors.cluster.internal.runtime.state.NodeRefusal;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.storage.MissedEnd;
import org.raftactors.internal.actor.machine.StartProgress;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.StateStoreSample;
import org.raftactors.persistence.rocksdb.RocksDbStore;

/** Tells whether a replica keeps its node from being ready, and why. */
public final class Health {

  private Health() {}

  /**
   * Lists what keeps the node from being ready; first, how far it is, while it starts.
   *
   * @param snapshotDirectory directory of the replicas' snapshots
   * @param expected reasons that concern replicas which do not run yet
   * @param store of the node
   */
  public static List<String> problems(
      List<PartitionStatus> replicas,
      StartProgress starts,
      String snapshotDirectory,
      List<String> expected,
      @Nullable RocksDbStore store) {
    List<String> problems = new ArrayList<>(expected);
    if (store != null) { // a replica that sleeps does not notice
      store
          .whyUnavailable()
          .ifPresent(why -> problems.add("the node cannot use its store: " + why.getMessage()));
    }
    for (PartitionStatus each : replicas) {
      missingState(each, snapshotDirectory).or(() -> problem(each)).ifPresent(problems::add);
    }
    if (replicas.stream().anyMatch(each -> each.partition().equals(ClusterMap.SYSTEM))) {
      problems.add("the node has not replayed the cluster's map from p0 since its start");
    }
    if (!problems.isEmpty() && !starts.isOver()) {
      problems.add(0, starts.text());
    }
    if (!problems.isEmpty() && store != null && store.mayLackItsEnd()) {
      problems.add(MissedEnd.text(store));
    }
    return List.copyOf(problems);
  }

  /** Returns the sample of the node's state store, if there is one and it is not healthy. */
  static Optional<StateStoreSample> troubledStateStore(ActorSystem<?> system) {
    return Monitor.get(system)
        .stateStore()
        .filter(sample -> sample.condition() != StateStoreSample.Condition.HEALTHY);
  }

  /** Puts the trouble of the state store before other problems, since it is often their cause. */
  public static List<String> withStateStore(ActorSystem<?> system, List<String> problems) {
    Optional<String> trouble =
        troubledStateStore(system)
            .map(
                sample ->
                    "the node's state store is %s: %s"
                        .formatted(
                            sample.condition().name().toLowerCase(Locale.ROOT), sample.problem()));
    return Stream.concat(trouble.stream(), problems.stream()).toList();
  }

  /** The reason why the replicas have not started; empty if it is just a matter of time. */
  public static String beforeTheStart(ActorSystem<?> system, NodeState state) {
    return state.waitsFor().isEmpty() && !state.started().isDone()
        ? Monitor.get(system)
            .setbacks(ClusterMap.SYSTEM)
            .receiveFailure()
            .map(why -> "it has failed to receive the map of the cluster: " + why)
            .orElse("")
        : state.waitsFor();
  }

  /**
   * Lists what the map and the absence of nodes tell against readiness.
   *
   * @param nextChange gives the change that the planner would make to a map next
   * @param ignoresLeaderless whether to leave out the partitions that lack a majority
   */
  public static List<String> byTheMap(
      NodeState state,
      Function<ClusterMap, Optional<SystemCommand>> nextChange,
      boolean ignoresLeaderless) {
    List<String> problems = new ArrayList<>(expected(state, nextChange));
    if (state.isOutnumbered()) {
      problems.add(
          "the node is in a smaller Pekko cluster than "
              + state.apart()
              + ": check its seed nodes, and restart it");
    }
    problems.addAll(state.arrivals().problems());
    aheadOf(state.map(), state).ifPresent(problems::add);
    withoutMajority(state, ignoresLeaderless).ifPresent(problems::add);
    return problems;
  }

  /** After a start, a partition that came late cannot run before the map has caught up. */
  static Optional<String> aheadOf(ClusterMap map, NodeState state) {
    return Optional.ofNullable(
            state.stored().higher(new StoredReplica(map.lastPartition(), Long.MAX_VALUE)))
        .map(
            replica ->
                "p%d has data here, and waits for a newer map from the system partition"
                    .formatted(replica.partition()));
  }

  /** A replica at rest does not notice that the other voters are gone. */
  private static Optional<String> withoutMajority(NodeState state, boolean ignoresLeaderless) {
    Presence presence = state.presence();
    List<NodeId> absent =
        state.holders().stream().filter(node -> !presence.isPresent(node)).toList();
    if (absent.isEmpty() || ignoresLeaderless) {
      return Optional.empty();
    }
    return state.map().partitions().all().stream()
        .filter(each -> each.move().isEmpty() && each.replicaOn(presence.self()) != null)
        .filter(each -> !each.isRetired() && each.part().isEmpty() && lacksMajority(each, absent))
        .findFirst()
        .map(each -> "%s has no majority: %s cannot be heard".formatted(each.id(), absent));
  }

  /**
   * Tells whether the node may be cut off from a leader. That is so if it hears no majority of the
   * nodes with voters, or misses one that another node hears.
   */
  public static boolean isCutOff(NodeState state) {
    Presence presence = state.presence();
    List<NodeId> holders = state.holders();
    List<String> absent =
        holders.stream().filter(node -> !presence.isPresent(node)).map(NodeId::value).toList();
    return 2 * absent.size() >= holders.size()
        || presence.connections().all().values().stream()
            .flatMap(List::stream)
            .anyMatch(absent::contains);
  }

  private static boolean lacksMajority(MappedPartition partition, List<NodeId> absent) {
    int margin = 0;
    for (MappedReplica replica : partition.replicas()) {
      if (replica.role() == ReplicaRole.VOTER) {
        margin += absent.contains(replica.node()) ? -1 : 1;
      }
    }
    return margin <= 0;
  }

  /** Lists replicas that this node is still to get, as one that has joined does. */
  private static List<String> expected(
      NodeState state, Function<ClusterMap, Optional<SystemCommand>> nextChange) {
    ClusterMap map = state.map();
    NodeId self = state.presence().self();
    MappedNode own = map.node(self);
    if (own == null || map.version() < 1 || own.standing() == NodeStanding.GONE) {
      return List.of();
    } else if (own.standing() == NodeStanding.JOINING) {
      return List.of("the node has joined, and is about to take over replicas");
    }
    Arrivals arrivals = state.arrivals();
    Optional<MappedNode> replaced =
        own.replaces().map(map::node).filter(node -> isOnItsWayOut(map, node));
    if (replaced.isPresent() && !arrivals.hadItsShare()) {
      return List.of(
          "the node takes the place of %s, which still counts in some partitions"
              .formatted(replaced.get().id()));
    }
    List<String> missing =
        arrivals.hadItsShare() || arrivals.isAtRest(map)
            ? List.of()
            : missingShare(map, self, nextChange);
    if (missing.isEmpty()) {
      arrivals.markShareComplete();
    }
    return missing;
  }

  /** A replaced node that the replication factor needs stays until an operator changes that. */
  private static boolean isOnItsWayOut(ClusterMap map, MappedNode replaced) {
    long others =
        map.nodes().stream()
            .filter(node -> node.standing() == NodeStanding.UP && !node.equals(replaced))
            .count();
    return replaced.standing() != NodeStanding.GONE
        && map.partitions().all().stream().allMatch(each -> map.factorOf(each) <= others);
  }

  private static List<String> missingShare(
      ClusterMap map, NodeId self, Function<ClusterMap, Optional<SystemCommand>> nextChange) {
    List<PartitionId> coming = new ArrayList<>();
    for (MappedPartition partition : map.partitions().moving()) {
      MappedReplica mine = partition.replicaOn(self);
      boolean isFirst = mine != null && partition.genesis().isFounder(mine.id());
      if (mine != null && !isFirst) {
        coming.add(partition.id());
      }
    }
    if (!coming.isEmpty()) {
      return List.of(
          "the node takes over replicas of %d partitions, %s among them"
              .formatted(coming.size(), coming.get(0)));
    }
    boolean more =
        nextChange
            .apply(map)
            .filter(SystemCommand.Assign.class::isInstance)
            .flatMap(command -> ((SystemCommand.Assign) command).add())
            .filter(added -> added.node().equals(self))
            .isPresent();
    return more ? List.of("the node is about to take over more replicas") : List.of();
  }

  /** A replica whose log begins after what its state machine has, and that has no snapshot. */
  private static Optional<String> missingState(PartitionStatus status, String directory) {
    PartitionStatus.Snapshots snapshots = status.snapshots();
    return snapshots.installing() && snapshots.newestIndex() < snapshots.baseIndex()
        ? Optional.of(
            "%s lacks its state up to index %d, and waits for a snapshot of its leader (%s). There is none in %s: if no other node has one, stop the node and put back what was there"
                .formatted(
                    status.partition(),
                    snapshots.baseIndex(),
                    status.leader().isEmpty()
                        ? "none is known"
                        : "replica " + status.leader().get(),
                    directory))
        : Optional.empty();
  }

  public static Optional<String> problem(PartitionStatus status) {
    if (status.state() != PartitionStatus.State.RUNNING) {
      return Optional.of(status.partition() + " is " + status.state() + ": " + status.detail());
    }
    if (!status.detail().isEmpty()) {
      return Optional.of(status.partition() + " does not serve here: " + status.detail());
    }
    if (status.leader().isEmpty()) {
      return Optional.of(status.partition() + " knows no leader");
    }
    if (!status.caughtUp()) {
      return Optional.of(
          status.partition() + " has applied up to " + status.appliedIndex() + " and catches up");
    }
    return Optional.empty();
  }

  /** Returns the health of a node that has not started or has stopped, and else nothing. */
  public static Optional<NodeHealth> unlessRunning(ActorSystem<?> system, NodeState state) {
    if (state.stopped().isDone()) {
      String refusal = state.refusal().map(NodeRefusal::text).orElse("");
      String problem =
          refusal.isEmpty() ? "the node has stopped" : "the node was refused: " + refusal;
      return Optional.of(new NodeHealth(false, false, List.of(problem)));
    }
    if (!state.started().isDone()) {
      String wait = beforeTheStart(system, state);
      String reason = wait.isEmpty() ? "" : ": " + wait;
      String problem = "the node has not started its replicas yet" + reason;
      return Optional.of(new NodeHealth(true, false, List.of(problem)));
    }
    return Optional.empty();
  }
}
