package org.raftactors.cluster.internal.map.system;

/**
 * A copy of the sealed source of a merge. All copies of one plan hold the same state, since nothing
 * changes behind a seal.
 *
 * @param plan id of the merge
 * @param time of the copy's last entry, in milliseconds since 1970; not before that of the seal
 */
public record SealedState(long plan, long time) {}
