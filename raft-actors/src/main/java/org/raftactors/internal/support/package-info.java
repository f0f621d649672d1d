/** Threads, clocks, shares of the heap, settings and format levels. */
@InternalApi
@NullMarked
package org.raftactors.internal.support;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
