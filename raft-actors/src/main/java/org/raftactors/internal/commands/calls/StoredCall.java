package org.raftactors.internal.commands.calls;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.post.Trace;

/**
 * A call as it was just read, with all that an attempt needs.
 *
 * @param deadlineMillis in log time, or {@link #NO_DEADLINE}. If it has passed, no attempt may
 *     start
 * @param request encoded by the codec of the call's kind
 * @param trace of the command that has made the call
 */
@SuppressWarnings("ArrayRecordComponent") // never changed or compared
public record StoredCall(
    PendingCall call, long deadlineMillis, byte[] request, @Nullable Trace trace) {

  public static final long NO_DEADLINE = Long.MAX_VALUE;
}
