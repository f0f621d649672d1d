/**
 * The inside of the simulator of the actors: one actor system whose dispatchers, timers, journal
 * and network belong to one thread and one seed.
 */
@InternalApi
@NullMarked
package org.raftactors.testkit.internal.actors;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
