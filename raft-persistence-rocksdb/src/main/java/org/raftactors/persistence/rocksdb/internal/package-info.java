/**
 * The store behind the plugins. Not part of the API.
 *
 * <ul>
 *   <li><b>Entry points</b>, one for each plugin: {@code JournalOperations}, {@code
 *       SnapshotOperations}, {@code QueryOperations}, {@code CleanupOperations}.
 *   <li><b>Engine</b>: {@code StoreEngine} opens, closes and reads; {@code StoreWriter} writes the
 *       tasks of {@code StoreQueue} in batches, each in a {@code WriterSession}, on the thread that
 *       {@code LoopWrites} chooses.
 *   <li><b>Opening</b>: {@code Database}, and before it {@code DirectoryCheck}, {@code LogCheck}
 *       and {@code MarkCheck}, which find what a crash left or a disk lost.
 *   <li><b>Segments</b>: {@code Segments} opens them after a {@code SegmentScan}; {@code
 *       SegmentLog} appends {@code Frames}; {@code SegmentIndex} finds events; {@code
 *       SegmentKeeper} recycles.
 *   <li><b>Checks</b> while it runs: {@code Scrub}, {@code KnownDamage}.
 *   <li><b>Space</b>: {@code FreeSpace}, {@code SpaceReclaimer}, {@code GradualDeletion}.
 *   <li><b>Bytes on disk</b>: {@code StoreKeys}, {@code RecordCodec}, {@code MetaTable}.
 * </ul>
 */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
