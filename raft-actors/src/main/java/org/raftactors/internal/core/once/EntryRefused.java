package org.raftactors.internal.core.once;

/**
 * Thrown by an {@link ExactlyOnceTable.Machine} that has refused its entry and undone its changes.
 */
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
