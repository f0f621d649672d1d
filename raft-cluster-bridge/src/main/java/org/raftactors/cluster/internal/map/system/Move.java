package org.raftactors.cluster.internal.map.system;

/**
 * An open plan to change the replicas of a partition. Their roles say what is wanted.
 *
 * @param id of the plan, never given again in the cluster
 */
public record Move(long id) {}
