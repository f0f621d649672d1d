/** Runs the queries in an actor system, and turns what they emit into streams. */
@InternalApi
@NullMarked
package org.raftactors.journal.internal.streams;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
