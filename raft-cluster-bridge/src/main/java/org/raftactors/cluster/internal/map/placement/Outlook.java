package org.raftactors.cluster.internal.map.placement;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.support.settings.MoveLimits;

/**
 * The moves that the {@link Planner} would make once the open ones have ended, if nothing failed
 * and no operator held it back.
 *
 * @param steps in their order
 * @param more true if there are more than those listed
 * @param waits changes that cannot begin at present
 */
public record Outlook(List<Outlook.Step> steps, boolean more, List<Intent.Wait> waits) {

  /**
   * A move.
   *
   * @param from empty if a replica is only added, or gets another role
   * @param to empty if one is only removed
   * @param reason a clause
   */
  public record Step(
      PartitionId partition, Optional<NodeId> from, Optional<NodeId> to, String reason) {}

  /** Each step costs a look at all partitions. */
  private static final int MOST_STEPS = 100;

  /** Looks ahead from a map. */
  public static Outlook of(ClusterMap present, Planner.Sight sight, MoveLimits limits) {
    ClusterMap map =
        settled(present.withSetting(ClusterMap.HELD, "").withSetting(ClusterMap.BALANCE, ""));
    List<Step> steps = new ArrayList<>();
    Optional<Intent.Step> next = Planner.step(map, sight, MoveLimits.NONE);
    Set<PartitionId> renewed = new HashSet<>();
    while (next.isPresent() && steps.size() < MOST_STEPS) {
      if (next.get().command() instanceof SystemCommand.Assign assign) {
        Optional<NodeId> from =
            assign
                .remove()
                .map(requireNonNull(map.partition(assign.partition()))::replica)
                .map(MappedReplica::node);
        Optional<NodeId> to = assign.add().map(SystemCommand.NewReplica::node);
        steps.add(new Step(assign.partition(), from, to, next.get().reason()));
        if (to.filter(node -> sight.isDamaged(assign.partition(), node)).isPresent()) {
          renewed.add(assign.partition());
        }
      }
      map = settled(Planner.after(map, next.get().command()), renewed);
      next = Planner.step(map, sight, MoveLimits.NONE);
    }
    return new Outlook(List.copyOf(steps), next.isPresent(), Planner.waits(present, sight, limits));
  }

  /** The map after all open moves have succeeded. */
  public static ClusterMap settled(ClusterMap map) {
    return settled(map, Set.of());
  }

  /** Leaves some open: the successor of a damaged replica on its node would seem damaged, too. */
  private static ClusterMap settled(ClusterMap map, Set<PartitionId> open) {
    ClusterMap after = map;
    for (MappedPartition each :
        Stream.concat(Stream.of(map.system()), map.partitions().moving().stream()).toList()) {
      if (each.move().isPresent() && !open.contains(each.id())) {
        List<MappedReplica> staying =
            each.replicas().stream()
                .filter(replica -> replica.role() != ReplicaRole.LEAVING)
                .toList();
        after =
            after.with(
                each.with(staying, each.lastReplica(), each.settledIndex(), Optional.empty()),
                map.lastPlan());
      }
    }
    return after;
  }
}
