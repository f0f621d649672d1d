package org.raftactors.state.internal.store;

import java.util.Optional;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.state.DiskMachine;
import org.raftactors.state.internal.rows.DiskMachineFactory;

/**
 * The factory of a temporary store. Each of its state machines begins empty, belongs to no replica,
 * and loses its rows when it is closed.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class TemporaryFactory<C, Q, R> implements StateMachineFactory<C, Q, R> {

  private final SharedDatabase database;
  private final DiskMachineFactory<C, Q, R> factory;

  /** Makes a factory, which does not touch the database before its first use. */
  public TemporaryFactory(SharedDatabase database, DiskMachine<C, Q, R> machine) {
    this.database = database;
    this.factory = new DiskMachineFactory<>(database, machine);
  }

  /** Takes the key space from the replica, because each named application has its own. */
  @Override
  public StateMachine<C, Q, R> create(ReplicaContext replica) {
    // No timer gives back the space of the state machines that were closed.
    database.reclaim();
    return factory.createTemporary(replica, replica.spec().partition()).orElseThrow();
  }

  /** Throws, because a guessed key space would list the keys in another order than the replica. */
  @Override
  public StateMachine<C, Q, R> create(PartitionId partition) {
    return factory.create(partition);
  }

  @Override
  public Optional<StateMachine<C, Q, R>> createTemporary(
      ReplicaContext survivor, PartitionId source) {
    return Optional.of(create(survivor));
  }

  @Override
  public Optional<StateMachine<C, Q, R>> createTemporary(PartitionId source) {
    return factory.createTemporary(source);
  }
}
