/** Divides the heap among the queues, tables and caches of an actor system. */
@InternalApi
@NullMarked
package org.raftactors.internal.support.memory;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
