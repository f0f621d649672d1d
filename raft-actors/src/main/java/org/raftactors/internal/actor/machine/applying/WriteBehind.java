package org.raftactors.internal.actor.machine.applying;

import org.apache.pekko.annotation.InternalApi;

/**
 * Lets a rebuildable storage adapter keep the changes of ended batches on the heap for up to a
 * second. A row that many batches change is then written once. A crash loses the waiting changes,
 * and the replica applies their entries again.
 *
 * <p>The adapter calls it on the thread that applies the entries, and never from {@code close}.
 */
@InternalApi
public interface WriteBehind {

  /**
   * Asks at the end of a batch whether the changes may wait.
   *
   * @param bytes the memory of all changes that would wait, including those of earlier batches
   * @param write writes the waiting changes. The replica calls it between batches, when their time
   *     is over
   * @return false if the adapter must write all changes now
   */
  boolean mayWait(long bytes, Runnable write);

  /** Tells that no changes wait any more. */
  void written();
}
