package org.raftactors.cluster.internal.operations.moves;

import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Holds;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.MoveWatch;
import org.raftactors.cluster.internal.map.placement.Objections;
import org.raftactors.cluster.internal.map.placement.Outlook;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.placement.Shortages;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.Move;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.explain.PlacementFacts;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * This node's view of placement: the {@link Planner} with the last reports, and the reasons that
 * its controllers have for waiting. Nothing of it is durable, and old reports count as none. For
 * any thread.
 */
public final class NodePlacement {

  private record Received(Reports reports, long at) {}

  private static final Duration NEVER = Duration.ofDays(1_000);

  /** Time beyond their interval for which reports count. */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /** Time between polls while a node has not reported its start. */
  private static final Duration SOON = Duration.ofMillis(500);

  private final ProcessEnvironment process;
  private final NodeSettings settings;
  private final Presence presence;
  private final Supplier<ClusterMap> maps;
  private final Set<NodeId> notedAsLeaving;
  private final NextChange withoutRepairs;
  private final MoveWatch moves;
  private final Map<Long, PlanWait> planWaits = new ConcurrentHashMap<>();
  private volatile List<Intent.Wait> reshapeWaits = List.of();
  private volatile @Nullable Received received;
  private volatile Shortages shortages = Shortages.NONE;

  /** Makes the view of a node that has not polled any reports yet. */
  public NodePlacement(NodeSettings settings, NodeState state, ProcessEnvironment process) {
    this.process = process;
    this.settings = settings;
    this.presence = state.presence();
    this.maps = state::map;
    this.moves = new MoveWatch(settings.repairAfter());
    this.notedAsLeaving = state.notedAsLeaving();
    this.withoutRepairs = new NextChange(presence, NEVER, /* letsNodesGo= */ false, process);
  }

  /** The coming moves and the present waits. {@link ReportPolls#refresh} comes first. */
  public Outlook outlook(ClusterMap map) {
    return Outlook.of(map, sight(), settings.placement().limits());
  }

  /** The first voters of new partitions, as of {@link Planner#founders}. */
  public List<List<SystemCommand.NewReplica>> place(ClusterMap map, int partitions, int factor) {
    return Planner.founders(map, sight(), partitions, factor);
  }

  /** The checks of an operator's request. Those of room need {@link ReportPolls#refresh} first. */
  public Objections objections(ClusterMap map) {
    return new Objections(map, sight());
  }

  /** The command that keeps balancing from a partition which an operator is about to move. */
  public Optional<SystemCommand> hold(ClusterMap map, PartitionId partition) {
    return Holds.add(map, partition, process.now(), settings.placement().manualMoveHold());
  }

  /** The command that gives all held partitions back to balancing. */
  public Optional<SystemCommand> balance(ClusterMap map) {
    return Holds.end(map);
  }

  /** Notes the reason why an open plan or move waits; empty if it goes on. */
  public void planWaits(long plan, PlanWait reason) {
    if (planWaits.put(plan, reason) == null) {
      ClusterMap map = maps.get();
      Set<Long> open = new HashSet<>();
      map.plans().forEach(each -> open.add(each.id()));
      MoveController.moving(map).forEach(each -> open.add(each.move().orElseThrow().id()));
      planWaits.keySet().retainAll(open);
    }
  }

  void reshapeWaits(List<Intent.Wait> waits) {
    reshapeWaits = waits;
  }

  /** All reasons for waiting. Without a poll, no node is blamed for a missing report. */
  public PlacementFacts facts() {
    Planner.Sight sight = reports().isPresent() ? sight() : sight(node -> true, node -> true);
    return PlacementFacts.of(
        Stream.concat(
                Planner.waits(maps.get(), sight, settings.placement().limits()).stream(),
                reshapeWaits.stream())
            .map(PlacementFacts.Unbegun::of)
            .toList(),
        openWaits());
  }

  /** The youngest replica of a moving partition is the one that needs room. */
  private Map<Long, PlanWait> openWaits() {
    Map<Long, PlanWait> waits = new TreeMap<>(planWaits);
    for (MappedPartition partition : maps.get().partitions().moving()) {
      Move move = partition.move().orElseThrow();
      NodeId target = partition.replicas().get(partition.replicas().size() - 1).node();
      if (shortages.isShort(move, target)) {
        waits.put(
            move.id(),
            PlanWait.forNodes(
                target + " has too little disk space for the partition",
                List.of(target),
                List.of(target)));
      }
    }
    for (MappedPartition partition : MoveController.moving(maps.get())) {
      long move = partition.move().orElseThrow().id();
      if (waits.getOrDefault(move, PlanWait.NONE).text().isEmpty()
          && moves.standsStill(partition)) {
        waits.put(
            move,
            PlanWait.of(
                "it has made no progress for %d s or more".formatted(MoveWatch.STALL.toSeconds())));
      }
    }
    return waits;
  }

  /** The next change of a map, unless it is a repair or the end of a node's removal. */
  public Optional<SystemCommand> nextChange(ClusterMap map) {
    return withoutRepairs.of(map, reports().orElse(Reports.NONE));
  }

  /** The step to take now. There is none before a poll: disks may be full. */
  Optional<Intent.Step> step(ClusterMap map) {
    Planner.Sight sight = sight(node -> false, notedAsLeaving::contains);
    return reports().flatMap(any -> Planner.step(map, sight, settings.placement().limits()));
  }

  /** The sight for looking ahead, which expects that the notes of this node will be written. */
  Planner.Sight sight() {
    return sight(node -> false, node -> true);
  }

  private Planner.Sight sight(Predicate<NodeId> trusted, Predicate<NodeId> noted) {
    return new ReportedSight(
        presence,
        presence.sight(settings.repairAfter()),
        reports().orElse(Reports.NONE),
        shortages,
        moves,
        trusted,
        noted,
        process.now());
  }

  Duration reportInterval() {
    return settings.placement().reportInterval();
  }

  MoveWatch moves() {
    return moves;
  }

  /** Takes the answers to a poll, which count for the moves that were open when it began. */
  synchronized void reported(Reports reports, ClusterMap asked) {
    moves.follow(maps.get());
    long now = process.nanoTime();
    received = new Received(reports, now);
    shortages = shortages.after(MoveController.moving(asked), reports, settings.repairAfter(), now);
  }

  boolean needsReports() {
    Planner.Sight sight = sight();
    boolean allStarted =
        maps.get().nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE && presence.isPresent(node.id()))
            .allMatch(node -> sight.hasStarted(node.id()));
    return youngerThan(allStarted ? reportInterval() : SOON).isEmpty();
  }

  private Optional<Reports> reports() {
    return youngerThan(reportInterval().plus(GRACE));
  }

  private Optional<Reports> youngerThan(Duration age) {
    return Optional.ofNullable(received)
        .filter(last -> process.nanoTime() - last.at() < age.toNanos())
        .map(Received::reports);
  }
}
