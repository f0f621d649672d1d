package org.raftactors.cluster.internal.runtime.explain;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;

/**
 * One thing that is wrong with a cluster, or worth knowing. Later releases tell more: read it by
 * its accessors rather than by record patterns.
 *
 * @param code kind of finding, such as {@code no-majority}; a code keeps its meaning, and later
 *     releases add others
 * @param severity its urgency
 * @param node the node to look at, if there is a single one
 * @param partitions all that it holds for; empty if it concerns a node as a whole
 * @param text the problem and its cause, for people; it describes the first of the partitions
 * @param remedy the next step for an operator
 * @param figures the numbers behind the text, with their units in their names
 */
public record Finding(
    String code,
    Severity severity,
    Optional<NodeId> node,
    List<PartitionId> partitions,
    String text,
    String remedy,
    Map<String, Long> figures) {

  /** Urgency of a finding, the highest first. */
  public enum Severity {
    /** Requests fail or wait now, or data is in danger. */
    CRITICAL,
    /** Requests are served, but more slowly or with fewer replicas than they should be. */
    WARNING,
    /** Something is under way, or was asked for. */
    INFO
  }
}
