/** What a replica asks of the node or group that runs it. */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.lookup;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
