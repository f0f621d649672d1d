package org.raftactors.cluster.internal.map.system;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Makes the maps that a recovered cluster begins with. Each partition has one replica, its only
 * voter; the system partition has one on each survivor. The {@code Planner} adds the others as it
 * does in any cluster.
 */
public final class RecoveredMap {

  /** The id of the replica that a recovered partition begins with. */
  public static final ReplicaId FOUNDER = new ReplicaId(1);

  private static final Genesis GENESIS = new Genesis(List.of(FOUNDER), List.of());

  /**
   * The beginning of a partition.
   *
   * @param node that has its first replica
   * @param range empty if it goes by a name
   * @param generation of that range
   */
  public record Founding(NodeId node, Optional<PositionRange> range, long generation) {}

  private RecoveredMap() {}

  /**
   * Makes the first state of the system partition.
   *
   * @param old the newest map that has survived
   * @param nodes all that are known; those that are up have survived
   * @param founders the beginning of each partition, also of such as the old map does not know yet
   * @param lastPartition the highest id that was given
   */
  public static ClusterMap of(
      ClusterMap old,
      List<MappedNode> nodes,
      SortedMap<PartitionId, Founding> founders,
      long lastPartition) {
    List<MappedPartition> partitions = new ArrayList<>();
    founders.forEach((id, founding) -> partitions.add(founded(id, founding, old.partition(id))));
    boolean isReshaped = partitions.stream().anyMatch(each -> each.generation() > 1);
    return new ClusterMap(
        1,
        old.initialPartitions(),
        Math.max(old.level(), isReshaped ? OldLevels.RESHAPING : 0),
        nodes,
        InitialMap.system(
            nodes.stream().filter(node -> node.standing() == NodeStanding.UP).toList()),
        PartitionTable.of(partitions),
        lastPartition,
        old.lastPlan(),
        old.settings(),
        Optional.empty());
  }

  /**
   * Makes the map by which a node starts its replicas before its system partition runs.
   *
   * @param ordinary the initial map that the cluster would have without a recovery
   * @param founders the node with the first replica of each partition. Empty at a node that has
   *     joined later, for which it only matters that it is none of them; and where ranges have
   *     changed, so that the node waits for its system partition
   */
  public static ClusterMap initial(ClusterMap ordinary, NodeRecord record, List<String> founders) {
    String anySurvivor = record.stores().keySet().iterator().next();
    List<MappedPartition> partitions = new ArrayList<>();
    for (MappedPartition partition : ordinary.partitions().all()) {
      String founder = founders.isEmpty() ? anySurvivor : founders.get(partitions.size());
      partitions.add(
          founded(
              partition.id(), new Founding(new NodeId(founder), partition.range(), 1), partition));
    }
    return new ClusterMap(
        ordinary.version(),
        ordinary.initialPartitions(),
        ordinary.level(),
        ordinary.nodes(),
        ordinary.system(),
        PartitionTable.of(partitions),
        ordinary.lastPartition(),
        ordinary.lastPlan(),
        ordinary.settings(),
        Optional.empty());
  }

  /** Makes the map of a cluster of which only the record is known, which has no addresses. */
  public static ClusterMap assumed(NodeRecord record) {
    return InitialMap.of(
        record.partitions(),
        record.stores().entrySet().stream()
            .map(node -> withoutAddress(node.getKey(), node.getValue()))
            .toList());
  }

  /**
   * Adds the named applications that were created after a map. Each replaces an earlier application
   * of its name. The map's highest id stays, because other partitions may be missing below them.
   */
  public static ClusterMap withLater(ClusterMap map, List<Whereabouts.Application> applications) {
    ClusterMap all = map;
    for (Whereabouts.Application each : applications) {
      MappedApplication known = all.partitions().applications().get(each.name());
      long newest = known == null ? 0 : known.partitions().get(0).id().value();
      // The uncommitted ends of two logs of the system partition can give an id away twice.
      boolean isFree = all.partitions().all().stream().noneMatch(other -> each.has(other.id()));
      if (isFree && each.firstPartition() > Math.max(newest, map.lastPartition())) {
        all = with(all, each);
      }
    }
    return all;
  }

  private static ClusterMap with(ClusterMap map, Whereabouts.Application application) {
    List<MappedPartition> partitions =
        new ArrayList<>(map.withoutApplication(application.name()).partitions().all());
    for (int index = 1; index <= application.count(); index++) {
      ApplicationPart part = new ApplicationPart(application.name(), index, application.count());
      PartitionId id = new PartitionId(application.firstPartition() + index - 1);
      Optional<String> name = Optional.of(part.partitionName());
      partitions.add(
          new MappedPartition(id, Optional.empty(), name, 1, GENESIS, List.of(), FOUNDER.value())
              .as(Optional.of(part)));
    }
    return new ClusterMap(
        map.version(),
        map.initialPartitions(),
        Math.max(map.level(), OldLevels.NAMED_APPLICATIONS),
        map.nodes(),
        map.system(),
        PartitionTable.of(partitions),
        map.lastPartition(),
        map.lastPlan(),
        map.settings(),
        map.history());
  }

  /** Makes a node that no surviving map names. It tells its address and release when it runs. */
  public static MappedNode withoutAddress(String node, String store) {
    return MappedNode.initial(new NodeId(node), store, "", 0);
  }

  /** Returns a node as the recovered cluster has it: up and free to lead, or gone. */
  public static MappedNode after(MappedNode node, boolean survives) {
    return node.besideOthers().leading(true).as(survives ? NodeStanding.UP : NodeStanding.GONE);
  }

  /**
   * Returns the range that a partition was created with; empty if it came later than its cluster.
   */
  public static Optional<PositionRange> initialRange(ClusterMap map, PartitionId partition) {
    return partition.value() > map.initialPartitions()
        ? Optional.empty()
        : Optional.of(InitialMap.range(new KeySpace(map.initialPartitions()), partition));
  }

  private static MappedPartition founded(
      PartitionId id, Founding founding, @Nullable MappedPartition old) {
    String name = Optional.ofNullable(old).flatMap(MappedPartition::name).orElse("recovered-" + id);
    MappedPartition partition =
        new MappedPartition(
            id,
            founding.range(),
            founding.range().isPresent() ? Optional.empty() : Optional.of(name),
            founding.generation(),
            GENESIS,
            replicas(founding.node()),
            FOUNDER.value());
    return old == null ? partition : partition.tuned(old.factor(), old.eager()).as(old.part());
  }

  private static List<MappedReplica> replicas(NodeId node) {
    return List.of(new MappedReplica(FOUNDER, node, ReplicaRole.VOTER));
  }
}
