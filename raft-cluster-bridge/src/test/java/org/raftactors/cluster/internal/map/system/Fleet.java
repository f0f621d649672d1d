package org.raftactors.cluster.internal.map.system;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.MoveProgress;
import org.raftactors.cluster.internal.map.placement.MoveWatch;
import org.raftactors.cluster.internal.map.placement.Outlook;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.cluster.internal.support.settings.MoveLimits;
import org.raftactors.internal.support.format.FormatLevel;

/** A map whose nodes a test controls. Its moves and plans end when the test says so. */
public final class Fleet implements Planner.Sight {
  public final Set<NodeId> silent = new HashSet<>();
  public final Set<NodeId> dead = new HashSet<>();
  public final Set<NodeId> suspected = new HashSet<>();
  public final Set<NodeId> starting = new HashSet<>();
  public final Map<NodeId, Long> room = new HashMap<>();
  public final Set<NodeId> stopping = new HashSet<>();
  public final Map<NodeId, DiskVerdict> disks = new HashMap<>();
  public final MoveWatch moves = new MoveWatch(Duration.ofMinutes(1));
  public long partitionBytes;
  public long storedBytes;
  public Instant now = Instant.EPOCH;
  public ClusterMap map;

  /** Nodes n1, n2 and so on in these zones, each with all partitions. */
  public Fleet(int partitions, String... zones) {
    List<MappedNode> nodes =
        IntStream.range(0, zones.length)
            .mapToObj(i -> TestMap.node(i + 1, NodeStanding.UP, FormatLevel.NEWEST).in(zones[i]))
            .toList();
    map = InitialMap.of(partitions, nodes).withLevel(FormatLevel.NEWEST);
  }

  public static NodeId node(int number) {
    return new NodeId("n" + number);
  }

  public MappedPartition partition(long id) {
    return requireNonNull(map.partition(new PartitionId(id)));
  }

  public void apply(SystemCommand command) {
    assertThat(SystemMachine.answer(map, command)).isInstanceOf(SystemAnswer.Done.class);
    map = Planner.after(map, command);
  }

  public void set(String key, Object value) {
    apply(new SystemCommand.PutSetting(map.version(), key, value.toString()));
  }

  /** Adds a node, and plans until it is up. */
  public void join(String zone) {
    MappedNode node =
        TestMap.node(map.nodes().size() + 1, NodeStanding.JOINING, FormatLevel.NEWEST).in(zone);
    apply(new SystemCommand.PutNode(map.version(), node));
    while (requireNonNull(map.node(node.id())).standing() != NodeStanding.UP) {
      settle();
      apply(Planner.next(map, this).orElseThrow());
    }
  }

  /** Does nothing if the map refuses. */
  public void leave(NodeId node) {
    map =
        Planner.after(
            map,
            new SystemCommand.PutNode(
                map.version(), requireNonNull(map.node(node)).as(NodeStanding.LEAVING)));
  }

  /** Makes a whole move as an operator would, if the map allows it. */
  public void assign(long id, NodeId to, ReplicaRole role, @Nullable NodeId from) {
    map =
        Planner.after(
            map,
            new SystemCommand.Assign(
                map.version(),
                new PartitionId(id),
                Optional.of(new SystemCommand.NewReplica(to, role)),
                Optional.ofNullable(from).map(partition(id)::replicaOn).map(MappedReplica::id)));
    settle();
  }

  public void settle() {
    map = Outlook.settled(map);
  }

  /** Takes all steps that can begin side by side. */
  public List<Intent.Step> begin(MoveLimits limits) {
    List<Intent.Step> steps = new ArrayList<>();
    for (Optional<Intent.Step> next = Planner.step(map, this, limits);
        next.isPresent();
        next = Planner.step(map, this, limits)) {
      apply(next.get().command());
      steps.add(next.get());
    }
    return steps;
  }

  /** Plans until nothing is left to do. */
  public List<Intent.Step> rest(MoveLimits limits) {
    List<Intent.Step> steps = new ArrayList<>();
    do {
      settle();
      assertThat(steps.size()).as("steps without rest").isLessThan(1_000);
    } while (steps.addAll(begin(limits)));
    return steps;
  }

  public long voters(NodeId node) {
    return map.partitions().all().stream()
        .filter(
            each ->
                each.replicas().stream()
                    .filter(replica -> replica.role() == ReplicaRole.VOTER)
                    .map(MappedReplica::node)
                    .toList()
                    .contains(node))
        .count();
  }

  @Override
  public boolean isSuspected(NodeId node) {
    return suspected.contains(node);
  }

  @Override
  public DiskVerdict disk(NodeId node) {
    return disks.getOrDefault(node, DiskVerdict.GOOD);
  }

  @Override
  public boolean isStopping(NodeId node) {
    return stopping.contains(node);
  }

  @Override
  public MoveProgress progress(MappedPartition partition, PartitionStatus leader) {
    return moves.progress(partition, leader);
  }

  @Override
  public int failures(PartitionId partition, NodeId node) {
    return moves.failures(partition, node);
  }

  @Override
  public boolean isPresent(NodeId node) {
    return !silent.contains(node) && !dead.contains(node);
  }

  @Override
  public boolean isLost(PartitionId partition, MappedReplica replica) {
    return dead.contains(replica.node());
  }

  @Override
  public boolean hasStarted(NodeId node) {
    return !starting.contains(node);
  }

  @Override
  public long room(NodeId node) {
    return room.getOrDefault(node, Long.MAX_VALUE);
  }

  @Override
  public boolean hasRunOutOfRoom(Move move, NodeId node) {
    return room(node) == 0;
  }

  @Override
  public long bytes(MappedPartition partition) {
    return partitionBytes;
  }

  @Override
  public long storedBytes(MappedPartition partition) {
    return storedBytes;
  }

  @Override
  public Instant now() {
    return now;
  }
}
