package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.Set;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.store.StoreDevice;

/** The faults of the disk under the store of a machine. A disk has one fault at a time. */
public enum DiskFault implements Action {
  LAGGING_DISK,
  HANGING_DISK,
  FAILING_DISK,
  /** A few writes fail, and then the disk works again. */
  FAILED_WRITES;

  @Override
  public boolean perform(Occasion on) {
    Set<Mark> marks = on.site().marks(on.target());
    if (!marks.add(Mark.BAD_DISK)) {
      return false;
    }
    marks.add(Mark.STALLED);
    StoreDevice device = on.target().device();
    on.say(this + " on " + on.target());
    switch (this) {
      case LAGGING_DISK ->
          device.syncTime(Duration.ofMillis(20), Duration.ofMillis(on.random().nextInt(50, 3_000)));
      case HANGING_DISK -> device.hang();
      case FAILING_DISK -> device.fail();
      default -> device.failNextWrites(on.random().nextInt(1, 4));
    }
    on.endsWith(
        "the disk of " + on.target() + " works again",
        () -> {
          marks.remove(Mark.BAD_DISK);
          device.syncTime(Duration.ofMillis(1), Duration.ofMillis(4));
          device.repair();
          device.resume();
        });
    return true;
  }
}
