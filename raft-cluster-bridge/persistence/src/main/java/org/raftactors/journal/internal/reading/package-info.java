/**
 * Decides what the queries of a process read and emit. This code has no threads, clocks or streams
 * of its own, so tests can run it in any order of events.
 */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.reading;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
