/**
 * Internals of {@link org.raftactors.RaftStreams}: a cursor pulls pages from the feed of any
 * replica. Neither has a clock or a thread of its own.
 */
@NullMarked
package org.raftactors.stream;

import org.jspecify.annotations.NullMarked;
