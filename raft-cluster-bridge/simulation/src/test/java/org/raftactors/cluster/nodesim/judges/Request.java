package org.raftactors.cluster.nodesim.judges;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.internal.support.util.KeySpace;

/**
 * What a call of the operator means for the cluster map.
 *
 * @param what the call as the trace shows it, such as {@code move p1 from n2 to n4}
 */
record Request(String what) {

  String verb() {
    return word(0);
  }

  /** Tells whether a map is as an answer says that is neither a refusal nor in doubt. */
  boolean isTrueIn(ClusterMap map, Object answer) {
    if (answer instanceof PartitionChange.Begun begun) {
      return isOpen(map, begun.plan().id()) && isAsRequested(map, begun.plan().id());
    } else if (answer instanceof PartitionChange.GivenUp) {
      return !verb().equals("cancel") || !isOpen(map, number(1));
    }
    return switch (verb()) {
      case "leave", "leaveAnyway" -> stands(map, NodeStanding.LEAVING, NodeStanding.GONE);
      case "stay" -> stands(map, NodeStanding.UP, NodeStanding.JOINING);
      case "drain" -> node(map).filter(node -> !node.mayLead()).isPresent();
      case "undrain" -> node(map).filter(MappedNode::mayLead).isPresent();
      case "replicateAll" -> map.replicationFactor() == number(1);
      case "replicate" -> partition(map).filter(each -> each.factor() == number(2)).isPresent();
      case "create" -> named(map).isPresent();
      case "remove" -> map.isGone(((PartitionChange.Done) answer).partition());
      case "split" -> map.isSettled(((PartitionChange.Done) answer).partition());
      case "merge" ->
          map.ended().stream().anyMatch(plan -> plan.phase() == Plan.Phase.DONE && fits(map, plan));
      case "move" ->
          partition(map).filter(each -> on(each, 3) == null && on(each, 5) != null).isPresent();
      case "cancel" -> !isOpen(map, number(1));
      case "raise-level" -> map.level() >= number(1);
      case "transfer" -> true; // The map does not know the leaders.
      default -> throw new IllegalArgumentException("no rule for the call '" + what + "'");
    };
  }

  /** Tells whether the step from a map to the next version is the change that was asked for. */
  boolean isMadeBy(ClusterMap before, ClusterMap after) {
    return switch (verb()) {
      case "leave", "leaveAnyway" ->
          stands(before, NodeStanding.UP, NodeStanding.JOINING)
              && stands(after, NodeStanding.LEAVING)
              && after.nodes().stream()
                  .noneMatch(each -> each.replaces().equals(Optional.of(new NodeId(word(1)))));
      case "stay" -> stands(before, NodeStanding.LEAVING) && stands(after, NodeStanding.UP);
      case "drain", "undrain" -> node(before).isPresent() && becomesTrue(before, after);
      case "replicateAll" -> before.nodes().equals(after.nodes()) && becomesTrue(before, after);
      case "replicate" ->
          partition(before).filter(each -> each.plan().isEmpty()).isPresent()
              && becomesTrue(before, after);
      case "create" -> becomesTrue(before, after);
      case "remove" ->
          beginsItsPlan(before, after)
              || (named(after).isEmpty()
                  && named(before).filter(each -> !isBeingRemoved(each)).isPresent());
      case "split", "merge" -> beginsItsPlan(before, after);
      // A move of the operator comes after a hold, which keeps balancing from making that move.
      // A lowered factor also makes a replica leave, but gives the target no new replica.
      case "move" ->
          isHeld(before)
              && partition(before).filter(each -> on(each, 5) == null).isPresent()
              && beginsItsPlan(before, after);
      case "cancel" -> !isCancelled(before) && isCancelled(after);
      default -> false;
    };
  }

  /** A cancelled split goes on if the log of its source had the split already. */
  boolean isOvertakenIn(ClusterMap map) {
    return verb().equals("cancel")
        && Stream.concat(map.plan(number(1)).stream(), map.ended().stream())
            .filter(plan -> plan.id() == number(1) && plan.kind() == Plan.Kind.SPLIT)
            .anyMatch(
                plan -> plan.phase() == Plan.Phase.SWITCHED || plan.phase() == Plan.Phase.DONE);
  }

  private boolean becomesTrue(ClusterMap before, ClusterMap after) {
    ClusterChange done = new ClusterChange.Accepted();
    return !isTrueIn(before, done) && isTrueIn(after, done);
  }

  private boolean beginsItsPlan(ClusterMap before, ClusterMap after) {
    return after.lastPlan() > before.lastPlan()
        && after.plan(after.lastPlan()).stream()
            .allMatch(plan -> plan.reason().equals("on request"))
        && isAsRequested(after, after.lastPlan());
  }

  private boolean isAsRequested(ClusterMap map, long plan) {
    return switch (verb()) {
      case "cancel" -> plan == number(1);
      case "move" ->
          partition(map)
              .filter(each -> each.move().equals(Optional.of(new Move(plan))))
              .filter(each -> on(each, 3) == ReplicaRole.LEAVING && on(each, 5) != null)
              .isPresent();
      default -> map.plan(plan).filter(each -> fits(map, each)).isPresent();
    };
  }

  private boolean fits(ClusterMap map, Plan plan) {
    return switch (plan.kind()) {
      case SPLIT ->
          verb().equals("split")
              && (word(1).equals("at")
                  ? plan.range().orElseThrow().first()
                      == new KeySpace(map.initialPartitions()).position(word(2))
                  : plan.source().equals(id(1)));
      case MERGE ->
          verb().equals("merge")
              && List.of(id(1), id(3))
                  .containsAll(List.of(plan.source(), plan.target().orElseThrow()));
      case REMOVAL ->
          verb().equals("remove")
              && named(map).filter(each -> each.id().equals(plan.source())).isPresent();
    };
  }

  private static boolean isOpen(ClusterMap map, long plan) {
    return map.plan(plan).isPresent()
        || map.partitions().moving().stream()
            .anyMatch(each -> each.move().equals(Optional.of(new Move(plan))));
  }

  private static boolean isBeingRemoved(MappedPartition partition) {
    return partition.plan().filter(plan -> plan.phase() == Plan.Phase.PLANNED).isPresent();
  }

  private boolean isHeld(ClusterMap map) {
    return (" " + map.settings().get(ClusterMap.HELD)).contains(" " + id(1).value() + ":");
  }

  private boolean isCancelled(ClusterMap map) {
    return map.plan(number(1)).flatMap(Plan::failure).equals(Optional.of("it was cancelled"));
  }

  private boolean stands(ClusterMap map, NodeStanding... standings) {
    return node(map).filter(node -> List.of(standings).contains(node.standing())).isPresent();
  }

  private Optional<MappedNode> node(ClusterMap map) {
    return Optional.ofNullable(map.named(word(1)));
  }

  private Optional<MappedPartition> partition(ClusterMap map) {
    return Optional.ofNullable(map.partition(id(1)));
  }

  private Optional<MappedPartition> named(ClusterMap map) {
    return map.partitions().all().stream()
        .filter(each -> each.name().equals(Optional.of(word(1))))
        .findFirst();
  }

  /** Returns the role of a partition's replica on the node that a word names. */
  private @Nullable ReplicaRole on(MappedPartition partition, int word) {
    MappedReplica replica = partition.replicaOn(new NodeId(word(word)));
    return replica == null ? null : replica.role();
  }

  private PartitionId id(int word) {
    return new PartitionId(Long.parseLong(word(word).substring(1)));
  }

  private long number(int word) {
    return Long.parseLong(word(word));
  }

  private String word(int index) {
    return what.split(" ", -1)[index];
  }
}
