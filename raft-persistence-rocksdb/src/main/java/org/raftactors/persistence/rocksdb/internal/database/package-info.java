/**
 * Opens RocksDB and the segments as one {@code Database}. Before that, {@code DirectoryCheck} and
 * {@code LogCheck} find what a crash has left or a disk has lost.
 */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.internal.database;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
