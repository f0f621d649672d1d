package org.raftactors.core.hosted.simulation;

import org.raftactors.core.hosted.HostedEntry;

/**
 * One call of a caller.
 *
 * @param number rises in the order of the calls
 * @param session the caller's session, 0 without one
 * @param entry its request; in a session, position and commands only
 * @param begunAt real time
 */
record Call(int number, int session, HostedEntry entry, long begunAt) {}
