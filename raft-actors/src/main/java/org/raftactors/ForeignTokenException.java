package org.raftactors;

/**
 * A stream's token is no position in the history of its partition. It stems from another cluster,
 * or from writes that a restore or a recovery has dropped. Data derived from that history must be
 * rebuilt from the state. A token does not name its cluster, so a foreign token goes unnoticed if
 * its term and index happen to match.
 */
public final class ForeignTokenException extends LogStreamException {
  private static final long serialVersionUID = 1L;

  /**
   * Names the token.
   *
   * @param token position of the stream
   */
  public ForeignTokenException(Token token) {
    super(
        "token "
            + token.asText()
            + " names no committed entry of this partition: it stems from"
            + " another partition or cluster, or from before a restore or a recovery");
  }
}
