package org.raftactors.cluster;

/**
 * A node cannot start, because a setting is wrong, its store cannot be opened, or its data differs
 * from what the cluster knows about the node. The message says what was found where, and what to
 * do.
 *
 * <p>With {@code raft-actors.node.terminate-when-refused = off}, the actor system outlives a
 * refused node. That node cannot start again in the same actor system, and keeps its directory
 * locked until the system terminates. A split brain resolver still counts its member as a node. The
 * setting does not apply to a member that is downed or quarantined, which must end in order to join
 * the Pekko cluster again. On a member of the application's Pekko cluster that has neither a node
 * id nor the role {@code raft-node}, {@link RaftNode#get} throws, and leaves the actor system
 * alone.
 */
public final class NodeStartException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  /** True if its cluster goes on without the node. */
  private final boolean removed;

  /**
   * Creates an exception.
   *
   * @param message the problem and its remedy
   */
  public NodeStartException(String message) {
    this(false, message);
  }

  NodeStartException(boolean removed, String message) {
    super(message);

    this.removed = removed;
  }

  /**
   * Creates an exception.
   *
   * @param message the problem and its remedy
   * @param cause the exception that led to it
   */
  public NodeStartException(String message, Throwable cause) {
    super(message, cause);

    this.removed = false;
  }

  /**
   * {@return true if the node has left its cluster, or a recovery has fenced it: another start does
   * not help}
   */
  public boolean isRemoved() {
    return removed;
  }
}
