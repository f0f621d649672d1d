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

  private static boolean merge(Calls calls) {
    List<ClusterPartition> ranges = ranges(calls);
    if (ranges.size() < 2) {
      return split(calls);
    }
    int first = calls.on().random().nextInt(ranges.size() - 1);
    PartitionId one = ranges.get(first).id();
    PartitionId other = calls.partition(List.of(ranges.get(first + 1)));
    return calls.send(
        "merge " + one + " and " + other, cluster -> cluster.partitions().merge(one, other));
  }

  /** Moves a replica, or makes room for a later move if each node has a replica. */
  private static boolean move(Calls calls) {
    List<NodeId> serving = calls.servingNodes();
    List<ClusterPartition> movable =
        calls.partitions().stream().filter(each -> !nodesOf(each).containsAll(serving)).toList();
    if (movable.isEmpty() && !calls.isCareless()) {
      return replicate(calls, Math.max(1, serving.size() - 1));
    }
    PartitionId partition = calls.partition(movable);
    List<NodeId> holders =
        calls.partitions().stream()
            .filter(each -> each.id().equals(partition))
            .flatMap(each -> nodesOf(each).stream())
            .toList();
    NodeId from = calls.node(holders);
    NodeId to = calls.node(serving.stream().filter(each -> !holders.contains(each)).toList());
    return calls.send(
        "move " + partition + " from " + from + " to " + to,
        cluster -> cluster.partitions().move(partition, from, to));
  }

  private static List<NodeId> nodesOf(ClusterPartition partition) {
    return partition.replicas().stream().map(ClusterPartition.Replica::node).toList();
  }

  private static boolean replicate(Calls calls) {
    return replicate(calls, calls.on().oneOf(List.of(0, 1, 2, 3, 3, 4, 5)));
  }

  private static boolean replicate(Calls calls, int factor) {
    PartitionId partition = calls.partition(calls.partitions());
    return (factor == 0 || calls.mayHaveVoters(factor))
        && calls.send(
            "replicate " + partition + " " + factor + " times",
            cluster -> cluster.partitions().replicate(partition, factor));
  }

  private static boolean create(Calls calls) {
    String name = calls.on().oneOf(NAMES);
    int factor = calls.on().oneOf(List.of(0, 0, 1, 3));
    return (factor == 0 || calls.mayHaveVoters(factor))
        && calls.send(
            "create " + name + " with factor " + factor,
            cluster -> cluster.partitions().create(name, factor));
  }

  private static boolean remove(Calls calls) {
    List<String> names = calls.partitions().stream().flatMap(each -> each.name().stream()).toList();
    if (names.isEmpty() && !calls.isCareless()) {
      return create(calls);
    }
    String name = calls.on().oneOf(calls.isCareless() ? NAMES : names);
    return calls.send("remove " + name, cluster -> cluster.partitions().remove(name));
  }

  private static boolean cancel(Calls calls) {
    List<PartitionPlan> open =
        calls.partitions().stream().flatMap(each -> each.plan().stream()).toList();
    long plan =
        open.isEmpty() || calls.isCareless()
            ? calls.on().random().nextInt(1, 20)
            : calls.on().oneOf(open).id();
    return calls.send("cancel " + plan, cluster -> cluster.partitions().cancel(plan));
  }
}
