package org.raftactors.cluster.nodesim.faults;

import java.time.Duration;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.fixtures.files.Volume;

/**
 * Other programs take the space on a disk, down to one of the stages in the comment of {@code
 * DiskVerdict}. A third of these faults hit several machines at once.
 */
public enum SpaceFault implements Action {
  /** Just above the reserve, so that no plan has room, and the node's own writes may cross it. */
  TIGHT_DISK,
  /** Leaders reject writes. */
  LOW_DISK,
  /** Followers store no commands, and no snapshot is written. */
  FULL_DISK,
  /** Writes fail, and the store closes. */
  EXHAUSTED_DISK,
  /** The disk passes through all these stages within a few seconds. */
  FILLING_DISK,
  /** Only the separate disk of the snapshots is full. */
  FULL_SNAPSHOT_DISK;

  private static final long LOW = Room.RESERVE * 3 / 4;
  private static final long FULL = Room.RESERVE / 4;

  /** A store measures its free space once a second. */
  private static final Duration UNTIL_MEASURED = Duration.ofSeconds(2);

  @Override
  public boolean perform(Occasion on) {
    boolean several = on.random().nextInt(3) == 0;
    boolean all = on.random().nextBoolean();
    boolean performed = false;
    for (Machine machine : on.site().machines()) {
      if (machine == on.target() || (several && (all || on.random().nextBoolean()))) {
        performed |= fill(on, machine);
      }
    }
    return performed;
  }

  @SuppressWarnings("ReferenceEquality") // Volumes have identity.
  private boolean fill(Occasion on, Machine machine) {
    Room room = machine.room();
    Volume volume = this == FULL_SNAPSHOT_DISK ? room.ofTheSnapshots() : room.ofTheStore();
    if ((this == FULL_SNAPSHOT_DISK && volume == room.ofTheStore())
        || volume.getUsableSpace() < 2 * Room.RESERVE) {
      return false;
    }
    boolean[] lasts = {true};
    long delay = 0;
    for (long free : stages(on.random())) {
      Runnable stage =
          () -> {
            if (lasts[0]) {
              leave(on, machine, volume, free);
            }
          };
      if (delay == 0) {
        stage.run();
      } else {
        on.site().world().after(Duration.ofMillis(delay), stage);
        room.shrinksFor(UNTIL_MEASURED.plusMillis(delay));
      }
      delay += on.random().nextInt(200, 2_500);
    }
    on.endsWith(
        volume + " has room again",
        () -> {
          lasts[0] = false;
          room.isBack();
          volume.setFreeSpace(Volume.DEFAULT_CAPACITY);
        });
    return true;
  }

  private List<Long> stages(RandomGenerator random) {
    return switch (this) {
      case TIGHT_DISK -> List.of(Room.RESERVE + random.nextLong(64 << 10));
      case LOW_DISK -> List.of(LOW);
      case FULL_DISK -> List.of(FULL);
      case EXHAUSTED_DISK -> List.of(0L);
      case FILLING_DISK -> List.of(Room.RESERVE, LOW, FULL, 0L);
      case FULL_SNAPSHOT_DISK -> List.of(random.nextInt(3) == 0 ? 0 : FULL);
    };
  }

  private static void leave(Occasion on, Machine machine, Volume volume, long free) {
    Site site = on.site();
    on.say(volume + " has " + free + " free bytes");
    volume.setFreeSpace(free);
    if (free == 0) {
      site.marks(machine).add(Mark.RAN_OUT_OF_SPACE);
    }
    if (machine.room().ofTheStore().getUsableSpace() < Room.RESERVE / 2) {
      machine.room().beginsToRefuseCommands();
    }
    Runnable notePlans = () -> machine.room().mayHaveBeenCheckedBy(lastOpenPlan(site));
    notePlans.run();
    site.world().after(UNTIL_MEASURED, notePlans);
  }

  /** Returns the id of the newest plan that may be open. */
  private static long lastOpenPlan(Site site) {
    return site.serving().size() <= site.machines().size() / 2
        ? Long.MAX_VALUE
        : site.serving().stream()
            .flatMap(each -> each.process().node().cluster().partitions().list().stream())
            .flatMap(each -> each.plan().stream())
            .mapToLong(PartitionPlan::id)
            .max()
            .orElse(0);
  }
}
