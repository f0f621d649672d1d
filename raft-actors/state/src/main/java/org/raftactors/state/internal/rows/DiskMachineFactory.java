package org.raftactors.state.internal.rows;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.recording.Recorder;
import org.raftactors.state.DiskMachine;

/**
 * Makes the state machines that run a {@link DiskMachine} on a node's database.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class DiskMachineFactory<C, Q, R>
    implements StateMachineFactory<C, Q, R>, Recorder.Factory {

  private final Leases leases;
  private final DiskMachine<C, Q, R> machine;
  private final boolean records;
  private final List<CallKind> kinds;

  /** Makes a factory, which does not touch the database before its first use. */
  public DiskMachineFactory(Leases leases, DiskMachine<C, Q, R> machine) {
    this(leases, machine, false);
  }

  /** The same for state machines that may record their outcomes when they lead. */
  public DiskMachineFactory(Leases leases, DiskMachine<C, Q, R> machine, boolean records) {
    this(leases, machine, records, List.of());
  }

  /** The same with handlers for calls. */
  public DiskMachineFactory(
      Leases leases, DiskMachine<C, Q, R> machine, boolean records, List<CallKind> kinds) {
    this.kinds = List.copyOf(kinds);
    this.records = records;
    this.leases = Objects.requireNonNull(leases, "leases");
    this.machine = Objects.requireNonNull(machine, "machine");
  }

  @Override
  public boolean records() {
    return records;
  }

  @Override
  public StateMachine<C, Q, R> create(ReplicaContext replica) {
    if (records && !(replica instanceof Post.Context)) {
      throw new IllegalArgumentException(
          "the factory of StateStore.recording needs the ReplicaContext of a running replica, but"
              + " got a "
              + replica.getClass().getName()
              + ". A wrapper of the factory must pass the context on unchanged");
    }
    return make(replica, replica.spec().persistenceId());
  }

  /**
   * Makes an empty state machine without a record, whose rows are deleted when it is closed. It can
   * do all that others can, so inspection uses it, too.
   */
  @Override
  public Optional<StateMachine<C, Q, R>> createTemporary(
      ReplicaContext survivor, PartitionId source) {
    return Optional.of(make(survivor, null));
  }

  private StateMachine<C, Q, R> make(ReplicaContext replica, @Nullable String name) {
    int keySpace = replica.keySpace().partitions();
    Access access = new Access(leases.acquire(replica));
    try {
      Catalog catalog = access.catalog();
      ReplicaRecord found =
          name == null
              ? null
              : access.<@Nullable ReplicaRecord>get(() -> catalog.claim(replica.spec(), keySpace));
      ResultRows results = name == null ? null : new ResultRows(access, name);
      if (results != null) {
        replica.keepResultsIn(results);
      }
      StoredState stored = new StoredState(catalog, name, found, keySpace, results);
      RowsMachine<C, Q, R> made =
          new RowsMachine<>(machine, leases, replica, access, stored, records, kinds);
      if (replica instanceof Post.Context host) {
        host.attach(made.post(), made.recorder());
      }
      return made;
    } catch (Throwable e) {
      access.close();
      throw e;
    }
  }

  @Override
  public void discard(ReplicaContext replica) {
    try (Access access = new Access(leases.acquire(replica))) {
      access.run(() -> access.catalog().discard(replica.spec()));
    }
  }

  @Override
  public StateMachine<C, Q, R> create(PartitionId partition) {
    throw needsReplica("create");
  }

  @Override
  public Optional<StateMachine<C, Q, R>> createTemporary(PartitionId source) {
    throw needsReplica("createTemporary");
  }

  @Override
  public void discard(PartitionId partition) {
    throw needsReplica("discard");
  }

  private static UnsupportedOperationException needsReplica(String method) {
    return new UnsupportedOperationException(
        "the factory of a DiskMachine must know the replica, and not only the partition: call the"
            + " method "
            + method
            + " that takes a ReplicaContext. A factory that wraps this factory must pass it on");
  }
}
