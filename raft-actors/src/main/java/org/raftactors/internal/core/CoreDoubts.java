package org.raftactors.internal.core;

import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.core.membership.ReplicaId;

/**
 * Tells a {@link RaftCore} at its start that its journal may lack something, and reports on an
 * empty start.
 */
public final class CoreDoubts {

  private final ReplicaState state;

  CoreDoubts(ReplicaState state) {
    this.state = state;
  }

  /** The journal may lack its last event. To be called before any input, see {@link Caution}. */
  public void distrustEnd() {
    state.caution.begin();
  }

  /**
   * The journal is empty, and may be a lost one. To be called before any input, see {@link
   * EmptyStart}.
   *
   * @param random tells the answers to this start from those to earlier starts
   */
  public void distrustEmptyJournal(RandomGenerator random) {
    state.emptyStart.begin(random.nextLong(1L << 61, 1L << 62));
  }

  /** {@return true from an empty start until this replica may vote} */
  public boolean mayHaveForgotten() {
    return state.emptyStart.lasts();
  }

  /** {@return the voters whose answers an empty start still lacks} */
  public List<ReplicaId> unheardVoters() {
    return state.emptyStart.unheard();
  }
}
