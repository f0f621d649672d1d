package org.raftactors.state.internal.simulation;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.state.DiskMachine;
import org.raftactors.testkit.internal.actors.CallSource;

/**
 * Makes the stores of a simulation whose state machines record and call. All stores of one run have
 * the same handlers.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class CallingStores<C, Q, R>
    implements LongFunction<SimulatedStore<C, Q, R>>, Recorder.Factory, CallSource {

  private final DiskMachine<C, Q, R> machine;
  private final Supplier<List<CallKind>> handlers;
  private List<CallKind> kinds = List.of();

  /** Makes stores that ask for handlers before each run. */
  public CallingStores(DiskMachine<C, Q, R> machine, Supplier<List<CallKind>> handlers) {
    this.machine = machine;
    this.handlers = handlers;
  }

  @Override
  public void renewCalls(UnaryOperator<CallKind> around) {
    kinds = handlers.get().stream().map(around).toList();
  }

  @Override
  public SimulatedStore<C, Q, R> apply(long seed) {
    return SimulatedStore.recording(machine, kinds, seed);
  }

  @Override
  public boolean records() {
    return true;
  }
}
