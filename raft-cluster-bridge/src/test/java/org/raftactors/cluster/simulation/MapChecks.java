package org.raftactors.cluster.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.rollback.StoredReplica;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedNode;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.cluster.system.MappedReplica;
import org.raftactors.cluster.system.NodeStanding;
import org.raftactors.cluster.system.Plan;
import org.raftactors.cluster.system.ReplicaRole;
import org.raftactors.core.membership.Configuration;
import org.raftactors.core.membership.Fence;
import org.raftactors.core.membership.ReplicaId;

/** Every version of the map, checked against the one before, the logs, and what nodes do. */
final class MapChecks {

  /** Of the system partition, unless a lower replication factor has let more nodes leave. */
  private static final int FEWEST_VOTERS = 3;

  final KeyChecks keys;
  private final Timeline time;
  private final Consumer<Plan> planAdvanced;
  private final List<ClusterMap> maps = new ArrayList<>();
  private final Map<PartitionId, LogChecks> logs = new HashMap<>();
  private final Set<StoredReplica> given = new HashSet<>();

  /** Each partition as it was before its open move. */
  private final Map<PartitionId, MappedPartition> rested = new HashMap<>();

  MapChecks(Timeline time, ClusterMap initial, Consumer<Plan> planAdvanced) {
    this.keys = new KeyChecks(time, initial);
    this.planAdvanced = planAdvanced;
    this.time = time;
    maps.add(initial);
    Maps.partitions(initial).forEach(partition -> changed(null, partition));
  }

  /** The newest map that any node has applied. Nodes never see it by this way. */
  ClusterMap newest() {
    return maps.get(maps.size() - 1);
  }

  LogChecks log(PartitionId partition) {
    return Objects.requireNonNull(logs.get(partition));
  }

  void applied(ClusterMap map) {
    if (map.version() < maps.size()) {
      Promise.STATE_MACHINE_SAFETY.check(
          map.equals(maps.get((int) map.version())),
          () -> "two maps have version " + map.version());
      return;
    }
    ClusterMap before = newest();
    maps.add(map);
    keys.mapped(map);
    Stream.concat(map.plans().stream(), map.ended().stream())
        .filter(plan -> !before.plans().contains(plan) && !before.ended().contains(plan))
        .forEach(this::changed);
    for (MappedNode node : map.nodes()) {
      if (!node.equals(before.node(node.id()))) {
        changed(node);
      }
    }
    for (MappedPartition partition : Maps.partitions(map)) {
      MappedPartition old = before.partition(partition.id());
      if (!partition.equals(old)) {
        changed(old, partition);
      }
    }
  }

  private void changed(Plan plan) {
    time.note(
        "map %d: %s, %s is %s"
            .formatted(newest().version(), plan.title(), plan.kind(), plan.phase()));
    if (plan.phase() == Plan.Phase.DECIDED) {
      MappedPartition source = Maps.partition(newest(), plan.source());
      MappedPartition survivor = Maps.partition(newest(), plan.target().orElseThrow());
      Promise.ENOUGH_VOTERS.check(
          Maps.voters(survivor) >= Maps.voters(source),
          () -> Maps.text(source) + " is merged into " + Maps.text(survivor));
    }
    planAdvanced.accept(plan);
  }

  private void changed(MappedNode node) {
    time.note("map " + newest().version() + ": " + node.id() + " is " + node.standing());
    if (node.standing() == NodeStanding.GONE) {
      for (MappedPartition partition : Maps.partitions(newest())) {
        MappedReplica replica = partition.replicaOn(node.id());
        Promise.NEEDED_REPLICAS_STAY.check(
            replica == null || !log(partition.id()).members().isVoter(replica.id()),
            () -> node.id() + " is gone, and is a voter in the log of " + partition.id());
      }
    }
  }

  private void changed(@Nullable MappedPartition old, MappedPartition partition) {
    PartitionId id = partition.id();
    time.note("map " + newest().version() + ": " + Maps.text(partition));
    if (old == null) {
      LogChecks log = new LogChecks(partition, time, members -> committed(id, members));
      Promise.IDS_ARE_GIVEN_ONCE.check(logs.put(id, log) == null, () -> id + " was there before");
    } else if (old.move().isEmpty()) {
      int factor = id.equals(ClusterMap.SYSTEM) ? systemVoters() : newest().factorOf(partition);
      Promise.ENOUGH_VOTERS.check(
          Maps.voters(partition) >= Math.min(factor, Maps.voters(old)),
          () -> Maps.text(partition) + ", and is to have " + factor + " voters");
    }
    for (MappedReplica replica : partition.replicas()) {
      MappedReplica known = old == null ? null : old.replica(replica.id());
      Promise.IDS_ARE_GIVEN_ONCE.check(
          known == null
              ? given.add(HostedReplicas.key(id, replica.id()))
              : known.node().equals(replica.node()),
          () -> id + " had " + replica.id() + " before");
    }
    if (partition.move().isEmpty()) {
      rested.put(id, partition);
    }
    compare(partition, log(id).members());
  }

  private int systemVoters() {
    List<MappedNode> up =
        newest().nodes().stream().filter(node -> node.standing() == NodeStanding.UP).toList();
    List<NodeId> replaced = up.stream().flatMap(node -> node.replaces().stream()).toList();
    long staying = up.stream().filter(node -> !replaced.contains(node.id())).count();
    return Math.max(staying, newest().replicationFactor()) < FEWEST_VOTERS ? 1 : FEWEST_VOTERS;
  }

  private void committed(PartitionId id, Configuration members) {
    MappedPartition partition = newest().partition(id);
    if (partition != null) {
      compare(partition, members);
    }
  }

  /** The voters in a log are those before the open move, or those that it wants. */
  private void compare(MappedPartition partition, Configuration members) {
    MappedPartition before = Objects.requireNonNull(rested.get(partition.id()));
    Supplier<String> both = () -> Maps.text(partition) + ", but its log has " + members;
    Promise.MAP_FOLLOWS_THE_LOGS.check(
        partition.plan().isPresent()
            ? partition.move().isEmpty() && partition.generation() <= members.fence().generation()
            : members.fence().equals(new Fence(partition.generation(), false)),
        both);
    Promise.NEEDED_REPLICAS_STAY.check(
        members.members().stream().allMatch(member -> partition.replica(member) != null), both);
    Promise.ENOUGH_VOTERS.check(
        members.voters().size() >= Math.min(Maps.voters(before), Maps.voters(partition)), both);
    Promise.MEMBERS_CHANGE_BY_PLAN.check(
        members.voters().equals(Maps.ids(partition, ReplicaRole.VOTER))
            || members.voters().equals(Maps.ids(before, ReplicaRole.VOTER))
            || dropsAnotherVoter(before, partition, members),
        both);
  }

  /** A move that only takes a voter away may take a lost one instead, but never one more. */
  private static boolean dropsAnotherVoter(
      MappedPartition before, MappedPartition moving, Configuration members) {
    return Maps.voters(moving) < Maps.voters(before)
        && members.voters().size() == Maps.voters(moving)
        && Maps.ids(before, ReplicaRole.VOTER).containsAll(members.voters());
  }

  /** A node runs neither a replica whose journal it has, nor a successor of it. */
  void idle(NodeId node, StoredReplica replica) {
    MappedPartition partition = newest().partition(new PartitionId(replica.partition()));
    MappedReplica wanted = partition == null ? null : partition.replicaOn(node);
    Promise.NEEDED_REPLICAS_STAY.check(
        wanted == null || wanted.id().value() != replica.replica(),
        () -> node + " does not run " + replica);
  }

  /** A node deletes a replica. The map lists every member of a log, and every one to come. */
  void ends(StoredReplica replica) {
    MappedPartition partition = newest().partition(new PartitionId(replica.partition()));
    Promise.NEEDED_REPLICAS_STAY.check(
        partition == null || partition.replica(new ReplicaId(replica.replica())) == null,
        () -> replica + " is deleted");
  }
}
