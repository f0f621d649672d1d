package org.raftactors.internal.commands.calls;

/**
 * What a leader may keep on the heap about a committed call. The call may have ended since.
 *
 * @param position the position of the key
 * @param madeAtMillis the log time of the command that has made the call
 */
public record PendingCall(String key, String id, String kind, long position, long madeAtMillis) {}
