/**
 * The data of a replica that does not run: its log and snapshots, checks of both, and its state as
 * of an index. Nothing in here writes, or needs an actor system.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.offline.inspect;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
