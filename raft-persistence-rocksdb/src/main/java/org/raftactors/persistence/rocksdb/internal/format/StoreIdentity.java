package org.raftactors.persistence.rocksdb.internal.format;

import java.util.UUID;

/** Identity of a store, and whether it was created by the opening that says so. */
public record StoreIdentity(UUID storeId, boolean created) {}
