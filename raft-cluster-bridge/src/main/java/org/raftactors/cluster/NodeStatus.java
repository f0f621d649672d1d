package org.raftactors.cluster;

/**
 * The state of a node as the Pekko cluster sees it. Advice only: it decides about no quorum, and
 * partitions elect and serve without it.
 *
 * @param node the node
 * @param host host name or address of its remoting
 * @param port the port of its remoting
 * @param member true if it is a member of this node's Pekko cluster
 * @param reachable true if it is a member that is reachable, as far as this node knows
 */
public record NodeStatus(NodeId node, String host, int port, boolean member, boolean reachable) {}
