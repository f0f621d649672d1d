package org.raftactors.core.hosted;

import org.apache.pekko.annotation.InternalApi;

/** Thrown by a {@link HostedTable.Machine} that has refused its entry and undone its changes. */
@InternalApi
public final class EntryRefused extends RuntimeException {
  private static final long serialVersionUID = 1L;

  private final transient Refusal reason;

  /** Carries the reason to the table. */
  public EntryRefused(Refusal reason) {
    super(null, null, false, false);
    this.reason = reason;
  }

  Refusal reason() {
    return reason;
  }
}
