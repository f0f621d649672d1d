package org.raftactors.cluster;

import java.util.List;

/**
 * Health of a node.
 *
 * @param live true if the node runs; if not, it must be started again
 * @param ready true if every replica on it knows a leader and has caught up with the first one that
 *     it heard after its start; failed or leaderless replicas of named applications do not count,
 *     nor does a failure that the nodes {@linkplain RaftNode#ready share}
 * @param problems reasons why it is not ready, in words; empty if it is
 */
public record NodeHealth(boolean live, boolean ready, List<String> problems) {}
