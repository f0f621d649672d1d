package org.raftactors.cluster.nodesim.judges;

import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.write.Written;

/**
 * The maps and the logs of one cluster, with the checks of members and replicas. {@link Reshapes}
 * has the checks of ranges, splits and merges.
 */
final class MapHistory {

  /** The system partition keeps so many voters while so many nodes stay. */
  private static final int SYSTEM_VOTERS = 3;

  private record Replica(PartitionId partition, ReplicaId id) {}

  private final Site site;
  private final Reshapes reshapes;
  private final Map<Long, ClusterMap> versions = new HashMap<>();
  private final Map<PartitionId, AgreedLog> logs = new HashMap<>();
  private final Map<Replica, NodeId> homes = new HashMap<>();
  private final Set<Replica> deleted = new HashSet<>();

  /** Each partition as it was when it last had neither a move nor a plan. */
  private final Map<PartitionId, MappedPartition> rested = new HashMap<>();

  /** The newest map that any node has applied. */
  private @Nullable ClusterMap newest;

  MapHistory(Site site, String cluster) {
    this.site = site;
    this.reshapes = new Reshapes(site, cluster, this);
  }

  AgreedLog log(PartitionId partition) {
    return logs.computeIfAbsent(partition, any -> new AgreedLog());
  }

  void check(boolean holds, Supplier<String> otherwise) {
    if (!holds) {
      site.world().fail("maps", otherwise.get());
    }
  }

  /** Takes in a map that a node has applied. A node may skip versions. */
  void applied(ClusterMap map) {
    ClusterMap same = versions.putIfAbsent(map.version(), map);
    check(same == null || same.equals(map), () -> "two maps have the version " + map.version());
    ClusterMap before = newest;
    if (before != null && map.version() <= before.version()) {
      return;
    }
    newest = map;
    if (before != null) {
      Raises.checkStep(site.world(), before, map);
    }
    for (MappedPartition partition : partitionsOf(map)) {
      MappedPartition old = before == null ? null : before.partition(partition.id());
      if (!partition.equals(old)) {
        site.world().trace().remark("map " + map.version(), text(partition));
        checkIds(old, partition);
        checkChange(old, partition, before);
      }
    }
    map.nodes().stream().filter(n -> n.standing() == NodeStanding.GONE).forEach(this::checkGone);
    reshapes.applied(before, map);
  }

  private void checkIds(@Nullable MappedPartition old, MappedPartition partition) {
    for (MappedReplica replica : partition.replicas()) {
      Replica key = new Replica(partition.id(), replica.id());
      NodeId home = homes.putIfAbsent(key, replica.node());
      check(
          home == null
              || (home.equals(replica.node()) && old != null && old.replica(replica.id()) != null),
          () -> text(partition) + ", but had " + replica.id() + " before");
      check(!deleted.contains(key), () -> text(partition) + ", but " + key + " has been deleted");
    }
  }

  private void checkChange(
      @Nullable MappedPartition old, MappedPartition partition, @Nullable ClusterMap before) {
    check(
        partition.move().isEmpty() || partition.plan().isEmpty(),
        () -> text(partition) + " during " + partition.plan());
    if (old != null && old.move().isEmpty()) {
      int factor = Math.min(factorOf(old, before), factorOf(partition, newest));
      check(
          voters(partition).size() >= Math.min(factor, voters(old).size()),
          () -> text(partition) + ", but is to have " + factor + " voters");
    }
    if (!partition.isBusy()) {
      MappedPartition last = rested.put(partition.id(), partition);
      boolean hasChanged =
          last == null
              ? before != null && partition.genesis().origin().isPresent()
              : last.generation() != partition.generation()
                  || last.settledIndex() != partition.settledIndex();
      AgreedLog log = log(partition.id());
      Supplier<String> both = () -> text(partition) + ", but its disks agreed on " + log.agreed();
      check(!hasChanged || log.agreed().stream().anyMatch(each -> isAs(each, partition)), both);
      check(log.last() == null || log.last().fence().generation() <= partition.generation(), both);
    }
  }

  private static boolean isAs(Configuration members, MappedPartition partition) {
    return !members.isJoint()
        && members.voters().equals(voters(partition))
        && members.learners().equals(ids(partition, ReplicaRole.LEARNER))
        && members.fence().equals(new Fence(partition.generation(), false));
  }

  private static int factorOf(MappedPartition partition, ClusterMap map) {
    if (!partition.id().equals(ClusterMap.SYSTEM)) {
      return map.factorOf(partition);
    }
    List<MappedNode> up =
        map.nodes().stream().filter(node -> node.standing() == NodeStanding.UP).toList();
    List<NodeId> replaced = up.stream().flatMap(node -> node.replaces().stream()).toList();
    long staying = up.stream().filter(node -> !replaced.contains(node.id())).count();
    return staying < SYSTEM_VOTERS ? 1 : SYSTEM_VOTERS;
  }

  private void checkGone(MappedNode node) {
    for (MappedPartition partition : partitionsOf(newest)) {
      MappedReplica replica = partition.replicaOn(node.id());
      Configuration members = log(partition.id()).last();
      check(
          replica == null || members == null || !members.allVoters().contains(replica.id()),
          () -> node.id() + " is gone, but votes in " + partition.id() + " with " + members);
    }
  }

  /** Takes in a durable write of a replica. Only the writes of running nodes are judged. */
  void written(Machine machine, PartitionId id, ReplicaId replica, Written event, boolean byNode) {
    MappedPartition partition = newest == null || !byNode ? null : newest.partition(id);
    if (byNode && event.ended()) {
      deleted.add(new Replica(id, replica));
      check(
          partition == null || partition.replica(replica) == null,
          () -> machine + " deletes " + replica + ", but " + text(partition));
    } else if (partition != null && !log(id).hasBegun(replica.value())) {
      checkHome(machine, new Replica(id, replica));
      reshapes.begins(machine, newest, partition, replica, event);
    }
    for (AgreedLog.Entry entry : log(id).written(machine, replica.value(), event)) {
      if (partition != null) {
        checkAgreed(partition, entry.members());
        reshapes.agreed(partition, entry);
      }
    }
  }

  /** The voters in a log are those before the open move, or those that the move wants. */
  private void checkAgreed(MappedPartition partition, Configuration members) {
    MappedPartition before = rested.getOrDefault(partition.id(), partition);
    Supplier<String> both = () -> text(partition) + ", but its disks agree on " + members;
    check(members.members().stream().allMatch(each -> partition.replica(each) != null), both);
    check(
        partition.plan().isPresent()
            || members.fence().equals(new Fence(partition.generation(), false)),
        both);
    // A move that only takes a voter away may take a lost voter instead, but never one more.
    boolean dropsAnother =
        voters(partition).size() < voters(before).size()
            && members.voters().size() == voters(partition).size()
            && voters(before).containsAll(members.voters());
    check(
        members.voters().equals(voters(partition))
            || members.voters().equals(voters(before))
            || dropsAnother,
        both);
  }

  /** Checks the replicas that a node runs when it is about to leave a map for a newer map. */
  void checkReplicasOf(Machine machine, NodeState state, ClusterMap old) {
    state.replicas().forEach((id, running) -> checkHome(machine, new Replica(id, running.id())));
    // A node runs its journals by the initial map, however young they are. Only the nodes of a
    // recovery or a restore wait for another map, and these have not started until then.
    boolean hasJoined =
        site.marks(machine).contains(Mark.JOINER) && !state.clusterId().startsWith("recovered-");
    if (newest == null
        || old.version() != 0
        || !(state.started().isDone() || hasJoined)
        || !state.replicas().containsKey(ClusterMap.SYSTEM)
        || site.marks(machine).contains(Mark.LOST_WRITE)) {
      return;
    }
    for (MappedPartition initial : old.partitions().all()) {
      MappedPartition partition = newest.partition(initial.id());
      MappedReplica own =
          partition == null ? null : partition.replicaOn(new NodeId(machine.nodeId()));
      if (own != null
          && own.id().value() > initial.lastReplica()
          && log(initial.id()).hasBegun(own.id().value())
          && !site.deletedJournals()
              .contains(
                  StoredReplica.of(initial.id(), own.id()).persistenceId(state.clusterId()))) {
        NodeState.Replica running = state.replicas().get(initial.id());
        check(
            running != null && running.id().value() >= own.id().value(),
            () -> machine + " has the journal of " + own + " of " + initial.id() + ", but waits");
      }
    }
  }

  private void checkHome(Machine machine, Replica replica) {
    NodeId home = homes.get(replica);
    check(
        home == null || home.value().equals(machine.nodeId()),
        () -> machine + " runs " + replica + ", which belongs on " + home);
  }

  private static List<MappedPartition> partitionsOf(ClusterMap map) {
    return Stream.concat(Stream.of(map.system()), map.partitions().all().stream()).toList();
  }

  static List<ReplicaId> voters(MappedPartition partition) {
    return ids(partition, ReplicaRole.VOTER);
  }

  private static List<ReplicaId> ids(MappedPartition partition, ReplicaRole role) {
    return partition.replicas().stream()
        .filter(replica -> replica.role() == role)
        .map(MappedReplica::id)
        .toList();
  }

  static String text(MappedPartition partition) {
    return "%s in generation %d %s %s"
        .formatted(
            partition.id(),
            partition.generation(),
            partition.move().isPresent() ? "moves to" : "is on",
            partition.replicas().stream()
                .map(each -> each.id() + "@" + each.node() + " " + each.role())
                .toList());
  }

  /** Returns the first map in which a node has finished its join. */
  Optional<ClusterMap> firstWithJoined(NodeId id) {
    return versions.values().stream()
        .filter(map -> map.node(id) != null && map.node(id).standing() != NodeStanding.JOINING)
        .min(Comparator.comparingLong(ClusterMap::version));
  }
}
