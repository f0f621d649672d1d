package org.raftactors.core.hosted.simulation;

import org.raftactors.core.hosted.HostedEntry;
import org.raftactors.core.hosted.Id;

/**
 * One call of a caller.
 *
 * @param number rises in the order of the calls
 * @param session the caller's session, 0 without one
 * @param entry its request; in a session, position and commands only
 * @param owner its key, if the request names it
 * @param begunAt real time
 */
record Call(int number, int session, HostedEntry entry, Id owner, long begunAt) {}
