package org.raftactors;

/**
 * The partition was split, or has absorbed another, so its commands alone no longer tell the
 * history of its keys. Go on from the last stored token with {@link RaftStreams#eventsAfter}, or
 * rebuild from the state.
 *
 * <p>It offers no token to resume behind: a failure overtakes the elements that later stages have
 * buffered, and those would be skipped.
 */
public final class RangeChangedException extends LogStreamException {

  private static final long serialVersionUID = 1L;

  /**
   * Names both partitions.
   *
   * @param change a split or an absorption
   */
  public RangeChangedException(RangeChange change) {
    super(
        "%s has %s %s at index %d: follow that with eventsAfter, or rebuild from the state"
            .formatted(
                change.token().partition(),
                change.kind() == RangeChange.Kind.SPLIT
                    ? "given keys to"
                    : "taken over the keys of",
                change.other().orElseThrow(),
                change.token().index()));
  }
}
