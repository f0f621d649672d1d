package org.raftactors.internal.core;

import java.util.List;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;

/**
 * The log of a {@link RaftCore} as it is in memory, whether it is durable or not. Only the core
 * changes it.
 */
public final class CoreLog {

  private final ReplicaState state;
  private final Replica replica;
  private final CoreSteps steps;

  CoreLog(ReplicaState state, Replica replica, CoreSteps steps) {
    this.state = state;
    this.replica = replica;
    this.steps = steps;
  }

  /** {@return position and configuration that the log stands on, as in memory} */
  public SnapshotBase base() {
    return state.log.base();
  }

  /** {@return the term of each index, from the base to the end of the log} */
  public TermRanges terms() {
    return state.log.terms();
  }

  /** Returns the configuration in force at an index that is not below the base of the log. */
  public Configuration configurationAt(long index) {
    return state.log.configurations().at(index);
  }

  /**
   * Looks a fence up.
   *
   * @param index any; one below the base counts as the base
   * @return the fence in force there
   */
  public Fence fenceAt(long index) {
    return state.log.configurations().at(Math.max(index, terms().baseIndex())).fence();
  }

  /** {@return the fence that proposals are held against, committed or not} */
  public Fence latestFence() {
    return state.configuration().fence();
  }

  /**
   * Returns whether an entry with this index and term is in this log and committed: then it is the
   * same on every replica, for ever.
   *
   * @param position of the entry
   * @return false also of what a snapshot has replaced
   */
  public boolean isCommitted(LogPosition position) {
    return position.index() <= state.commitIndex() && state.log.contains(position);
  }

  /**
   * Entries from memory.
   *
   * @param from index of the first, which is in the log
   * @param to the highest index that is wanted
   * @param maxBytes limit of their size, unless the first one is larger
   * @return contiguous entries; none if the first is only in the journal
   */
  public List<LogEntry> entriesInMemory(long from, long to, long maxBytes) {
    return from < state.log.firstInMemory() ? List.of() : state.log.slice(from, to, maxBytes);
  }

  /**
   * Entries that an {@link Effect.Fetch} asked for.
   *
   * @param fetch the effect that asked for them
   * @param entries contiguous from its first index, perhaps fewer than asked for; empty after a
   *     failure
   * @param now monotonic nanoseconds
   */
  public void fetched(Effect.Fetch fetch, List<LogEntry> entries, long now) {
    steps.run(now, () -> replica.fetched(fetch, entries));
  }
}
