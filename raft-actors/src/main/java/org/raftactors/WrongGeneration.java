package org.raftactors;

/**
 * The answer to a fenced request that does not fit the key range of its partition. It stands for
 * the whole message, of which nothing is or will be applied. It names only what is committed: while
 * a change may still be undone, proposals are rejected as {@link RejectReason#UNAVAILABLE}.
 *
 * @param partition the partition that was asked
 * @param batch the id of a client's batch of requests, else 0
 * @param requested the generation that the request named
 * @param generation the generation in force at the replica
 * @param sealed true if the partition serves nobody, since it is being merged or removed
 */
public record WrongGeneration(
    PartitionId partition, long batch, long requested, long generation, boolean sealed) {

  /**
   * Tells who lags.
   *
   * @return true if the replica does: ask again later, or another one; false if the keys may have
   *     moved: look their owner up again
   */
  public boolean isBehind() {
    return generation < requested;
  }
}
