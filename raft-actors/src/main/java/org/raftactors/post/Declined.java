package org.raftactors.post;

import org.raftactors.RejectCause;

/**
 * Says that a request had no effect. A state machine throws it as it throws a {@code
 * KeyNotOwnedException}, but the entry then leaves no trace: its request id can be used for a
 * retry, and its ticket stays open.
 */
public final class Declined extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient RejectCause rejection;

  /** Makes an exception without a stack trace. */
  public Declined(RejectCause rejection) {
    super(rejection.description(), null, false, false);
    this.rejection = rejection;
  }

  public RejectCause rejection() {
    return rejection;
  }
}
