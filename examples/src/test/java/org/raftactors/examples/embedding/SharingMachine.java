package org.raftactors.examples.embedding;

import org.raftactors.ApplyContext;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.DiskState;

/** Lets a store accept a state machine that shares fields with the test which observes it. */
public final class SharingMachine<C, Q, R> implements DiskMachine<C, Q, R> {
  private final transient DiskMachine<C, Q, R> machine;

  public SharingMachine(DiskMachine<C, Q, R> machine) {
    this.machine = machine;
  }

  @Override
  public R apply(ApplyContext context, C command, DiskState state) {
    return machine.apply(context, command, state);
  }

  @Override
  public R query(Q query, DiskState state) {
    return machine.query(query, state);
  }
}
