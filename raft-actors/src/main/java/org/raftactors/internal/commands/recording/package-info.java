/**
 * Records what the commands of a state machine on disk change, so that only the leader calls the
 * application.
 *
 * <p>The leader runs the commands of a round on a <i>draft</i> of the {@link
 * org.raftactors.internal.commands.recording.Recorder}, and collects their {@link
 * org.raftactors.internal.commands.recording.Changes}. These go into the log, and every replica
 * then makes them again. A command that runs for too long is aborted, and its key gets a {@link
 * org.raftactors.internal.commands.recording.Suspension}.
 *
 * <p>A <i>round</i> is the requests that the leader runs together. A request's <i>verdict</i> is
 * its recorded result with its changes.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.commands.recording;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
