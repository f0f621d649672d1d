/**
 * Sessions, request ids, tickets and timers: the replicated state with which a command is applied
 * exactly once, after a later decision, or at a given time. The code uses four terms of its own.
 *
 * <ul>
 *   <li>An <b>exactly-once entry</b> wraps the application's commands in a header, and the {@code
 *       ExactlyOnceTable} of each replica decides from that header whether the state machine sees
 *       the commands. The table is kept beside the application's state, and is part of each
 *       snapshot.
 *   <li>A <b>lane</b> is the part of a session that belongs to one partition. The client numbers
 *       the commands of a lane, and the table applies them in that order and each number once. A
 *       session has a lane for each partition that it writes to.
 *   <li>A <b>channel</b> is the client's queue of open requests for one partition. It decides which
 *       request is sent or sent again, and what an answer means. A lane has a channel of its own,
 *       and requests that belong to no session use channels without numbers.
 *   <li>A <b>copy</b> is one transmission of a request. A client sends another copy when an answer
 *       is missing, so the log may hold several copies of a request. The table applies at most one
 *       of them, and answers the others with its outcome.
 * </ul>
 *
 * <p>Every decision depends only on the entries of the log. It never depends on a setting or a
 * clock of this node, or on the results that the node still holds.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.core.once;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
