package org.raftactors;

import java.util.Optional;

/**
 * Makes the state machine of a replica. Called each time a replica starts, takes over a snapshot of
 * its leader, or finds a snapshot damaged while it restores it: then the instance before is
 * {@linkplain StateMachine#close closed}, and nothing uses it any more. For one replica, on one
 * thread at a time, which may be one that blocks. A merge makes one more, see {@link
 * #createTemporary(PartitionId)}.
 *
 * <p>An application writes {@link #create(PartitionId)}, usually as a lambda. The last three
 * methods, which take a {@link ReplicaContext}, are hooks for storage adapters. The library calls
 * these hooks, whose defaults call the methods that take only the partition. A factory that wraps
 * another must pass on both kinds.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
@FunctionalInterface
public interface StateMachineFactory<C, Q, R> {

  /**
   * Makes a state machine.
   *
   * <p>If this throws, the replica stops. A singleton, such as an injected bean, would mix the
   * states of all partitions, and apply commands twice after a restart. A replica therefore fails
   * if it gets an instance that any replica of the process has got before. The library cannot
   * detect separate wrappers around one shared object.
   *
   * <p>Only an instance that cannot hold state may be shared. All its fields, including static
   * fields, must be final. The declared type of each field must be a primitive type, {@code
   * String}, {@code Boolean}, {@code Integer}, {@code Long}, {@code Double}, {@code BigDecimal},
   * {@code Duration}, {@code Instant}, SLF4J's {@code Logger}, {@code System.Logger}, or a final
   * class whose fields follow the same rule.
   *
   * @param partition partition that the state machine belongs to
   * @return a fresh one, or one that says by {@link StateMachine#durableIndex()} how far its own
   *     storage has got; a new instance for each call, since a replica fails if it is given an
   *     instance a second time
   */
  StateMachine<C, Q, R> create(PartitionId partition);

  // Storage of its own.

  /**
   * Deletes what a state machine has kept in storage of its own, if there is any. A node calls it
   * when its replica of the partition has ended by a move, merge or removal, unless a successor of
   * that replica is on the node. It is also called before a replica that joins its partition
   * begins, because storage that an earlier replica has left does not fit a log without entries.
   *
   * <p>No state machine of the partition is open during the call, which may block. The deletion
   * should be durable when it returns. After a crash or an exception it is called again, so it must
   * cope with storage that is missing or partly deleted.
   *
   * <p>The node creates no state machine for the partition until the call has returned. The library
   * itself permanently keeps three small records of each ended replica: a mark in the journal, an
   * entry in the store, and a line in the file {@code ended-replicas}.
   *
   * @param partition partition that the state machine belongs to
   */
  default void discard(PartitionId partition) {}

  /**
   * Makes an empty state machine that restores the snapshot of a partition, is passed to {@link
   * StateMachine#merge} of another one, and is closed. It must not touch the storage of either:
   * both may be running on this node.
   *
   * <p>If this throws, the merge is given up.
   *
   * @param source partition that is merged into another
   * @return by default empty: then {@link #create(PartitionId)} makes it, and partitions whose
   *     state machines have storage of their own are not merged
   */
  default Optional<StateMachine<C, Q, R>> createTemporary(PartitionId source) {
    return Optional.empty();
  }

  // Hooks for storage adapters. An application needs none of them.

  /**
   * Makes a state machine, for a factory that needs to know the replica. If this throws a {@link
   * StorageFailure} at a start, it is called again after a back-off, and the replica votes
   * meanwhile. Inspection passes a context that {@link ReplicaContext#of} has made.
   *
   * @param replica the replica that the state machine belongs to
   * @return by default what {@link #create(PartitionId)} returns, whose rules apply
   */
  default StateMachine<C, Q, R> create(ReplicaContext replica) {
    return create(replica.spec().partition());
  }

  /**
   * Deletes storage as {@link #discard(PartitionId)} does, which the default calls. It must delete
   * the storage of this replica, and what earlier replicas of the partition have left on this node,
   * because there is no call for a replica whose successor is on the node.
   *
   * <p>It is also called at a start that cannot use a {@linkplain StateMachine#isRebuildable()
   * rebuildable} state. The next instance must then have the durable index 0.
   *
   * @param replica the replica that has ended, or is starting
   */
  default void discard(ReplicaContext replica) {
    discard(replica.spec().partition());
  }

  /**
   * Makes a temporary state machine, for a factory that needs to know the replica.
   *
   * @param survivor the replica that will absorb the source
   * @param source partition that is merged into the survivor
   * @return by default what {@link #createTemporary(PartitionId)} returns, whose rules apply
   */
  default Optional<StateMachine<C, Q, R>> createTemporary(
      ReplicaContext survivor, PartitionId source) {
    return createTemporary(source);
  }
}
