package org.raftactors.cluster.internal.client.projection;

import java.util.List;
import org.raftactors.Token;
import org.raftactors.internal.commands.post.RowPage;

/** What a stored offset says about its projected data, in the cluster of one client. Immutable. */
public final class Reach {
  private final Offset offset;

  /** True if this cluster has written the offset. A restored cluster repeats log indexes. */
  private final boolean isOwn;

  Reach(String text, ClusterMarks marks) {
    this.offset = Offset.parse(text);
    this.isOwn = !offset.clusters().isEmpty() && !marks.isForeign(offset.clusters());
  }

  /** Tells whether the data belongs to this cluster, and no copy or rebuild is under way. */
  public boolean isComplete() {
    return isOwn && offset.unread().isEmpty() && !offset.isCopying();
  }

  /** Tells whether the logs have been handled up to all tokens. */
  public boolean covers(List<Token> tokens) {
    return isOwn && tokens.stream().allMatch(this::covers);
  }

  /** Returns the tokens up to which the logs have not been handled. */
  public List<Token> lacking(List<Token> tokens) {
    return tokens.stream().filter(token -> !covers(token)).toList();
  }

  private boolean covers(Token token) {
    Token at = offset.tokens().get(token.partition());
    return at != null && at.index() >= token.index();
  }

  public boolean isOfRows(byte[] prefix) {
    return offset.isOfRows(prefix);
  }

  /** Returns the first place that has not been copied, or no bytes unless a copy is under way. */
  public byte[] cursor() {
    return offset.cursor();
  }

  /** Returns the share of all keys whose rows have been copied. */
  public int percent() {
    if (isOwn && offset.isCopying()) {
      return (int) Math.unsignedMultiplyHigh(RowPage.positionOf(cursor()), 100);
    }
    return isComplete() ? 100 : 0;
  }
}
