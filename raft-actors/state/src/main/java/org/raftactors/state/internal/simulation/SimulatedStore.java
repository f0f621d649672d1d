package org.raftactors.state.internal.simulation;

import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.function.LongFunction;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.StateMachineFactory;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.internal.rows.DiskMachineFactory;
import org.raftactors.state.internal.storage.MemoryDisk;
import org.raftactors.state.internal.storage.MemoryStorage;
import org.raftactors.state.internal.store.Rebuilding;
import org.raftactors.state.internal.store.SharedDatabase;
import org.raftactors.testkit.internal.actors.SimulatedStorage;

/**
 * The state store of a simulated node. Everything is the production code, except that a sorted map
 * takes the place of RocksDB. A {@link Neighbour} shares the store with the simulated replica.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class SimulatedStore<C, Q, R> implements SimulatedStorage<C, Q, R> {

  /** The store's clock runs so much faster, so that a run includes some periodic flushes. */
  private static final int TIME_LAPSE = 6;

  private final DiskMachine<C, Q, R> machine;
  private final SplittableRandom random;
  private final MemoryDisk disk;
  private final boolean records;
  private final List<CallKind> kinds;
  private @Nullable Running running;

  private record Running(MemoryStorage storage, SharedDatabase database, Neighbour neighbour) {}

  /**
   * Makes an empty store from a seed, and tells the simulation that its state machines record.
   *
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   */
  public record Recording<C, Q, R>(DiskMachine<C, Q, R> machine)
      implements LongFunction<SimulatedStore<C, Q, R>>, Recorder.Factory {
    @Override
    public SimulatedStore<C, Q, R> apply(long seed) {
      return recording(machine, List.of(), seed);
    }

    @Override
    public boolean records() {
      return true;
    }
  }

  /** Makes an empty store. */
  public SimulatedStore(DiskMachine<C, Q, R> machine, long seed) {
    this(machine, seed, false, List.of());
  }

  /** Makes an empty store whose state machines record, and have handlers for calls. */
  public static <C, Q, R> SimulatedStore<C, Q, R> recording(
      DiskMachine<C, Q, R> machine, List<CallKind> kinds, long seed) {
    return new SimulatedStore<>(machine, seed, true, kinds);
  }

  private SimulatedStore(
      DiskMachine<C, Q, R> machine, long seed, boolean records, List<CallKind> kinds) {
    this.kinds = kinds;
    this.records = records;
    this.machine = machine;
    this.random = new SplittableRandom(seed);
    this.disk = new MemoryDisk(random.nextLong());
  }

  /** Gives the disk, which counts what has happened to it. */
  public MemoryDisk disk() {
    return disk;
  }

  @Override
  public StateMachineFactory<C, Q, R> start(LongSupplier nanoTime) {
    MemoryStorage storage = new MemoryStorage(disk);
    SharedDatabase database =
        new SharedDatabase(
            storage,
            HeapShare.of(64 << 10), // So small a cache also evicts rows.
            () -> nanoTime.getAsLong() * TIME_LAPSE,
            random.split(),
            () -> Rebuilding.DONE);
    running = new Running(storage, database, new Neighbour(database, random.split()));
    return new DiskMachineFactory<>(database, machine, records, kinds);
  }

  @Override
  public void tick() {
    Running process = Objects.requireNonNull(running);
    process.database().maintain();
    process.neighbour().tick();
  }

  @Override
  public void stop() {
    Running process = Objects.requireNonNull(running);
    process.neighbour().close();
    var unused = process.database().stop();
    crash();
  }

  @Override
  public void crash() {
    Objects.requireNonNull(running).storage().end();
    running = null;
  }

  @Override
  public String fail() {
    switch (random.nextInt(6)) {
      case 0 -> {
        MemoryDisk.Space space =
            random.nextBoolean() ? MemoryDisk.Space.NONE : MemoryDisk.Space.SHORT;
        disk.follow(() -> space);
        return "the room on the disk is " + space;
      }
      case 1 -> {
        disk.damage();
        return "a file is damaged";
      }
      case 2, 3 -> {
        disk.failWriteAfter(random.nextInt(4));
        return "one of the next writes fails";
      }
      default -> {
        disk.failReadAfter(random.nextInt(12));
        return "one of the next reads fails";
      }
    }
  }

  @Override
  public void mend() {
    disk.full(false);
    disk.failReadAfter(-1);
    disk.failWriteAfter(-1);
    if (running != null) {
      running.neighbour().wake(); // It finds the damage that no replica has met yet.
    }
  }
}
