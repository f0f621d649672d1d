/**
 * Applies a committed request to the state that the library keeps beside the application's state.
 * {@code ExactlyOnceState} takes that step for replicas and replays alike: it consults the table of
 * sessions, request ids and timers, calls back to run the command, and updates the digest of the
 * writes. Snapshots store this state, but nothing here knows their files or the actors.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.apply;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
