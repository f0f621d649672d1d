package org.raftactors.state.internal.store;

import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.StateMachineFactory;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.internal.rows.DiskMachineFactory;

/**
 * Runs a {@link DiskMachine} of the library itself, such as the replicated journal, on bare
 * commands. Every replica, replay and restore runs each command, so the log holds an event once,
 * and not also as a changed row.
 *
 * <p>The machine must be deterministic, must never change what a command does, and must not throw.
 * It can neither schedule nor call, and its request ids are on the heap. It must not take over a
 * partition that has recorded, because it would not find the request ids in that partition's rows.
 */
public final class UnrecordedRows {

  private UnrecordedRows() {}

  /** Makes the factory of state machines that keep their rows in the system's state store. */
  public static <C, Q, R> StateMachineFactory<C, Q, R> factory(
      ClassicActorSystemProvider system, DiskMachine<C, Q, R> machine) {
    return new DiskMachineFactory<>(SystemDatabase.of(system), machine);
  }
}
