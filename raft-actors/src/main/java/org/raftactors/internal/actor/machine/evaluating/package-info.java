/** Runs commands at a recording leader, and makes their records. */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.machine.evaluating;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
