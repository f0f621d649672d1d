package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;

/**
 * Drops the prefix of the log that a snapshot of this replica replaces (Raft 7).
 *
 * <p>The snapshot file is durable before this class hears of it. The base moves in memory, then the
 * event that names it is written; a crash before leaves the longer log.
 */
final class LogCompaction {

  private final ReplicaState state;
  private final ApplyPipeline applying;
  private final SnapshotInstall installation;

  /** The newest snapshot that was saved here, if any. */
  private @Nullable SavedSnapshot newest;

  LogCompaction(ReplicaState state, ApplyPipeline applying, SnapshotInstall installation) {
    this.state = state;
    this.applying = applying;
    this.installation = installation;
  }

  /** The last index that the newest snapshot here includes, 0 if none is known. */
  long newestIndex() {
    SavedSnapshot snapshot = newest;
    return snapshot == null ? 0 : snapshot.base().position().index();
  }

  /** The index below which a follower is better served with the newest snapshot than with log. */
  long cheaperBelow() {
    SavedSnapshot snapshot = newest;
    return snapshot == null ? 0 : snapshot.cheaperBelow();
  }

  /**
   * Lets go what the snapshot and the kept tail make superfluous. The base never passes the oldest
   * retained snapshot, nor what a follower that answers still needs, within bounds.
   */
  void saved(SavedSnapshot snapshot, @Nullable Replication leading) {
    newest = snapshot;
    long neededFrom = Math.min(snapshot.oldestRetainedIndex() + 1, snapshot.tailFrom());
    if (leading != null) {
      long wanted = Math.max(leading.neededByFollowers(), snapshot.followersFrom());
      neededFrom = Math.min(neededFrom, wanted);
    }
    long index = Math.min(neededFrom - 1, applying.appliedIndex());
    if (!installation.isInstalling() && index > state.log.terms().baseIndex()) {
      LogPosition position = state.log.positionAt(index);
      state.log.compactTo(new SnapshotBase(position, state.log.configurations().at(index)));
    }
  }
}
