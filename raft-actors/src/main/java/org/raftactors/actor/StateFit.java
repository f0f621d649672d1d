package org.raftactors.actor;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import org.raftactors.StateMachine;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.write.DurableState;
import org.raftactors.snapshot.SnapshotInfo;
import org.raftactors.snapshot.Snapshots;
import org.raftactors.snapshot.StoredDigest;

/**
 * Checks a state in storage of its own against the log. A start counts the log as committed up to
 * the state's index, so the log must hold the entries that the state has applied. Only synced
 * entries are applied, but a disk may lose a synced write. If that write had replaced uncommitted
 * entries, the log has the index again, with an earlier term.
 */
final class StateFit {

  private StateFit() {}

  /** Tells why a replica cannot go on with the state, or nothing if it can. */
  static Optional<String> misfit(StateMachine<?, ?, ?> machine, DurableState durable) {
    long claimed = machine.durableIndex();
    String claim = "the state machine claims to have applied index " + claimed;
    if (claimed < 0 || claimed > durable.last().index()) {
      return Optional.of(claim + ", but the log ends at " + durable.last());
    }
    if (claimed == 0 || claimed < durable.base().position().index()) {
      return Optional.empty(); // a snapshot replaces this state
    }
    byte[] digest = machine.durableDigest();
    if (digest.length == 0) {
      return Optional.empty();
    }
    long applied;
    try {
      applied = StoredDigest.decode(digest).term();
    } catch (IllegalArgumentException e) {
      if (!machine.isRebuildable()) {
        throw e;
      }
      return Optional.of(String.valueOf(e.getMessage()));
    }
    long logged = durable.terms().termAt(claimed);
    return applied == logged
        ? Optional.empty()
        : Optional.of(
            claim + " in term " + applied + ", but the log has term " + logged + " there");
  }

  /** Makes the failure of a replica whose state does not fit and cannot be rebuilt. */
  static StateMachineFailure failure(String label, String misfit) {
    return new StateMachineFailure(
        label
            + ": "
            + misfit
            + ". Either a power cut has destroyed the last write of the log, or the storage was"
            + " left by an earlier replica of the partition. Stop the node, move this partition's"
            + " storage aside, and start the node. Implement StateMachineFactory.discard to"
            + " delete the storage of earlier replicas");
  }

  /**
   * Tells whether a snapshot at the index of a rebuildable state has another term than the log. A
   * state has no digest between a restore and its next batch, so only the snapshot tells its term.
   * Blocks.
   */
  static boolean isContradicted(RecoveredStateMachine<?, ?, ?> own, Snapshots snapshots) {
    LogPosition logged = own.position();
    if (!own.traits().rebuildable()
        || logged.index() == 0
        || own.origin().digest().value().isPresent()) {
      return false;
    }
    try {
      return snapshots.list().usable().stream()
          .map(SnapshotInfo::position)
          .anyMatch(saved -> saved.index() == logged.index() && saved.term() != logged.term());
    } catch (IOException e) {
      throw new UncheckedIOException(own.blueprint().label() + " cannot read its snapshots", e);
    }
  }
}
