package org.raftactors.cluster.nodesim.machine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.internal.support.environment.NodeEnvironment;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.cluster.nodesim.store.ProcessStores;
import org.raftactors.fixtures.files.SimulatedDisk.Operation;

/**
 * A command that runs in its own process on a machine whose node is stopped, as {@code kv-admin
 * recover} does. The methods run the simulation until the command has ended, so no task of the
 * simulation may call them.
 */
public final class Tool {

  /** The code of a command, which may block. */
  @FunctionalInterface
  public interface Command<T> {
    T run(FileSystem files) throws IOException;
  }

  private static final Duration PATIENCE = Duration.ofMinutes(2);
  private static final long LATEST_INTERRUPTION_NANOS = 60_000_000;
  private static final int LATEST_INTERRUPTED_ACCESS = 16;

  private final Machine machine;
  private final World world;
  private final String name;
  private final FileSystem files;
  private final SimulatedProcess process;
  private final ProcessStores stores;
  private int accessesLeft;
  private boolean interrupted;

  private Tool(Machine machine, String name) {
    this.machine = machine;
    this.world = machine.world();
    this.name = name;
    this.files = machine.disk().newProcess();
    this.process = new SimulatedProcess(world, machine.nextProcessName(), machine.clock(), files);
    this.stores = machine.device().newProcess(process);
    process.shared(NodeEnvironment.class, () -> NodeEnvironment.real().withStores(stores));
    world.trace().add(process.name(), "runs " + name);
  }

  /** Runs a command without a fault. */
  public static <T> T run(Machine machine, String name, Command<T> command) throws IOException {
    Tool tool = new Tool(machine, name);
    CompletableFuture<T> result = tool.await(command);
    tool.end();
    return resultOf(result);
  }

  /**
   * Runs a command that may be killed or lose its power, and retries it until it has ended. The
   * power may also fail directly after the end, when all that the command wrote must be durable.
   */
  public static <T> T runAmidCrashes(
      Machine machine, String name, RandomGenerator random, Command<T> command) throws IOException {
    while (true) {
      Tool tool = new Tool(machine, name);
      if (random.nextInt(3) == 0) {
        tool.planInterruption(random);
      }
      CompletableFuture<T> result = tool.await(command);
      boolean ended = result.isDone();
      if (random.nextInt(ended ? 4 : 2) == 0) {
        tool.world.count(name + (ended ? " followed" : " interrupted") + " by a power cut");
        tool.world.trace().add("schedule", "cut the power of " + machine);
        machine.cutPower(random.nextBoolean() ? LastBatch.WHOLE : LastBatch.ABSENT);
      } else if (!ended) {
        tool.world.count(name + " interrupted by a kill");
      }
      tool.end();
      if (ended) {
        return resultOf(result);
      }
    }
  }

  /** Writes to the store take time, and accesses to files take none, so each needs its own aim. */
  private void planInterruption(RandomGenerator random) {
    world.after(random.nextLong(LATEST_INTERRUPTION_NANOS), () -> interrupted = true);
    accessesLeft = random.nextInt(1, LATEST_INTERRUPTED_ACCESS);
    machine.disk().intercept(this::beforeAccess);
  }

  private void beforeAccess(Operation operation, String path) {
    boolean isOfTheStore = path.matches(NodeConfiguration.DIRECTORY + "(/[^/]*)?");
    if (operation != Operation.READ && !isOfTheStore && !interrupted && --accessesLeft == 0) {
      interrupted = true;
      process.join(new CompletableFuture<>());
    }
  }

  private <T> CompletableFuture<T> await(Command<T> command) {
    CompletableFuture<T> result =
        process.callBlocking(
            () -> {
              try {
                return process.call(() -> command.run(files));
              } catch (IOException e) {
                throw new UncheckedIOException(e);
              }
            });
    if (!world.runUntil(() -> result.isDone() || interrupted, PATIENCE)) {
      world.fail("progress", name + " does not end on " + machine);
      world.runFor(Duration.ZERO);
    }
    if (accessesLeft != 0 || interrupted) {
      machine.disk().intercept((operation, path) -> {});
    }
    return result;
  }

  private void end() throws IOException {
    if (files.isOpen()) {
      stores.kill();
    }
    process.kill();
    files.close();
  }

  private static <T> T resultOf(CompletableFuture<T> result) throws IOException {
    try {
      return result.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof UncheckedIOException failure) {
        throw failure.getCause();
      }
      throw e;
    }
  }
}
