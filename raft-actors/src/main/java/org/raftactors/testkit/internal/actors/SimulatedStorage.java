package org.raftactors.testkit.internal.actors;

import java.util.function.LongSupplier;
import org.raftactors.StateMachineFactory;
import org.raftactors.StorageFailure;

/**
 * The storage in which the state machines of one simulated node keep their state, for {@link
 * org.raftactors.testkit.StateMachineSimulation#withNodeStorage}. It outlives the processes of its
 * node, and is told when they start and end, and when it has to fail.
 *
 * <p>It must be deterministic: it starts no threads, reads no clocks, and draws all that it decides
 * from the seed that it was made with. The simulation makes one call at a time.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public interface SimulatedStorage<C, Q, R> {

  /**
   * Starts a process of the node. Any earlier process has been stopped or has crashed.
   *
   * @param nanoTime the virtual time of this process, in nanoseconds
   * @return makes the state machines of this process over what is stored
   */
  StateMachineFactory<C, Q, R> start(LongSupplier nanoTime);

  /** Ends the process in an orderly way, so the storage may flush. */
  void stop();

  /**
   * Ends the process by a kill or a power cut. The storage loses some or all of what was not
   * durable. The factory and the state machines of that process may still be called, and must not
   * change the storage any more. They may throw a {@link StorageFailure}.
   */
  void crash();

  /**
   * Begins a fault, such as a full disk or a failed read, which the state machines report as a
   * {@link StorageFailure}. It is a part of {@link org.raftactors.testkit.Fault#FAILING_DISKS}, and
   * may also begin while no process runs.
   *
   * @return a description of the fault for the trace
   */
  String fail();

  /** Ends all faults, so that a replica that starts again can succeed. */
  void mend();

  /**
   * Does the work of background threads, and checks, about four times in each virtual second in
   * which the process runs.
   *
   * @throws AssertionError to fail the run
   */
  default void tick() {}
}
