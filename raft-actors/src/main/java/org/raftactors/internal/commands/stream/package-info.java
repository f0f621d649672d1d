/**
 * Internals of {@link org.raftactors.RaftStreams}: a cursor pulls pages from the feed of any
 * replica. Neither has a clock or a thread of its own.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.stream;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
