package org.raftactors;

import java.util.Optional;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.core.reshape.Span;

/**
 * A log entry at which keys leave a partition or come to it.
 *
 * @param kind kind of change
 * @param token position of the entry, with the generation that begins there
 * @param other the child, the survivor or the source, by kind; empty for the seal of a removal
 * @param span positions of the {@link #keys}; empty for a seal, which is of all keys
 * @param sourceGeneration the generation in which an absorbed partition was sealed, else 0
 */
public record RangeChange(
    Kind kind,
    Token token,
    Optional<PartitionId> other,
    Optional<Span> span,
    long sourceGeneration) {

  /** Kind of a change. */
  public enum Kind {
    /**
     * Some keys go on in the log of a child, after {@link RangeChange#childStart}.
     *
     * <p>Store that token for the child, in the same transaction as the parent's token. Start a
     * stream of the child from there, once you have processed the parent's commands up to the
     * split. Until that stream runs, nothing keeps the child's log, so it may be compacted or
     * merged away if the consumer lags.
     */
    SPLIT,
    /**
     * The partition is to be merged or removed. No command follows unless that is given up.
     *
     * <p>Store the token, and keep streaming. Unless the plan is given up, the stream then fails
     * with a {@link PartitionGoneException}.
     */
    SEALED,
    /**
     * The keys of a sealed partition go on in this log. Their earlier commands are in its log.
     *
     * <p>Call {@link RangeChange#follows} with the token that you have stored for that partition,
     * and wait until it returns true. Then forget that partition, and continue.
     */
    ABSORBED
  }

  /** {@return the keys that change their owner; empty for a seal} */
  public Optional<KeyRange> keys() {
    return span.map(KeyRange::of);
  }

  /** {@return the position before the first command of the child; empty unless this is a split} */
  public Optional<Token> childStart() {
    return kind == Kind.SPLIT
        ? other.map(
            child -> new Token(child, token.generation(), Birth.SEED.term(), Birth.SEED.index()))
        : Optional.empty();
  }

  /**
   * Tells whether a consumer has all commands of the partition that is absorbed here.
   *
   * @param reached its last token of that partition
   * @return true from the final seal on; false for other kinds of changes
   */
  public boolean follows(Token reached) {
    return kind == Kind.ABSORBED
        && other.equals(Optional.of(reached.partition()))
        && reached.generation() == sourceGeneration;
  }
}
