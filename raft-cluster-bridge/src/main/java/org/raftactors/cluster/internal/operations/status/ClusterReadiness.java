package org.raftactors.cluster.internal.operations.status;

import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/**
 * The majorities of all partitions at one moment, as {@link
 * org.raftactors.cluster.RaftCluster#readiness} has found them. Later releases tell more: read it
 * by its accessors rather than by record patterns.
 *
 * @param problems a sentence for each partition that lacks a leader or a majority, by partition id
 * @param leaders the node that leads each partition that has a leader, the system partition
 *     included
 */
public record ClusterReadiness(List<String> problems, Map<PartitionId, NodeId> leaders) {

  /**
   * Copies problems and leaders.
   *
   * @param problems as above
   * @param leaders as above
   */
  public ClusterReadiness {
    problems = List.copyOf(problems);
    leaders = Collections.unmodifiableMap(new TreeMap<>(Map.copyOf(leaders)));
  }

  /**
   * Tells whether every partition has a leader and a majority that has caught up, or is no worse
   * off without the nodes that are to stop.
   *
   * @return true if there are no problems
   */
  public boolean ready() {
    return problems.isEmpty();
  }
}
