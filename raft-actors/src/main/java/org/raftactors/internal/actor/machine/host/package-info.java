/**
 * Runs the state machine in an actor of its own, which also takes views for snapshots, and carries
 * out splits and merges.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.actor.machine.host;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
