package org.raftactors.cluster.internal.operations.partitions;

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionChange.Reason;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.internal.map.system.ApplicationPart;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedApplication;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.operations.partitions.Wish.Verdict;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Makes the {@link Wish} for each kind of request. Names and boundaries are resolved once, so that
 * a repeated attempt means the same. Pure.
 *
 * @param first the map at the time of the request
 */
public record Wishes(ClusterMap first) {

  private static final String ON_REQUEST = "on request";

  /** Splits a range in the middle. */
  public Wish split(PartitionId id) {
    Optional<PositionRange> range = PartitionViews.find(first, id).flatMap(MappedPartition::range);
    return splitAnew(id, range.map(PositionRange::middle).orElse(0L));
  }

  /** Splits a range, unless it ends right before this boundary already. */
  public Wish split(PartitionId id, long boundary) {
    PartitionId upper = first.partitions().at(boundary).id();
    boolean isThere =
        boundary != 0 && !upper.equals(id) && first.partitions().at(boundary - 1).id().equals(id);
    return isThere
        ? map -> earlier(map, splitsAt(boundary)).orElse(done(upper))
        : splitAnew(id, boundary);
  }

  /** Makes a key the first one of a range. */
  public Wish splitAt(String key) {
    long position = new KeySpace(first.initialPartitions()).position(key);
    return split(first.partitions().at(position == 0 ? 0 : position - 1).id(), position);
  }

  private Wish splitAnew(PartitionId id, long boundary) {
    return map ->
        earlier(map, splitsAt(boundary).and(plan -> plan.source().equals(id)))
            .or(() -> missing(map, id))
            .orElseGet(
                () ->
                    propose(
                        map, new SystemCommand.PlanSplit(map.version(), id, boundary, ON_REQUEST)));
  }

  private static Predicate<Plan> splitsAt(long boundary) {
    return plan -> plan.kind() == Plan.Kind.SPLIT && plan.range().orElseThrow().first() == boundary;
  }

  /** Merges two neighbours. */
  public Wish merge(PartitionId one, PartitionId other) {
    if (one.equals(other)) {
      return map -> refused(Reason.INVALID, one + " is named twice: name two neighbours");
    }
    Predicate<Plan> same =
        plan ->
            plan.kind() == Plan.Kind.MERGE
                && Set.of(one, other).equals(Set.of(plan.source(), plan.target().orElseThrow()));
    return map ->
        earlier(map, same)
            .or(
                () ->
                    map.ended().stream()
                        .filter(same.and(plan -> plan.phase() == Plan.Phase.DONE))
                        .findFirst()
                        .map(plan -> state(PlanViews.of(plan))))
            .or(() -> missing(map, one))
            .or(() -> missing(map, other))
            .or(() -> apart(map, one, other))
            .orElseGet(
                () ->
                    propose(
                        map, new SystemCommand.PlanMerge(map.version(), one, other, ON_REQUEST)));
  }

  private static Optional<Verdict> apart(ClusterMap map, PartitionId one, PartitionId other) {
    Optional<PositionRange> range = known(map, one).range();
    Optional<PositionRange> beside = known(map, other).range();
    if (range.isEmpty() || beside.isEmpty() || range.get().adjoins(beside.get())) {
      return Optional.empty();
    }
    String neighbours =
        map.partitions().all().stream()
            .filter(each -> each.range().filter(range.get()::adjoins).isPresent())
            .map(each -> each.id().toString())
            .collect(Collectors.joining(" or "));
    return Optional.of(
        refused(
            Reason.NOT_NEIGHBOURS,
            "%s and %s are no neighbours: merge %s with %s"
                .formatted(one, other, one, neighbours)));
  }

  /** Moves a replica, which keeps its role. */
  public Wish move(PartitionId id, NodeId from, NodeId to) {
    return map ->
        missing(map, id)
            .or(() -> missing(map, from))
            .or(() -> missing(map, to))
            .orElseGet(() -> move(map, known(map, id), from, to));
  }

  private static Verdict move(ClusterMap map, MappedPartition partition, NodeId from, NodeId to) {
    MappedReplica old = partition.replicaOn(from);
    MappedReplica there = partition.replicaOn(to);
    boolean stays = there != null && there.role() != ReplicaRole.LEAVING;
    if (stays && old != null && old.role() == ReplicaRole.LEAVING) {
      return state(PlanViews.openOf(partition).orElseThrow());
    } else if (partition.isBusy()) {
      return new Wish.Answer(busy(partition));
    } else if (stays && old == null) {
      return done(partition.id());
    } else if (stays || old == null) {
      return refused(
          Reason.INVALID,
          "%s cannot move from %s to %s: it has replicas on %s. Move one of these to a node without one"
              .formatted(
                  partition.id(),
                  from,
                  to,
                  partition.replicas().stream().map(MappedReplica::node).sorted().toList()));
    }
    return propose(
        map,
        new SystemCommand.Assign(
            map.version(),
            partition.id(),
            Optional.of(new SystemCommand.NewReplica(to, old.role())),
            Optional.of(old.id())));
  }

  static PartitionChange busy(MappedPartition partition) {
    PartitionPlan open = PlanViews.openOf(partition).orElseThrow();
    return new PartitionChange.Refused(
        Reason.BUSY,
        "%s is busy with plan %d, to %s: wait until it has ended"
            .formatted(partition.id(), open.id(), open.text()));
  }

  /**
   * Creates a named partition, unless it is there.
   *
   * @param factor 0 for that of the cluster
   * @param founders places its replicas
   */
  public Wish create(
      String name, int factor, Function<ClusterMap, List<SystemCommand.NewReplica>> founders) {
    return map -> {
      MappedPartition there = PartitionViews.find(map, name).orElse(null);
      if (name.startsWith(ApplicationPart.PREFIX) && (there == null || there.part().isPresent())) {
        // Stored data may have a partition of the main application with such a name.
        return refused(
            Reason.INVALID,
            "names that begin with %s belong to named applications: choose another name"
                .formatted(ApplicationPart.PREFIX));
      } else if (there != null) {
        return existing(map, there, factor);
      } else if (name.chars().anyMatch(Character::isISOControl)
          || !StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
        return refused(
            Reason.INVALID, "a name must be well-formed text without control characters");
      }
      List<SystemCommand.NewReplica> replicas = founders.apply(map);
      Verdict verdict =
          propose(
              map,
              new SystemCommand.Create(
                  map.version(),
                  List.of(new SystemCommand.NewPartition(name, replicas, factor, false))));
      int wanted = factor == 0 ? map.replicationFactor() : factor;
      // With fewer, an acknowledged write would be on fewer disks than the factor promises.
      return replicas.isEmpty()
              || (verdict instanceof Wish.Propose && replicas.size() / 2 < wanted / 2)
          ? refused(
              Reason.UNREACHABLE,
              "%s is to have %d replicas, but nodes can take only %d now: start or add nodes, free disk space on those that are full, or give it a lower replication factor"
                  .formatted(LogText.key(name), wanted, replicas.size()))
          : verdict;
    };
  }

  private static Verdict existing(ClusterMap map, MappedPartition there, int factor) {
    String name = LogText.key(there.name().orElseThrow());
    if (there.plan().isPresent()) {
      return refused(Reason.BUSY, "%s is being removed: wait until it is gone".formatted(name));
    }
    return factor == 0 || factor == map.factorOf(there)
        ? done(there.id())
        : refused(
            Reason.INVALID,
            "%s exists as %s, with the replication factor %d: change that, or choose another name"
                .formatted(name, there.id(), map.factorOf(there)));
  }

  /**
   * Removes the partition or named application that has a name now, and never a later one of that
   * name.
   */
  public Wish remove(String name) {
    MappedPartition found = PartitionViews.find(first, name).orElse(null);
    MappedApplication application =
        name.startsWith(ApplicationPart.PREFIX)
            ? first.partitions().applications().get(name.substring(ApplicationPart.PREFIX.length()))
            : null;
    if (found == null && application != null) {
      PartitionId any = application.partitions().get(0).id();
      return map ->
          map.isGone(any) ? done(any) : propose(map, new SystemCommand.Remove(map.version(), any));
    } else if (found != null && found.part().isPresent()) {
      String whole = ApplicationPart.PREFIX + found.part().get().application();
      return map ->
          refused(
              Reason.INVALID,
              "%s can only be removed with its whole application: remove %s"
                  .formatted(LogText.key(name), LogText.key(whole)));
    } else if (found == null) {
      return map ->
          refused(
              Reason.NO_SUCH_PARTITION,
              "no partition has the name %s: list the partitions for their names. A range of keys is merged, not removed"
                  .formatted(LogText.key(name)));
    }
    PartitionId id = found.id();
    return map ->
        earlier(map, plan -> plan.kind() == Plan.Kind.REMOVAL && plan.source().equals(id))
            .orElseGet(() -> map.isGone(id) ? done(id) : propose(map, removal(map, id)));
  }

  /**
   * A move or a cancelled removal may be unable to end, so the removal takes its place and goes
   * without a seal. That holds only for the plan that was open at the time of the request: {@link
   * Preflight} has then checked that this plan stands still.
   */
  private SystemCommand removal(ClusterMap map, PartitionId id) {
    Optional<PartitionPlan> open = PartitionViews.find(map, id).flatMap(PlanViews::openOf);
    return open.isPresent() && open.equals(PlanViews.openOf(known(first, id)))
        ? new SystemCommand.Remove(map.version(), id)
        : new SystemCommand.PlanRemoval(map.version(), id, ON_REQUEST);
  }

  /** Gives a partition its own replication factor, or with 0 that of the cluster. */
  public Wish replicate(PartitionId id, int factor) {
    return map ->
        missing(map, id)
            .orElseGet(
                () ->
                    known(map, id).factor() == factor
                        ? done(id)
                        : propose(
                            map,
                            new SystemCommand.Tune(
                                map.version(), id, factor, known(map, id).eager())));
  }

  /** Gives up a split, merge or removal. An open move is left to {@link MoveCancellation}. */
  public Wish cancel(long id) {
    return map -> {
      PartitionPlan plan = PlanViews.find(map, id).orElse(null);
      if (plan == null) {
        return refused(
            Reason.INVALID,
            "plan %d is not open: list the partitions for their plans".formatted(id));
      } else if (plan.kind() == PartitionPlan.Kind.MOVE) {
        return plan.partition().equals(ClusterMap.SYSTEM)
            ? refused(
                Reason.INVALID,
                "plan %d changes the system partition, which the cluster places by itself"
                    .formatted(id))
            : state(plan);
      }
      return switch (plan.stage()) {
        case PREPARING, COPYING ->
            propose(map, new SystemCommand.AbandonPlan(map.version(), id, "it was cancelled"));
        case GIVING_UP, GIVEN_UP -> state(plan);
        case ABSORBING, FINISHING, DONE ->
            refused(
                Reason.INVALID,
                "plan %d has gone too far to be cancelled: ask for the opposite change when it has ended"
                    .formatted(id));
      };
    };
  }

  /** Finds a plan for this request that was under way when it came, or has begun since. */
  private Optional<Verdict> earlier(ClusterMap map, Predicate<Plan> same) {
    return PlanViews.known(map)
        .filter(
            plan ->
                plan.id() > first.lastPlan()
                    || first
                        .plan(plan.id())
                        .filter(open -> open.phase() != Plan.Phase.ABANDONED)
                        .isPresent())
        .filter(same)
        .max(Comparator.comparingLong(Plan::id))
        .map(plan -> state(PlanViews.of(plan)));
  }

  private static Optional<Verdict> missing(ClusterMap map, PartitionId id) {
    return PartitionViews.find(map, id).isPresent()
        ? Optional.empty()
        : Optional.of(
            refused(
                id.equals(ClusterMap.SYSTEM) ? Reason.INVALID : Reason.NO_SUCH_PARTITION,
                PartitionViews.absence(map, id)));
  }

  private static Optional<Verdict> missing(ClusterMap map, NodeId id) {
    List<NodeId> nodes =
        map.nodes().stream()
            .filter(each -> each.standing() != NodeStanding.GONE)
            .map(MappedNode::id)
            .toList();
    return nodes.contains(id)
        ? Optional.empty()
        : Optional.of(
            refused(Reason.NO_SUCH_NODE, "there is no node %s: there are %s".formatted(id, nodes)));
  }

  private static MappedPartition known(ClusterMap map, PartitionId id) {
    return PartitionViews.find(map, id).orElseThrow();
  }

  private static Verdict propose(ClusterMap map, SystemCommand command) {
    return SystemMachine.answer(map, command) instanceof SystemAnswer.Refused no
        ? new Wish.Answer(refusal(no))
        : new Wish.Propose(command);
  }

  static PartitionChange refusal(SystemAnswer.Refused refused) {
    Reason reason =
        switch (refused.reason()) {
          case UNKNOWN -> Reason.NO_SUCH_PARTITION;
          case BUSY -> Reason.BUSY;
          case NOT_FOUNDED -> Reason.UNAVAILABLE;
          case LEVEL_TOO_LOW -> Reason.OLDER_RELEASE;
          case INVALID, TOO_MANY, IN_USE, NAME_TAKEN -> Reason.INVALID;
          default -> Reason.OTHER;
        };
    return new PartitionChange.Refused(reason, refused.text());
  }

  private static Verdict state(PartitionPlan plan) {
    return new Wish.Answer(PlanViews.outcome(plan));
  }

  private static Verdict done(PartitionId id) {
    return new Wish.Answer(new PartitionChange.Done(id));
  }

  private static Verdict refused(Reason reason, String text) {
    return new Wish.Answer(new PartitionChange.Refused(reason, text));
  }
}
