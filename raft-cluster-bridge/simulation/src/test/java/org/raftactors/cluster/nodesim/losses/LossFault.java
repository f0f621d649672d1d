package org.raftactors.cluster.nodesim.losses;

import java.util.List;
import java.util.function.BiPredicate;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.schedule.Trigger;

/** The losses of machines that no healing undoes. */
public enum LossFault implements Action {
  /** The target is lost if each partition keeps a majority. It is replaced at the end. */
  LOSE_MINORITY(Losses::loseMinority),
  /** A majority is lost, and the target survives. A recovery follows the next calm. */
  LOSE_MAJORITY(Losses::loseMajority),
  /** The target is lost, although a partition needs it. A recovery follows the next calm. */
  LOSE_NEEDED_NODE(Losses::loseNeededNode),
  /** All machines are lost, and a backup is restored after the next calm. */
  LOSE_ALL(Losses::loseAll),
  /** Lost machines start again with their disks, after their cluster has been replaced. */
  RETURN(Losses::bringBack);

  @SuppressWarnings("ImmutableEnumChecker") // The functions have no state.
  private final BiPredicate<Losses, Occasion> fault;

  LossFault(BiPredicate<Losses, Occasion> fault) {
    this.fault = fault;
  }

  /** Returns the faults that need no earlier loss. {@link Aftermath} adds the other faults. */
  public static LossFault[] first() {
    return new LossFault[] {LOSE_MINORITY, LOSE_MAJORITY, LOSE_ALL};
  }

  /** The machine of such a trigger is no minority, and a run loses a majority only once. */
  @Override
  public boolean isPossibleAt(Trigger trigger) {
    return !trigger.followsARecovery() || !List.of(first()).contains(this);
  }

  @Override
  public boolean perform(Occasion on) {
    // A replica without its state is a damaged copy, so no further copy may be lost.
    return !on.site().anyHas(Mark.LOST_SNAPSHOTS)
        && !on.site().anyHas(Mark.LOST_REPLICA)
        && fault.test(on.site().part(Losses.class), on);
  }
}
