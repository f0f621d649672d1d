/**
 * Keeps the log in segment files. {@code Segments} opens them after a {@code SegmentScan}, {@code
 * SegmentLog} appends {@code Frames}, {@code SegmentIndex} finds events, and {@code SegmentKeeper}
 * recycles the files.
 */
@InternalApi
@NullMarked
package org.raftactors.persistence.rocksdb.internal.segments;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
