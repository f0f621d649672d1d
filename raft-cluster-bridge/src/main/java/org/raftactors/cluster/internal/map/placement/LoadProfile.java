package org.raftactors.cluster.internal.map.placement;

import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import org.raftactors.cluster.internal.map.system.PositionRange;

/** Distribution of a partition's requests over its range, from the quantiles of all nodes. */
final class LoadProfile {

  /** Least share of the requests that each part must get for a split to be worth it. */
  private static final double LEAST_SHARE = 0.2;

  private final NavigableMap<Long, Double> requests = new TreeMap<>(Long::compareUnsigned);

  LoadProfile(List<NodeReport.Figures> figures, PositionRange range) {
    for (NodeReport.Figures each : figures) {
      each.quantiles().stream()
          .filter(range::contains)
          .forEach(
              position ->
                  requests.merge(position, each.requests() / each.quantiles().size(), Double::sum));
    }
  }

  boolean isEmpty() {
    return requests.isEmpty();
  }

  /** The boundary that divides the requests most evenly; empty if none is worth a split. */
  Optional<Long> boundary() {
    return requests.keySet().stream()
        .max(Comparator.comparingDouble(this::smallerShare))
        .filter(this::divides);
  }

  boolean divides(long boundary) {
    return smallerShare(boundary) >= LEAST_SHARE;
  }

  /** Names the busiest key, as a clause. */
  String hottest() {
    Map.Entry<Long, Double> most =
        Collections.max(requests.entrySet(), Map.Entry.comparingByValue());
    return "about %d %% of them are for one key, at position %016x"
        .formatted(Math.round(100 * most.getValue() / sum(requests)), most.getKey());
  }

  private double smallerShare(long boundary) {
    double below = sum(requests.headMap(boundary)) / sum(requests);
    return Math.min(below, 1 - below);
  }

  private static double sum(Map<Long, Double> part) {
    return part.values().stream().mapToDouble(Double::doubleValue).sum();
  }
}
