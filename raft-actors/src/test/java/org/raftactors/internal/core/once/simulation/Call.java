package org.raftactors.internal.core.once.simulation;

import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;

/**
 * One call of a caller.
 *
 * @param number rises in the order of the calls
 * @param session the caller's session, 0 without one
 * @param entry its request; in a session, position and commands only
 * @param owner its key, if the request names it
 * @param begunAt real time
 */
record Call(int number, int session, ExactlyOnceEntry entry, Id owner, long begunAt) {}
