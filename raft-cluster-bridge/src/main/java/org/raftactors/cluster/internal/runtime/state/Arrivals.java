package org.raftactors.cluster.internal.runtime.state;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.system.ClusterMap;

/**
 * The replicas of partitions that have just come into being, as far as the node's readiness goes. A
 * new partition lacks a leader on all its nodes at once, which must not take them all out of
 * service: it counts after a grace. Nothing is durable. Written by the node's actor, read by any
 * thread.
 */
public final class Arrivals {

  /** Hello intervals for the seed and the first election. */
  static final int GRACE = 20;

  /** Hello intervals within which the planner begins a change that it wants. */
  private static final int PLANNING = 60;

  private final Map<PartitionId, Integer> graces = new ConcurrentHashMap<>();
  private final Map<PartitionId, PartitionId> parents = new ConcurrentHashMap<>();

  private volatile boolean hadItsShare;
  private volatile boolean hadItsMap;
  private volatile int intervalsAtRest;
  private volatile long lastVersion;

  /** Notes that the map is not one of those that a start goes through. Called on any thread. */
  public void markMapReplayed() {
    hadItsMap = true;
  }

  /** Tells whether that was so once in this run: a map that lags later takes nothing from it. */
  public boolean hadItsMap() {
    return hadItsMap;
  }

  /** Notes that the node has all the replicas that it is to get. Called on any thread. */
  public void markShareComplete() {
    hadItsShare = true;
  }

  /** Tells whether it had them once in this run: a later replica takes nothing from its service. */
  public boolean hadItsShare() {
    return hadItsShare;
  }

  /** Begins the grace of a partition that was just created or split off. */
  public void add(PartitionId partition) {
    graces.put(partition, GRACE);
  }

  /**
   * Tells whether the planner has left the map alone for so long that it evidently wants no change.
   * The planner goes by its own view of the nodes, which may differ from this node's view for good.
   */
  public boolean isAtRest(ClusterMap map) {
    return map.version() == lastVersion && intervalsAtRest >= PLANNING;
  }

  /** A hello interval is over, at the end of which the node has the given map. */
  public void tick(ClusterMap map) {
    boolean rests = map.version() == lastVersion && map.plans().isEmpty() && !isMoving(map);
    intervalsAtRest = rests ? Math.min(PLANNING, intervalsAtRest + 1) : 0;
    lastVersion = map.version();
    graces.replaceAll((partition, left) -> left - 1);
    graces.values().removeIf(left -> left == 0);
  }

  private static boolean isMoving(ClusterMap map) {
    return map.system().move().isPresent() || !map.partitions().moving().isEmpty();
  }

  public boolean isInGrace(PartitionId partition) {
    return graces.containsKey(partition);
  }

  /** Notes a child whose replica waits for that of its parent. */
  public void waits(PartitionId child, PartitionId parent) {
    parents.put(child, parent);
  }

  /** Forgets the children that wait no longer. */
  public void retainWaiting(Predicate<PartitionId> stillWaits) {
    parents.keySet().removeIf(stillWaits.negate());
  }

  public List<PartitionId> waiting() {
    return parents.keySet().stream().sorted().toList();
  }

  /** Lists the children that have waited for longer than their grace. */
  public List<String> problems() {
    return new TreeMap<>(parents)
        .entrySet().stream()
            .filter(each -> !isInGrace(each.getKey()))
            .map(
                each ->
                    "%s waits until %s has applied its split"
                        .formatted(each.getKey(), each.getValue()))
            .toList();
  }
}
