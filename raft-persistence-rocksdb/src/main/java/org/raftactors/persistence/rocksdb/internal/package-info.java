/**
 * The store behind the plugins. Not part of the API.
 *
 * <ul>
 *   <li><b>Entry points</b>, one for each plugin: {@code JournalOperations}, {@code
 *       SnapshotOperations}, {@code QueryOperations}, {@code CleanupOperations}.
 *   <li><b>Engine</b>: {@code StoreEngine} opens, closes and reads; {@code StoreWriter} writes the
 *       tasks of {@code StoreQueue} in batches, each in a {@code WriterSession}, on the thread that
 *       {@code LoopWrites} chooses.
 *   <li><b>Upkeep</b>: {@code Scrub} checks the data, and {@code SpaceReclaimer} frees space.
 * </ul>
 *
 * <p>The layers below are {@code database}, {@code segments}, {@code files} and {@code format}.
 * Each uses only the layers after it in this list.
 */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
