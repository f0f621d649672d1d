package org.raftactors.cluster;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A node cannot take part as it is: a setting is wrong, its store cannot be opened, or its data is
 * not what its cluster knows it by. The message says what was found where, and what to do.
 */
public final class NodeStartException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** Null if the start failed for another reason. */
  private final @Nullable JoinRefusal joinRefusal;

  /**
   * Creates an exception.
   *
   * @param message the problem and its remedy
   */
  public NodeStartException(String message) {
    this(null, message);
  }

  NodeStartException(@Nullable JoinRefusal joinRefusal, String message) {
    super(message);
    this.joinRefusal = joinRefusal;
  }

  /**
   * Creates an exception.
   *
   * @param message the problem and its remedy
   * @param cause the exception that led to it
   */
  public NodeStartException(String message, Throwable cause) {
    super(message, cause);
    this.joinRefusal = null;
  }

  /**
   * {@return the reason why a cluster has not taken the node in; empty if the start failed for
   * another one}
   */
  public Optional<JoinRefusal> joinRefusal() {
    return Optional.ofNullable(joinRefusal);
  }
}
