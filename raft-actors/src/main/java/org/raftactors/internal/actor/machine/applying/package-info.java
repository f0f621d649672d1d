/** Applies committed entries to the state machine. */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.machine.applying;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
