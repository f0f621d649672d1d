package org.raftactors.cluster;

import java.time.Duration;
import java.util.Optional;

/**
 * A node of the cluster: as the cluster has decided, and as the node that was asked sees it. Later
 * releases tell more: read it by its accessors rather than by record patterns.
 *
 * @param node its id
 * @param host host name or address of its remoting
 * @param port the port of its remoting
 * @param state its relation to the cluster
 * @param mayLead false during maintenance: it gives away leadership of its partitions
 * @param level the newest formats of data that its release knows
 * @param replaces the node whose place it has taken, if any
 * @param replicas number of partitions that have, or are to have, a replica on it
 * @param silence time since its last sign of life, zero if there was one a moment ago
 * @param report statement of the node about its replicas; empty if it did not answer
 * @param zone names what fails together with it; empty if it names none
 */
public record ClusterNode(
    NodeId node,
    String host,
    int port,
    State state,
    boolean mayLead,
    int level,
    Optional<NodeId> replaces,
    int replicas,
    Duration silence,
    Optional<Report> report,
    Optional<String> zone) {

  /** Relation of a node to the cluster. */
  public enum State {
    /** Taken in, and about to get the map of the cluster. */
    JOINING,
    /** Holds replicas. */
    UP,
    /** Gives its replicas to others. */
    LEAVING,
    /** Has left for good. */
    GONE
  }

  /**
   * Statement of a node about its replicas.
   *
   * @param replicas number of those that run there
   * @param leaders number of partitions that it leads
   * @param caughtUp number of replicas that have caught up
   * @param entriesBehind entries that are known to be committed, and not applied there yet
   */
  public record Report(int replicas, int leaders, int caughtUp, long entriesBehind) {}
}
