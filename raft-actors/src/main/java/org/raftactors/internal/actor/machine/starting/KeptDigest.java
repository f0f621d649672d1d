package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.util.List;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.apply.StoredDigest;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.UnusableSnapshotException;

/** Finds the digests with which a state machine with storage of its own goes on after a start. */
final class KeptDigest {

  private KeptDigest() {}

  /**
   * Takes up the digest that the state machine has stored.
   *
   * @param stored its bytes, which are empty if it has none
   * @param hosted gets the digest of the writes, and the refused entries
   * @return the digest of the entries
   */
  static AppliedDigest fromStorage(byte[] stored, ExactlyOnceState hosted) {
    if (stored.length == 0) {
      return AppliedDigest.unknown();
    }
    StoredDigest digest = StoredDigest.decode(stored);
    hosted.adopt(digest);
    return AppliedDigest.of(digest.entries());
  }

  /**
   * Takes up the digest of the snapshot at the state's index, if the storage has none. A state has
   * no digest of its own between a restore and the end of the next batch. Blocks.
   *
   * @param own the state machine; its exactly-once state gets the digest of the writes
   * @param withinLog the snapshots that the log goes on from
   * @return the origin of the state machine, with the digest of the entries
   */
  static SnapshotSource.Origin orFromSnapshot(
      RecoveredStateMachine<?, ?, ?> own, Snapshots snapshots, List<SnapshotInfo> withinLog)
      throws IOException {
    SnapshotSource.Origin origin = own.origin();
    if (origin.digest().value().isPresent() || own.hosted().writes().hasBegun()) {
      return origin;
    }
    for (SnapshotInfo info : withinLog) {
      if (info.position().equals(own.position())) {
        try {
          own.hosted().adopt(snapshots.exactlyOnceState(info));
          return origin.with(AppliedDigest.of(info.header().digest()));
        } catch (UnusableSnapshotException e) {
          return origin; // whoever needs its exactly-once state reports the damage
        }
      }
    }
    return origin;
  }
}
