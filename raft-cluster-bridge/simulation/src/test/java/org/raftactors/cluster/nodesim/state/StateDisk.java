package org.raftactors.cluster.nodesim.state;

import java.util.EnumMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.raftactors.StorageFailure;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.fixtures.files.SimulatedDisk;
import org.raftactors.state.internal.storage.Fault;
import org.raftactors.state.internal.storage.MemoryDisk;
import org.raftactors.state.internal.storage.MemoryStorage;
import org.raftactors.state.internal.store.StateSetup;

/** The state store of a machine, which shares the fate of the machine's other files. */
public final class StateDisk {

  /** A machine keeps its state on disk if its settings have this path. */
  public static final String SETTING = "simulation.state-on-disk";

  private final Machine machine;
  private final World world;
  private final RandomGenerator random;
  private final IdentityHashMap<SimulatedDisk.Copy, MemoryDisk> copies = new IdentityHashMap<>();
  private final Map<Fault, Long> failuresOfEarlierProcesses = new EnumMap<>(Fault.class);
  private final CrashTable crashes;
  private MemoryDisk disk;
  private Runnable beforeRestore = () -> {};
  private Runnable afterReshaping = () -> {};
  private boolean hasBeenStruck;
  private boolean filled;

  public StateDisk(World world, Machine machine) {
    this.world = world;
    this.machine = machine;
    this.random = world.random("state of " + machine.name());
    this.crashes = new CrashTable(world);
    this.disk = new MemoryDisk(random.nextLong());
  }

  public boolean isUsed() {
    return machine.settings().containsKey(SETTING);
  }

  /** Gives a process that has not started its actor system the store. */
  public void attach(SimulatedProcess process) {
    disk.follow(this::space);
    disk.watchBatches(process.heap()::writesRows);
    for (Fault fault : Fault.values()) {
      failuresOfEarlierProcesses.put(fault, disk.failures(fault));
    }
    MemoryStorage storage = new MemoryStorage(disk);
    process.install(new StateSetup(storage, process::nanoTime, process.random()));
    process.onEnd(storage::end);
  }

  /** The state store leaves half of the reserve to the logs. */
  private MemoryDisk.Space space() {
    long free = machine.room().ofTheStore().getUsableSpace();
    if (free == 0 || filled) {
      return MemoryDisk.Space.NONE;
    }
    return free < Room.RESERVE / 2 ? MemoryDisk.Space.SHORT : MemoryDisk.Space.ENOUGH;
  }

  /** Kills the process, and loses all rows that the store has not flushed. */
  public void killBeforeFlush() {
    disk.crash(0);
    machine.kill();
  }

  public void wipe() {
    disk.wipe();
    crashes.forget();
  }

  /** Adds the rows to a copy of the machine's files. */
  public SimulatedDisk.Copy addTo(SimulatedDisk.Copy files) {
    copies.put(files, disk.copy());
    return files;
  }

  public void putBack(SimulatedDisk.Copy files) {
    disk = copies.get(files).copy();
    crashes.forget();
  }

  /** Tells whether a fault that the present process has met explains the crash of a replica. */
  public boolean explains(List<Throwable> causes) {
    Throwable failure =
        causes.stream().filter(StorageFailure.class::isInstance).findFirst().orElse(null);
    if (failure == null) {
      return false;
    }
    Fault fault = Fault.of(failure);
    crashes.failed(fault);
    return disk.failures(fault) > failuresOfEarlierProcesses.getOrDefault(fault, 0L)
        && (hasBeenStruck || fault == Fault.FULL);
  }

  RandomGenerator random() {
    return random;
  }

  World world() {
    return world;
  }

  public MemoryDisk disk() {
    return disk;
  }

  /** Returns the disk to a fault that is about to strike it. */
  MemoryDisk faulty() {
    hasBeenStruck = true;
    return disk;
  }

  public void fill() {
    filled = true;
  }

  /** Tells whether a fault leaves no room for rows, whatever room the logs and snapshots have. */
  public boolean isFilled() {
    return filled;
  }

  CrashTable crashes() {
    return crashes;
  }

  void beforeNextRestore(Runnable fault) {
    beforeRestore = fault;
  }

  void afterNextReshaping(Runnable fault) {
    afterReshaping = fault;
  }

  void restoring() {
    Runnable fault = beforeRestore;
    beforeRestore = () -> {};
    fault.run();
  }

  /** A batch with a split or a merge has been written. The fault follows the present task. */
  void reshaped() {
    world.after(
        0,
        () -> {
          Runnable fault = afterReshaping;
          afterReshaping = () -> {};
          fault.run();
        });
  }

  /** Ends the faults that have not struck yet. Damage stays until the store has met it. */
  public void mend() {
    filled = false;
    disk.failReadAfter(-1);
    disk.failWriteAfter(-1);
    beforeRestore = () -> {};
    afterReshaping = () -> {};
  }
}
