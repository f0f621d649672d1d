/** Applies log entries outside a replica, for inspection and for restores from the log archive. */
@InternalApi
@NullMarked
package org.raftactors.internal.offline.replay;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
