package org.raftactors.cluster.internal.support.settings;

/**
 * Most moves of replicas at a time.
 *
 * @param inCluster all together
 * @param intoNode with the same target
 * @param outOfNode with the same source
 */
public record MoveLimits(int inCluster, int intoNode, int outOfNode) {

  /** Lets every move begin at once. */
  public static final MoveLimits NONE =
      new MoveLimits(Integer.MAX_VALUE, Integer.MAX_VALUE, Integer.MAX_VALUE);
}
