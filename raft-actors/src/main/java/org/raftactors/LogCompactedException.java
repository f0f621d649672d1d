package org.raftactors;

/**
 * Snapshots have replaced the entries that a stream needs next, on every replica that answers. To
 * go on without a gap, read the state and stream after the token of that read.
 *
 * <p>The stream waits for 10 to 20 s for unavailable replicas before it fails. If you need several
 * reads to get the whole state, keep the token of each part, and stream after the lowest token.
 * Apply an element to a part only if the element comes after that part's token.
 *
 * <p>Whenever you skip entries, by a rebuild or by {@link #earliest}, you may also skip a split or
 * merge. If the token's range generation has risen, list the partitions again.
 */
public final class LogCompactedException extends LogStreamException {
  private static final long serialVersionUID = 1L;

  /** Text form of the token, which is not serializable itself. */
  private final String earliest;

  /**
   * Names the gap.
   *
   * @param reached position of the stream
   * @param earliest position after which a replica still has the log
   */
  public LogCompactedException(Token reached, Token earliest) {
    super(
        "the log of "
            + reached.partition()
            + " is compacted up to index "
            + earliest.index()
            + ", and the stream is at index "
            + reached.index()
            + ": read the state, and stream after the token of that read");
    this.earliest = earliest.asText();
  }

  /** {@return the oldest token to stream after, for a consumer that can accept the gap} */
  public Token earliest() {
    return Token.parse(earliest);
  }
}
