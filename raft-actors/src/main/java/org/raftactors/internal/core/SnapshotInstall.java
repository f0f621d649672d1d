package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.message.SnapshotRequest;
import org.raftactors.internal.core.write.WritePipeline;

/**
 * Replaces the log and the state machine by a snapshot of the leader (Raft 7, thesis 5).
 *
 * <p>The snapshot file is durable before this class hears of it, and true whatever this log says,
 * since it holds committed entries only. Log and commit index move in memory, the event that names
 * the base becomes durable, the state machine is replaced, and then the leader is told; entries
 * behind the snapshot are acknowledged when they are durable, as always. A crash before the event
 * leaves the old log and a file that is not used yet; a crash after it leaves the new log, whose
 * restart begins with the file.
 */
final class SnapshotInstall {

  private final ReplicaState state;
  private final ApplyPipeline applying;

  /**
   * The snapshot that is being installed: in the log in memory, perhaps not yet in the durable one.
   */
  private @Nullable SnapshotBase installing;

  private boolean swapping;

  SnapshotInstall(ReplicaState state, ApplyPipeline applying) {
    this.state = state;
    this.applying = applying;
  }

  /** The state is lost: the leader is asked for one until it comes. */
  void askFor(ReplicaId leader) {
    if (state.isStateMissing() && installing == null) {
      state.outbox.sendAfterTerm(leader, new SnapshotRequest(state.term(), lowestUseful()));
    }
  }

  /**
   * A snapshot of the leader is durable here. It is of use if the log does not reach it: otherwise
   * what it holds is in the log already, and committed. What the leader of another term sent may be
   * committed in a term that this replica has not seen: the present leader will offer it again.
   */
  void received(long term, SnapshotBase base, long timestampMillis) {
    if (term != state.term() || state.role() != Role.FOLLOWER || installing != null) {
      return;
    }
    long index = base.position().index();
    if (state.isStateMissing()) {
      replaceMissing(base);
    } else if (index > state.commitIndex() && state.log.contains(base.position())) {
      committedUpTo(index); // the same entry at the same index: the same log up to there
      applying.advance();
    } else if (index > state.commitIndex()) {
      replaceLog(base);
    }
    if (installing != null) {
      state.sawTimestamp(timestampMillis);
      onDurable();
    }
  }

  /** The lowest index of a snapshot from which the state machine can go on. */
  private long lowestUseful() {
    return Math.max(state.log.terms().baseIndex(), state.machine.lackedIndex());
  }

  private void replaceMissing(SnapshotBase base) {
    long index = base.position().index();
    if (!state.log.contains(base.position()) && index > state.commitIndex()) {
      replaceLog(base);
    } else if (index >= lowestUseful() && index <= state.pipeline.durableIndex()) {
      begin(base);
      state.log.compactTo(base);
      committedUpTo(index);
    }
  }

  /**
   * Nothing behind the snapshot can stay: if this log has an entry there it is another one than the
   * committed one, and so nothing of what follows it is committed (Raft figure 13, rule 7).
   */
  private void replaceLog(SnapshotBase base) {
    long index = base.position().index();
    begin(base);
    state.pipeline.replaced(index, state.commitIndex());
    state.log.resetTo(base);
    committedUpTo(index);
  }

  private void begin(SnapshotBase base) {
    installing = base;
    state.machine.installing();
    applying.installationBegins();
  }

  private void committedUpTo(long index) {
    state.commitTo(index);
    state.verifiedTo(index);
  }

  /** Something became durable: perhaps the base that the state machine may now be given. */
  void onDurable() {
    SnapshotBase base = installing;
    WritePipeline pipeline = state.pipeline;
    if (base != null && !swapping && pipeline.durableBase().equals(base)) {
      swapping = true;
      state.effect(new Effect.InstallSnapshot(base));
    }
  }

  /** The state machine holds the snapshot: from here on it is as if it had applied the entries. */
  void installed(long index) {
    SnapshotBase base = installing;
    Invariant.check(
        swapping && !state.machine.isStarting() && base != null && base.position().index() == index,
        () -> "snapshot " + index + " was installed, but " + base + " is awaited");
    installing = null;
    swapping = false;
    state.machine.installed();
    applying.installed(index);
    if (state.leader() != null && !state.isLeader()) {
      state.outbox.acknowledgeWhenDurable(state.leader(), state.term(), index);
    }
  }

  boolean isInstalling() {
    return installing != null;
  }
}
