package org.raftactors.cluster.internal.map.rollback;

/**
 * One start of a node's replicas, as its store has it written down.
 *
 * @param number counts the starts of this store, from 1
 * @param run a random number of the process
 * @param batch the last batch that was synced before this start
 */
public record StoreStart(long number, long run, long batch) {}
