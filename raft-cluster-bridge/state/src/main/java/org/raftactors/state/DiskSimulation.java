package org.raftactors.state;

import org.raftactors.Codecs;
import org.raftactors.StateMachine;
import org.raftactors.state.simulation.Inspected;
import org.raftactors.state.simulation.SimulatedStore;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.StateMachineSimulation;

/**
 * Tests a {@link DiskMachine} in a {@link StateMachineSimulation}.
 *
 * <p>Every replica runs each command, as with {@link StateStore#factory}, and an exception fails
 * the run. So the machine must be deterministic here, even if it runs with {@link
 * StateStore#recording} in production. Take the time and random numbers from the {@link
 * org.raftactors.ApplyContext}, or test with {@code TestCluster} instead.
 */
public final class DiskSimulation {

  private DiskSimulation() {}

  /**
   * Makes a simulation of three replicas with all faults. Each simulated node has a state store in
   * memory, which runs the same code as {@link StateStore} above RocksDB. The store forgets its
   * newest batches in a crash, and may be full or damaged, or fail single reads and writes.
   *
   * <p>The check {@link StateMachineSimulation#replicasAgree()} is on. It compares all rows besides
   * the answers, and so do the checks that you add. {@link
   * StateMachineSimulation#splitsAndMerges()} demands that rows and results depend only on the
   * commands of their own key, so it does not suit a state machine that stores or returns the value
   * of {@link DiskState#clock}.
   *
   * <p>The replicas deliver the commands of {@link Rows#send} with the real relay, and a run ends
   * only when no message waits. {@link StateMachineSimulation#atRest} can then check the sum of a
   * ledger. The simulation has one partition, and no bound on the waiting messages.
   *
   * <p>A run that uses {@link Rows#schedule} ends by skipping a year three times. Each time, the
   * due commands arrive, and the commands that they schedule wait for the next time.
   *
   * <p>The check {@code splitsAndMerges()} also does not suit a state machine that stores or
   * returns the keys that {@link DiskState#keys} lists. A second replica, which mostly sleeps,
   * shares each store and checks its own rows. The simulation writes no files.
   *
   * @param codecs of the state machine
   * @param machine serves all replicas and all seeds
   * @param load makes what the clients do
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a simulation to be refined and run
   */
  public static <C, Q, R> StateMachineSimulation<C, Q, R, StateMachine<C, Q, R>> of(
      Codecs<C, Q, R> codecs, DiskMachine<C, Q, R> machine, LoadGenerator<C, Q> load) {
    Inspected<C, Q, R> inspected = new Inspected<>(machine);
    return StateMachineSimulation.withNodeStorage(
            codecs, seed -> new SimulatedStore<>(inspected, seed), load)
        .replicasAgree(inspected::rowsOf);
  }
}
