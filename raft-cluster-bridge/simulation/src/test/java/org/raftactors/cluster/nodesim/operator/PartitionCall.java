package org.raftactors.cluster.nodesim.operator;

import java.util.List;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** The operator's requests to change partitions. */
public enum PartitionCall implements Action {
  SPLIT(PartitionCall::split),
  MERGE(PartitionCall::merge),
  MOVE(PartitionCall::move),
  REPLICATE_PARTITION(PartitionCall::replicate),
  CREATE(PartitionCall::create),
  REMOVE(PartitionCall::remove),
  CANCEL(PartitionCall::cancel);

  private static final List<String> NAMES = List.of("one", "other");

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final Predicate<Calls> call;

  PartitionCall(Predicate<Calls> call) {
    this.call = call;
  }

  @Override
  public boolean perform(Occasion occasion) {
    return Calls.of(occasion).filter(call).isPresent();
  }

  private static List<ClusterPartition> ranges(Calls calls) {
    return calls.partitions().stream().filter(each -> each.range().isPresent()).toList();
  }

  private static boolean split(Calls calls) {
    if (calls.on().random().nextBoolean()) {
      String key = calls.on().oneOf(Clients.KEYS);
      return calls.send("split at " + key, cluster -> cluster.partitions().splitAt(key));
    }
    PartitionId partition = calls.partition(ranges(calls));
    return calls.send("split " + partition, cluster -> cluster.partitions().split(partition));
  }

  /** Merges two neighbours, after a split if there is only one range. */
  private static boolean merge(Calls calls) {
    if (ranges(calls).size() != 1) {
      return mergeNeighbours(calls);
    }
    PartitionId only = ranges(calls).get(0).id();
    return calls.send(
        "split " + only,
        cluster -> cluster.partitions().split(only),
        PartitionCall::mergeNeighbours);
  }

  private static boolean mergeNeighbours(Calls calls) {
    List<ClusterPartition> ranges = ranges(calls);
    if (ranges.size() < 2) {
      return false;
    }
    int first = calls.on().random().nextInt(ranges.size() - 1);
    PartitionId one = ranges.get(first).id();
    PartitionId other = calls.partition(List.of(ranges.get(first + 1)));
    return calls.send(
        "merge " + one + " and " + other, cluster -> cluster.partitions().merge(one, other));
  }

  /** Moves a replica, after making room for that if each node has a replica. */
  private static boolean move(Calls calls) {
    return (movable(calls).isEmpty() && !calls.isCareless())
        ? replicate(calls, Math.max(1, calls.servingNodes().size() - 1), PartitionCall::moveReplica)
        : moveReplica(calls);
  }

  private static List<ClusterPartition> movable(Calls calls) {
    List<NodeId> serving = calls.servingNodes();
    return calls.partitions().stream().filter(each -> !nodesOf(each).containsAll(serving)).toList();
  }

  /**
   * The operator does not look at the disks, so the target is often a full node if there is one.
   */
  private static boolean moveReplica(Calls calls) {
    PartitionId partition = calls.partition(movable(calls));
    List<NodeId> holders = calls.holdersOf(partition);
    NodeId from = calls.node(holders);
    List<NodeId> free =
        calls.servingNodes().stream().filter(each -> !holders.contains(each)).toList();
    List<NodeId> full = free.stream().filter(calls.fullNodes()::contains).toList();
    NodeId to = calls.node(full.isEmpty() || calls.on().random().nextInt(3) == 0 ? free : full);
    return calls.send(
        "move " + partition + " from " + from + " to " + to,
        cluster -> cluster.partitions().move(partition, from, to));
  }

  private static List<NodeId> nodesOf(ClusterPartition partition) {
    return partition.replicas().stream().map(ClusterPartition.Replica::node).toList();
  }

  private static boolean replicate(Calls calls) {
    return replicate(calls, calls.on().oneOf(List.of(0, 1, 2, 3, 3, 4, 5)), any -> true);
  }

  private static boolean replicate(Calls calls, int factor, Predicate<Calls> next) {
    PartitionId partition = calls.partition(calls.partitions());
    return (factor == 0 || calls.mayHaveVoters(factor))
        && calls.send(
            "replicate " + partition + " " + factor + " times",
            cluster -> cluster.partitions().replicate(partition, factor),
            next);
  }

  private static boolean create(Calls calls) {
    return create(calls, any -> true);
  }

  private static boolean create(Calls calls, Predicate<Calls> next) {
    String name = calls.on().oneOf(NAMES);
    int factor = calls.on().oneOf(List.of(0, 1, 1, 3));
    return (factor == 0 || calls.mayHaveVoters(factor))
        && calls.send(
            "create " + name + " with factor " + factor,
            cluster -> cluster.partitions().create(name, factor),
            next);
  }

  /** Removes a named partition, after creating it if there is none. */
  private static boolean remove(Calls calls) {
    return (names(calls).isEmpty() && !calls.isCareless())
        ? create(calls, PartitionCall::removeNamed)
        : removeNamed(calls);
  }

  /** The partitions of a named application cannot be removed singly, so that is a mistake. */
  private static List<String> names(Calls calls) {
    return calls.partitions().stream()
        .flatMap(each -> each.name().stream())
        .filter(name -> NAMES.contains(name) || calls.isCareless())
        .toList();
  }

  private static boolean removeNamed(Calls calls) {
    List<String> names = names(calls);
    String name = calls.on().oneOf(names.isEmpty() ? NAMES : names);
    return calls.send("remove " + name, cluster -> cluster.partitions().remove(name));
  }

  private static boolean cancel(Calls calls) {
    List<PartitionPlan> open =
        calls.partitions().stream().flatMap(each -> each.plan().stream()).toList();
    long plan =
        open.isEmpty() || calls.isCareless()
            ? calls.on().random().nextInt(1, 20)
            : calls.on().oneOf(open).id();
    open.stream()
        .filter(each -> each.id() == plan)
        .findFirst()
        .ifPresent(
            each -> calls.on().site().world().count(counterOfCancel(each.kind(), each.stage())));
    return calls.send("cancel " + plan, cluster -> cluster.partitions().cancel(plan));
  }

  /** Returns the name of the counter that shows how often such a plan was to be cancelled. */
  private static String counterOfCancel(PartitionPlan.Kind kind, PartitionPlan.Stage stage) {
    return "cancel of a " + kind + " in the stage " + stage;
  }
}
