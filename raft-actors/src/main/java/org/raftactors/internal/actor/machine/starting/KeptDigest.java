package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.util.List;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.apply.HostedState;
import org.raftactors.internal.commands.apply.StoredDigest;
import org.raftactors.snapshot.SnapshotInfo;
import org.raftactors.snapshot.Snapshots;
import org.raftactors.snapshot.UnusableSnapshotException;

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
  static AppliedDigest fromStorage(byte[] stored, HostedState hosted) {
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
   * @param own the state machine; its hosted state gets the digest of the writes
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
          own.hosted().adopt(snapshots.hostedState(info));
          return origin.with(AppliedDigest.of(info.header().digest()));
        } catch (UnusableSnapshotException e) {
          return origin; // whoever needs its hosted state reports the damage
        }
      }
    }
    return origin;
  }
}
