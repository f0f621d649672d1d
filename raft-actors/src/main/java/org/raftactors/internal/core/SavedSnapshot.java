package org.raftactors.internal.core;

import org.raftactors.internal.core.log.SnapshotBase;

/**
 * Describes a durable snapshot of a replica, and the part of the log that may be deleted because of
 * it.
 *
 * @param base position and configuration of the snapshot: the state in it is as of exactly there
 * @param oldestRetainedIndex the index of the oldest snapshot that is kept beside it: the log must
 *     reach back to there, so that one that turns out to be damaged can be done without
 * @param tailFrom the lowest index that is kept for slow followers, whatever becomes of them
 * @param followersFrom the lowest index that is kept while a follower that answers needs it
 * @param cheaperBelow a follower whose next index lies below this is sent the snapshot, since the
 *     entries up to it are larger
 */
public record SavedSnapshot(
    SnapshotBase base,
    long oldestRetainedIndex,
    long tailFrom,
    long followersFrom,
    long cheaperBelow) {

  /**
   * The same with more of the log kept.
   *
   * @param index the lowest index that is kept, if it is lower than what would be kept anyway
   * @return the snapshot with that bound
   */
  public SavedSnapshot keepingFrom(long index) {
    return index >= tailFrom
        ? this
        : new SavedSnapshot(base, oldestRetainedIndex, index, followersFrom, cheaperBelow);
  }
}
