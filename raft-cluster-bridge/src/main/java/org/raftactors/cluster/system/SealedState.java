package org.raftactors.cluster.system;

/**
 * Identity of the snapshot that the source of a merge has taken at its seal.
 *
 * @param plan id of the merge
 * @param index of the seal in the source's log
 * @param term of that entry
 * @param time of that entry, as the log has it
 * @param digest of the state, in hexadecimal
 */
public record SealedState(long plan, long index, long term, long time, String digest) {}
