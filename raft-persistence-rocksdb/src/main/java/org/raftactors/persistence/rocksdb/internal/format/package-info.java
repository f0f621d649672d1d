/**
 * Defines the store's keys and records, and reads and changes its rows. {@code StoreKeys} and
 * {@code RecordCodec} describe the bytes on disk.
 */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.internal.format;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
