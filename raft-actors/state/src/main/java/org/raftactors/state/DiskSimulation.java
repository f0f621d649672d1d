package org.raftactors.state;

import java.util.Objects;
import java.util.function.Supplier;
import org.raftactors.Codecs;
import org.raftactors.StateMachine;
import org.raftactors.state.internal.simulation.CallingStores;
import org.raftactors.state.internal.simulation.Inspected;
import org.raftactors.state.internal.simulation.RuleCheck;
import org.raftactors.state.internal.simulation.SimulatedStore;
import org.raftactors.testkit.LoadGenerator;
import org.raftactors.testkit.StateMachineSimulation;

/** Tests a {@link DiskMachine} in a {@link StateMachineSimulation}. */
public final class DiskSimulation {

  private DiskSimulation() {}

  /**
   * Makes a simulation in which only the leader runs a command, as with {@link
   * StateStore#recording}. A command may use random values. It may also throw an exception, and is
   * then rejected without effect. Take the time from the {@link org.raftactors.ApplyContext},
   * because the simulation has its own.
   *
   * <p>The load of each seed is first played three times without Raft. Messages then arrive late
   * and in any order that a cluster allows. With {@link org.raftactors.testkit.Fault#CLOCKS}, time
   * also leaps by up to 30 days, so that callers race with scheduled commands. {@link
   * StateMachineSimulation#atRest} judges each play, and a failure shrinks to the commands that it
   * needs. Each load then runs on three replicas with all faults. The report counts only these
   * runs.
   *
   * <p>Each simulated node has a state store in memory, which runs the same code as {@link
   * StateStore} above RocksDB, and writes no files. The store forgets its newest batches in a
   * crash, and may be full or damaged, or fail single reads and writes. A second replica, which
   * mostly sleeps, shares each store and checks its own rows.
   *
   * <p>The replicas deliver the commands of {@link Rows#send} with the real relay, and a run ends
   * only when no message waits. {@link StateMachineSimulation#atRest} can then check the sum of a
   * ledger. The simulation has one partition, and no bound on the waiting messages. A run that uses
   * {@link Rows#schedule} ends by skipping a year three times. Each time, the due commands arrive,
   * and the commands that they schedule wait for the next time.
   *
   * <p>The check {@link StateMachineSimulation#replicasAgree()} is on. It compares all rows besides
   * the answers, and so do the checks that you add. {@link
   * StateMachineSimulation#splitsAndMerges()} demands that rows and results depend only on the
   * commands of their own key. So it does not suit a state machine that stores or returns the value
   * of {@link DiskState#clock}, or the keys that {@link DiskState#keys} lists.
   *
   * <p>The check {@code rules} fails if a request touches a second key that it has not listed, if
   * it throws an {@link AssertionError}, if {@link Rows} refuses one of its calls, or if a result
   * does not come back from its codec. The check {@code liveness} fails if a message or a scheduled
   * command still throws at the end.
   *
   * <p>The checks of snapshots, splits and merges write the recorded changes. Only {@link
   * StateMachineSimulation#deterministicApply()} runs the commands again, and so demands more than
   * recording does. A command that has thrown can end as unknown even with a request id, because
   * another copy of it may still succeed.
   *
   * @param codecs of the state machine
   * @param machine serves all replicas and all seeds
   * @param load makes what the clients do
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a simulation to be refined and run
   */
  public static <C, Q, R> StateMachineSimulation<C, Q, R, StateMachine<C, Q, R>> recording(
      Codecs<C, Q, R> codecs, DiskMachine<C, Q, R> machine, LoadGenerator<C, Q> load) {
    Inspected<C, Q, R> inspected = new Inspected<>(new RuleCheck<>(codecs, machine, true));
    return StateMachineSimulation.withNodeStorage(
            codecs, new SimulatedStore.Recording<>(inspected), load)
        .replicasAgree(inspected::rowsOf);
  }

  /**
   * Makes a simulation as {@link #recording(Codecs, DiskMachine, LoadGenerator)} does, for a
   * machine that {@linkplain Rows#call(Object) calls other systems}.
   *
   * <p>Whatever faults you choose, the simulation repeats and overlaps attempts, and loses outcomes
   * after the handler has had its effect. Attempts and outcomes may also come after a cancellation
   * or a deadline. Compare the records of your fake provider with the rows in {@link
   * StateMachineSimulation#atRest}, to find a handler that is not idempotent. With {@link
   * org.raftactors.testkit.Fault#CLOCKS}, any deadline may pass, even if no handler fails.
   *
   * <p>Handlers run one at a time, and must neither block nor use threads or the real clock. A
   * stage that is not complete when its handler returns counts as a failed attempt.
   *
   * <p>The check {@code calls} fails if a call is attempted before its command is committed, if it
   * ends twice, or if it stays pending. A call whose handler always fails may stay pending only if
   * its deadline lies after the last of the skipped years. The check {@code rules} fails if a
   * handler returns an outcome that cannot be stored, or throws an {@link AssertionError}. It also
   * fails at the exceptions that mean a bug: {@link NullPointerException}, {@link
   * ClassCastException}, {@link IndexOutOfBoundsException} and {@link
   * java.util.NoSuchElementException}.
   *
   * @param codecs of the state machine
   * @param machine serves all replicas and all seeds
   * @param load makes what the clients do
   * @param calls is asked once before each run, of which a seed has several. Let it begin with an
   *     empty fake provider, so that {@code atRest} sees only the effects of its own run
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return a simulation to be refined and run
   */
  public static <C, Q, R> StateMachineSimulation<C, Q, R, StateMachine<C, Q, R>> recording(
      Codecs<C, Q, R> codecs,
      DiskMachine<C, Q, R> machine,
      LoadGenerator<C, Q> load,
      Supplier<Calls<C>> calls) {
    Objects.requireNonNull(calls, "calls");
    Inspected<C, Q, R> inspected = new Inspected<>(new RuleCheck<>(codecs, machine, true));
    var stores =
        new CallingStores<>(
            inspected,
            () -> Objects.requireNonNull(calls.get(), "the supplier must return Calls").kinds());
    return StateMachineSimulation.withNodeStorage(codecs, stores, load)
        .replicasAgree(inspected::rowsOf);
  }
}
