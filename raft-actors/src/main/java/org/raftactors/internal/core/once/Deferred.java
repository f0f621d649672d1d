package org.raftactors.internal.core.once;

/**
 * Commands that wait: an open ticket, or a pending timer.
 *
 * @param key the ticket or timer
 * @param owner the digest of a timer's key, otherwise {@link Envelope#NO_OWNER}
 * @param dueMillis time of the log at which the ticket expires or the timer is due
 * @param index index of the entry that made it
 * @param keepMillis time for which a ticket's outcome is kept; 0 for a timer
 * @param packed the commands, as {@link BodyFormat#pack} gives them
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
record Deferred(Key key, Id owner, long dueMillis, long index, long keepMillis, byte[] packed)
    implements OwnedRows.Row {
  Body body() {
    return BodyFormat.unpack(packed);
  }
}
