package org.raftactors.internal.actor.machine;

import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.snapshot.Outvoted;

/** This replica has not applied what a majority has: it must not answer any more. */
public final class StateDiverged extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient @Nullable Outvoted unstored;

  /** Makes the failure for a new verdict, which is not durable yet. */
  public StateDiverged(String message, Outvoted verdict) {
    super(message);
    this.unstored = verdict;
  }

  /** Makes the failure of a start that has found a stored verdict. */
  public StateDiverged(Outvoted stored) {
    super(
        "before this start, it has %s. %s"
            .formatted(
                stored.byWrites()
                    ? "computed other writes than most replicas from the same entries"
                    : "applied something else than most replicas",
                new Difference(stored.equalAt(), stored.differsAt()).describe()));
    this.unstored = null;
  }

  /** Returns the verdict, or null if it is durable already. */
  public @Nullable Outvoted unstored() {
    return unstored;
  }
}
