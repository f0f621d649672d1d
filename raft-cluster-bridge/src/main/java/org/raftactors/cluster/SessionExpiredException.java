package org.raftactors.cluster;

/**
 * Failure of a request whose {@link RaftSession} has expired. The request was not applied and never
 * will be, so it may be proposed again in a new session. A {@linkplain RaftClient#renewingSession
 * renewing session} never fails in this way.
 */
public final class SessionExpiredException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  SessionExpiredException() {
    super(
        "the session has expired, and this request was not applied: it was unused or cut off for"
            + " raft-actors.node.client.exactly-once.session-time-to-live. Use"
            + " RaftClient.renewingSession(), which does not expire");
  }
}
