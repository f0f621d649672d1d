package org.raftactors.cluster;

import org.raftactors.Token;

/**
 * A projection cannot continue, because the log no longer has the entries after its offset. The
 * cause is a {@link org.raftactors.LogCompactedException}, a {@link
 * org.raftactors.PartitionGoneException} or a {@link org.raftactors.ForeignTokenException}. The
 * stored offset stays as it is.
 */
public final class ProjectionGapException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  ProjectionGapException(String projection, Token reached, Throwable cause) {
    super(
        ("projection %s has handled %s up to %s, and the cluster no longer has the entries that"
                + " follow. Nothing was skipped. To continue from the present state, run the"
                + " projection with RaftProjection.withRebuild")
            .formatted(projection, reached.partition(), reached.asText()),
        cause);
  }
}
