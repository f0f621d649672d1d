package org.raftactors.cluster.nodesim.state;

import java.time.Duration;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.state.internal.storage.MemoryDisk;

/** The faults of the state store. It also follows the crashes and the free space of its machine. */
public enum StateFault implements Action {
  DAMAGED_STATE,
  /** Only the state store finds no room, so its replicas still get entries to apply. */
  FULL_STATE,
  FAILED_STATE_READ,
  FAILED_STATE_WRITE,
  /** A write fails in the next restore on any machine, which leaves rows without a record. */
  FAILED_RESTORE,
  /** Processes are killed just after a split or merge, before or after the store has flushed it. */
  KILL_AFTER_RESHAPING;

  @Override
  public boolean perform(Occasion on) {
    boolean strikesAll = this == FAILED_RESTORE || this == KILL_AFTER_RESHAPING;
    on.say(this + " on " + (strikesAll ? "all machines" : on.target()));
    for (Machine machine : on.site().machines()) {
      if (strikesAll || machine == on.target()) {
        strike(on, machine, machine.state());
      }
    }
    return true;
  }

  private void strike(Occasion on, Machine machine, StateDisk state) {
    switch (this) {
      case DAMAGED_STATE -> state.faulty().damage();
      case FAILED_STATE_READ -> state.faulty().failReadAfter(on.random().nextInt(20));
      case FAILED_STATE_WRITE -> state.faulty().failWriteAfter(on.random().nextInt(5));
      case FAILED_RESTORE -> state.beforeNextRestore(() -> state.faulty().failWriteAfter(1));
      case FULL_STATE -> state.fill();
      default -> {
        if (on.random().nextInt(3) > 0) {
          state.afterNextReshaping(() -> kill(on, machine));
        }
      }
    }
    if (this == FULL_STATE) {
      on.endsWith("the state store of " + machine + " has room again", state::mend);
    } else {
      on.ending().accept(state::mend);
    }
  }

  private static void kill(Occasion on, Machine machine) {
    if (machine.isUp() && machine.isWanted()) {
      MemoryDisk disk = machine.state().disk();
      boolean flushed = on.random().nextBoolean();
      on.say("kill " + machine + (flushed ? " after" : " before") + " the flush of its rows");
      disk.crash(flushed ? disk.unflushed() : 0);
      machine.hold();
      on.site().world().after(Duration.ofMillis(on.random().nextInt(1, 500)), machine::release);
    }
  }
}
