package org.raftactors.cluster.nodesim.levels;

import java.time.Duration;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.raftactors.cluster.nodesim.faults.NetworkFault;
import org.raftactors.cluster.nodesim.faults.ProcessFault;
import org.raftactors.cluster.nodesim.judges.Raises;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;

/** An ordinary fault that waits until a node's map has reached a drawn step of the raise. */
public enum RaiseFault implements Action {
  KILL_IN_THE_RAISE(ProcessFault.KILL),
  POWER_CUT_IN_THE_RAISE(ProcessFault.POWER_CUT),
  WIDE_POWER_CUT_IN_THE_RAISE(ProcessFault.WIDE_POWER_CUT),
  CUT_IN_THE_RAISE(NetworkFault.CUT);

  /** Counts the faults that have met a map below the base level, if a fault's name follows. */
  public static final String MET = "raise: met by ";

  /** A step of the raise takes only a few milliseconds. */
  private static final Duration LOOK_EVERY = Duration.ofMillis(1);

  @SuppressWarnings("ImmutableEnumChecker") // The faults are constants.
  private final Action fault;

  RaiseFault(Action fault) {
    this.fault = fault;
  }

  /** The first map has version 1, and the level of each node may add a version before the raise. */
  @Override
  public boolean perform(Occasion on) {
    long version = 1L + on.random().nextInt(on.site().shape().nodes() + 1);
    strikeAt(version, on, on.whileItsStormRages());
    return true;
  }

  private void strikeAt(long version, Occasion on, BooleanSupplier isRaging) {
    List<Machine> machines = on.site().machines();
    if (!isRaging.getAsBoolean()) {
      return;
    } else if (Raises.mapsOf(machines).noneMatch(map -> map.version() >= version)) {
      on.site().world().after(LOOK_EVERY, () -> strikeAt(version, on, isRaging));
      return;
    }
    boolean isInTime = Raises.mapsOf(machines).anyMatch(Raises::isLow);
    Machine target = on.oneOf(machines);
    if (fault.perform(new Occasion(on.site(), target, on.random(), on.ending())) && isInTime) {
      on.site().world().count(MET + fault.name());
    }
  }
}
