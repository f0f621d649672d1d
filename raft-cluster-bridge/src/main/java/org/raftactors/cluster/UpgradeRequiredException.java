package org.raftactors.cluster;

/**
 * Failure of a request that a node of the cluster could not read. The request was not sent. The
 * message names the node.
 */
public final class UpgradeRequiredException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  UpgradeRequiredException(String message) {
    super(message);
  }
}
