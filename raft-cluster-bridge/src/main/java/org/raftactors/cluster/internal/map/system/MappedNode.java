package org.raftactors.cluster.internal.map.system;

import java.util.Optional;
import org.raftactors.cluster.NodeId;

/**
 * A node in the {@link ClusterMap}.
 *
 * @param id its name
 * @param store the id of its store, which is no other node's
 * @param host host name or address of its remoting
 * @param port the port of its remoting
 * @param zone names what fails together with it, empty if unknown
 * @param level the newest durable formats that it knows, 0 for those of the first release
 * @param mayLead false during maintenance: its replicas hand over leadership
 * @param standing its relation to the cluster
 * @param replaces the node whose place it takes: that one leaves as soon as this one is up
 */
public record MappedNode(
    NodeId id,
    String store,
    String host,
    int port,
    String zone,
    int level,
    boolean mayLead,
    NodeStanding standing,
    Optional<NodeId> replaces) {

  /** The top-level domain {@code invalid} is reserved, so no node has this name. */
  private static final String UNKNOWN_HOST = "unknown.invalid";

  /** A node that takes nobody's place. */
  public MappedNode(
      NodeId id,
      String store,
      String host,
      int port,
      String zone,
      int level,
      boolean mayLead,
      NodeStanding standing) {
    this(id, store, host, port, zone, level, mayLead, standing, Optional.empty());
  }

  /** An initial node of a cluster, which knows no more of it than id, store and address. */
  static MappedNode initial(NodeId id, String store, String host, int port) {
    return new MappedNode(id, store, host, port, "", 0, true, NodeStanding.UP);
  }

  /** The same node with another standing. */
  public MappedNode as(NodeStanding other) {
    return new MappedNode(id, store, host, port, zone, level, mayLead, other, replaces);
  }

  /** The same node with leaders on it, or without. */
  public MappedNode leading(boolean may) {
    return new MappedNode(id, store, host, port, zone, level, may, standing, replaces);
  }

  /** The same node, which takes nobody's place. */
  MappedNode besideOthers() {
    return new MappedNode(id, store, host, port, zone, level, mayLead, standing);
  }

  /** The same node at another address, of another release. */
  public MappedNode at(String otherHost, int otherPort, int otherLevel) {
    return new MappedNode(
        id, store, otherHost, otherPort, zone, otherLevel, mayLead, standing, replaces);
  }

  /** False if the map lacks the address, as the first map after a restore or a recovery may. */
  public boolean hasAddress() {
    return !host.isEmpty() && !host.equals(UNKNOWN_HOST);
  }

  /**
   * The same node with a placeholder if it has no address. The map refuses each change of a node
   * without a host, and must keep that rule to agree with earlier releases.
   */
  public MappedNode withAnyAddress() {
    return hasAddress() ? this : at(UNKNOWN_HOST, 1, level);
  }

  /** The same node in another zone. */
  public MappedNode in(String otherZone) {
    return new MappedNode(id, store, host, port, otherZone, level, mayLead, standing, replaces);
  }
}
