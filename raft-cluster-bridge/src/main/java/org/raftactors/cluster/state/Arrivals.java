package org.raftactors.cluster.state;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.raftactors.PartitionId;

/**
 * The replicas of partitions that have just come into being, as far as the node's readiness goes. A
 * new partition lacks a leader on all its nodes at once, which must not take them all out of
 * service: it counts after a grace. Nothing is durable. Written by the node's actor, read by any
 * thread.
 */
public final class Arrivals {

  /** Hello intervals for the seed and the first election. */
  static final int GRACE = 20;

  private final Map<PartitionId, Integer> graces = new ConcurrentHashMap<>();
  private final Map<PartitionId, PartitionId> parents = new ConcurrentHashMap<>();

  private volatile boolean hadItsShare;
  private volatile boolean hadItsMap;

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

  public void tick() {
    graces.replaceAll((partition, left) -> left - 1);
    graces.values().removeIf(left -> left == 0);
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
