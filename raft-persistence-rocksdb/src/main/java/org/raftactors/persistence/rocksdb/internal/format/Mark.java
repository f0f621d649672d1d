package org.raftactors.persistence.rocksdb.internal.format;

import java.util.UUID;

/**
 * One high-water mark.
 *
 * @param count number of marks that the store has had, with this one
 * @param clean true if it was written by a stop after which nothing was in flight
 * @param storeId id of the store
 * @param position position up to which the store was synced when it was written
 */
public record Mark(long count, boolean clean, UUID storeId, StorePosition position) {}
