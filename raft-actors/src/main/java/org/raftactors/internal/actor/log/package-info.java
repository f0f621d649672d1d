/**
 * Reads a replica's stored log for followers, streams and copies, limits the entries in memory, and
 * deletes old entries. The replica's actor appends to the log, through {@code DurableLog}.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.log;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
