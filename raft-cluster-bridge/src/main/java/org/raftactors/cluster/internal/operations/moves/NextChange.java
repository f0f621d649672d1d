package org.raftactors.cluster.internal.operations.moves;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.placement.Holds;
import org.raftactors.cluster.internal.map.placement.MoveWatch;
import org.raftactors.cluster.internal.map.placement.Planner;
import org.raftactors.cluster.internal.map.placement.Reports;
import org.raftactors.cluster.internal.map.placement.Shortages;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.Presence;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Asks the {@link Planner}, which looks at every partition, only if the map or the sight of the
 * nodes has changed, or if its last answer is old. For any thread.
 */
final class NextChange {

  /** A change of the sight that is not noticed delays a step only for this time. */
  private static final long LIFETIME_NANOS = Duration.ofSeconds(30).toNanos();

  private record Known(ClusterMap map, List<?> sight, long at, Optional<SystemCommand> next) {}

  private record Seen(boolean present, boolean suspected, boolean lost) {}

  private final ProcessEnvironment process;
  private final Presence presence;
  private final Duration repairAfter;
  private final boolean letsNodesGo;
  private volatile @Nullable Known known;

  /**
   * Asks the planner in one of two ways.
   *
   * @param letsNodesGo false to pass over the last step of a node's removal, which may have to wait
   *     while other changes go on
   */
  NextChange(
      Presence presence, Duration repairAfter, boolean letsNodesGo, ProcessEnvironment process) {
    this.letsNodesGo = letsNodesGo;
    this.process = process;
    this.presence = presence;
    this.repairAfter = repairAfter;
  }

  /** The command that the planner would give now, without limits. */
  @SuppressWarnings("ReferenceEquality") // each change makes a new one, perhaps of the same version
  Optional<SystemCommand> of(ClusterMap map, Reports reports) {
    List<?> before = fingerprint(map, reports);
    Known last = known;
    long now = process.nanoTime();
    if (last != null
        && last.map() == map
        && last.sight().equals(before)
        && now - last.at() < LIFETIME_NANOS) {
      return last.next();
    }
    Optional<SystemCommand> next =
        Planner.next(
            map,
            new ReportedSight(
                presence,
                presence.sight(repairAfter),
                reports,
                Shortages.NONE,
                new MoveWatch(repairAfter),
                node -> true,
                node -> letsNodesGo,
                process.now()));
    known = before.equals(fingerprint(map, reports)) ? new Known(map, before, now, next) : null;
    return next;
  }

  /** All that the answers of a {@link Planner.Sight} depend on. */
  private List<?> fingerprint(ClusterMap map, Reports reports) {
    Planner.Sight sight = presence.sight(repairAfter);
    List<Object> all = new ArrayList<>(List.of(reports, Holds.of(map, process.now())));
    all.add(presence.connections().all());
    for (MappedNode node : map.nodes()) {
      NodeId id = node.id();
      all.add(new Seen(sight.isPresent(id), sight.isSuspected(id), isLong(presence.silence(id))));
      all.add(presence.announcements().of(id));
      all.add(isLong(presence.announcements().unchangedFor(id)));
      all.add(presence.conditions().of(id));
      all.add(isLong(presence.conditions().troubleTime(id)));
      all.add(sight.hangsBriefly(id));
      all.add(presence.hasJustReturned(id, repairAfter));
      all.add(presence.damaged(id));
      presence.damaged(id).stream()
          .filter(each -> isLong(presence.outage(each, id)))
          .forEach(all::add);
    }
    map.system().replicas().forEach(each -> all.add(sight.isLost(ClusterMap.SYSTEM, each)));
    return all;
  }

  private boolean isLong(Duration outage) {
    return outage.compareTo(repairAfter) >= 0;
  }
}
