package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Optional;
import java.util.OptionalLong;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.StateMachineFailure;
import org.raftactors.internal.commands.apply.EntryMark;
import org.raftactors.internal.commands.apply.StoredDigest;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.monitoring.FailureCode;

/**
 * Checks a state in storage of its own against the log. A start counts the log as committed up to
 * the state's index, so the log must hold the entries that the state has applied. Only synced
 * entries are applied, but a disk may lose a synced write. If that write had replaced uncommitted
 * entries, the log has the index again, with an earlier term. If the state and the log come from
 * different copies of a directory, even the terms may be equal.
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

  /**
   * Returns the {@link EntryMark} that the log must have at the state's index. It is empty if the
   * state has stored none, or if that entry has left the log.
   */
  static OptionalLong markOf(RecoveredStateMachine<?, ?, ?> own, DurableState durable) {
    long index = own.position().index();
    if (own.origin().isSnapshot() || index <= durable.base().position().index()) {
      return OptionalLong.empty();
    }
    return own.hosted().storedMark().stream().filter(mark -> EntryMark.isAt(mark, index)).findAny();
  }

  /** Makes the failure of a replica whose state does not fit and cannot be rebuilt. */
  static StateMachineFailure failure(String label, String misfit) {
    return new StateMachineFailure(
        FailureCode.STATE_MISFIT,
        label
            + ": "
            + misfit
            + ". Either a power cut has destroyed the last write of the log, or the storage was"
            + " left by an earlier replica of the partition, or it comes from another copy of"
            + " the node's files. Stop the node, move this partition's"
            + " storage aside, and start the node. Implement StateMachineFactory.discard to"
            + " delete the storage of earlier replicas");
  }

  /**
   * Tells whether a snapshot at the index of a rebuildable state shows that the state does not fit.
   * A state has no digest between a restore and its next batch, so only the snapshot tells its
   * term. At the log's base there is no entry to compare with, so the snapshot's digest takes its
   * place. Blocks.
   */
  static boolean isContradicted(
      RecoveredStateMachine<?, ?, ?> own, long base, Snapshots snapshots) {
    LogPosition logged = own.position();
    OptionalLong applied = own.origin().digest().value();
    if (!own.traits().rebuildable()
        || logged.index() == 0
        || (applied.isPresent() && logged.index() > base)) {
      return false;
    }
    try {
      return snapshots.list().usable().stream()
          .filter(saved -> saved.position().index() == logged.index())
          .anyMatch(
              saved ->
                  applied.isEmpty()
                      ? !saved.position().equals(logged)
                      : saved.position().equals(logged)
                          && saved.header().digest().isPresent()
                          && !saved.header().digest().equals(applied));
    } catch (IOException e) {
      throw new UncheckedIOException(own.blueprint().label() + " cannot read its snapshots", e);
    }
  }
}
