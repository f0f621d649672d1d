package org.raftactors;

/**
 * Snapshots have replaced the entries that a stream needs next, on every replica that answers. To
 * go on without a gap, read the state and stream after the token of that read.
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
