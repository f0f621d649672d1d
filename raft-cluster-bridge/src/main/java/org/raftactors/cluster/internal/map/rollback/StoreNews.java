package org.raftactors.cluster.internal.map.rollback;

import java.util.List;
import java.util.Optional;

/**
 * The part of a hello about the stores at both ends. Nodes of earlier versions say nothing of them.
 *
 * @param address of the sender's actor system
 * @param starts the last starts of the sender's store, this one among them; empty until its
 *     replicas run, since it has promised nothing in this run before, and for a store without syncs
 * @param batch the last batch that is synced there
 * @param known the furthest mark of the receiver's store that the sender remembers, if any
 * @param other another run of the receiver's node that spoke to the sender not long ago
 * @param held the mark that the receiver remembered last, if the sender has found that its store
 *     holds it: the last starts may not reach back to it
 * @param question a number that the receiver is to give back at once, 0 for none
 * @param answered the question of the receiver that this hello was written for, 0 for none
 */
public record StoreNews(
    String address,
    List<StoreStart> starts,
    long batch,
    Optional<KnownMark> known,
    Optional<OtherRun> other,
    Optional<StoreMark> held,
    long question,
    long answered) {

  /** True if the sender waits for an answer to this very hello. */
  public boolean asks() {
    return question != Inquiry.NONE;
  }

  /**
   * A run of a node.
   *
   * @param run its random number
   * @param address of its actor system
   */
  public record OtherRun(long run, String address) {

    @Override
    public String toString() {
      return "run " + Long.toHexString(run) + " at " + address;
    }
  }
}
