package org.raftactors.cluster.nodesim.machine;

import java.time.Duration;
import org.raftactors.fixtures.files.Volume;

/** The free space on the disks of a machine, compared with the default reserves of a node. */
public final class Room {

  /** The default of {@code min-free-disk}. Snapshots leave half as much free. */
  public static final long RESERVE = 512L << 20;

  public static final String SNAPSHOT_SETTING = "raft-actors.partition.snapshot-directory";

  /** More than all the data that a node stores in a run. */
  private static final long MARGIN = 16L << 20;

  /** The time in which a store measures its disk, and a leader writes or drops what it holds. */
  private static final Duration UNTIL_ALL_IS_WRITTEN = Duration.ofSeconds(10);

  /** The time in which a store measures its disk, and the planner hears of it. */
  private static final Duration UNTIL_REPORTED = Duration.ofSeconds(1);

  /** The default of {@code reopen-backoff-max}. A store that is closed reports no room. */
  private static final Duration UNTIL_REOPENED = Duration.ofSeconds(10);

  private final Machine machine;
  private long lastCheckedPlan;
  private long lastCommandsUntil = -1;
  private long shrinksUntil = -1;
  private long seemsShortUntil = -1;

  Room(Machine machine) {
    this.machine = machine;
  }

  public Volume ofTheStore() {
    return machine.disk().volume(NodeConfiguration.DIRECTORY);
  }

  /** Returns the volume of the snapshots, which is that of the store unless it is separate. */
  public Volume ofTheSnapshots() {
    return machine.disk().volume(snapshotDirectory());
  }

  public String snapshotDirectory() {
    return (String)
        machine
            .settings()
            .getOrDefault(SNAPSHOT_SETTING, NodeConfiguration.DIRECTORY + "/snapshots");
  }

  /** Tells whether the store has room, and will keep it until the next fault. */
  public boolean isEnoughForTheStore() {
    return ofTheStore().getUsableSpace() > RESERVE + MARGIN;
  }

  /** Tells whether the store is below its reserve, and will stay there until the fault ends. */
  public boolean isBelowTheReserve() {
    return ofTheStore().getUsableSpace() < RESERVE - MARGIN;
  }

  /** Notes that a fault will go on taking space for some time. */
  public void shrinksFor(Duration time) {
    shrinksUntil = machine.world().now() + time.toNanos();
  }

  /** Notes that a lack of room is about to end. */
  public void isBack() {
    Duration closed = ofTheStore().getUsableSpace() == 0 ? UNTIL_REOPENED : Duration.ZERO;
    seemsShortUntil = machine.world().now() + UNTIL_REPORTED.plus(closed).toNanos();
  }

  /** Tells whether the node may have reported a lack of room that had ended, at some moment. */
  public boolean mayHaveSeemedShortAt(long time) {
    return time <= seemsShortUntil;
  }

  /** Tells whether the store stays at its present stage of filling until a fault begins or ends. */
  public boolean isSteady() {
    return (isEnoughForTheStore() || isBelowTheReserve()) && machine.world().now() > shrinksUntil;
  }

  public boolean isEnoughForSnapshots() {
    return ofTheSnapshots().getUsableSpace() > RESERVE / 2 + MARGIN;
  }

  /** Tells whether the snapshot and the rows of a further replica find room. */
  public boolean isEnoughForANewReplica() {
    return isEnoughForSnapshots() && !machine.state().isFilled();
  }

  /** Notes that the store has just fallen below half of its reserve, and will refuse commands. */
  public void beginsToRefuseCommands() {
    lastCommandsUntil = machine.world().now() + UNTIL_ALL_IS_WRITTEN.toNanos();
  }

  /** Tells whether a replica may still write commands that it accepted while there was room. */
  public boolean mayRefuseAcceptedCommands() {
    return machine.world().now() <= lastCommandsUntil;
  }

  /** Notes that the plans up to this id may have checked the room before it became short. */
  public void mayHaveBeenCheckedBy(long plan) {
    lastCheckedPlan = Math.max(lastCheckedPlan, plan);
  }

  /** Tells whether the room for snapshots is short, and may still have been there for a plan. */
  public boolean hasRunOutDuring(long plan) {
    return !isEnoughForSnapshots() && plan <= lastCheckedPlan;
  }
}
