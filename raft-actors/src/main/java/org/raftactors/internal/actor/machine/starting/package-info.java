/** Recovers the state machine from its storage, a snapshot and the log. */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.machine.starting;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
