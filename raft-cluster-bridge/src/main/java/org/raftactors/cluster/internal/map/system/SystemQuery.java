package org.raftactors.cluster.internal.map.system;

/**
 * Asks if a map is the present one. Answered by {@link SystemAnswer.Done} or {@link
 * SystemAnswer.Stale}; the map itself reaches each node by the log.
 *
 * @param version of the map that the asker has
 */
public record SystemQuery(long version) {}
