package org.raftactors;

import java.util.Optional;

/**
 * Makes the state machine of a replica. Called each time a replica starts, takes over a snapshot of
 * its leader, or finds a snapshot damaged while it restores it: then the instance before is
 * {@linkplain StateMachine#close closed}, and nothing uses it any more. For one replica, on one
 * thread at a time, which may be one that blocks. A merge makes one more, see {@link
 * #createTemporary}.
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
   * @param partition partition that the state machine belongs to
   * @return a fresh one, or one that says by {@link StateMachine#durableIndex()} how far its own
   *     storage has got; a new instance for each call, since a replica fails if it is given an
   *     instance that is still open
   */
  StateMachine<C, Q, R> create(PartitionId partition);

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
   * @param partition partition that the state machine belongs to
   */
  default void discard(PartitionId partition) {}

  /**
   * Makes an empty state machine that restores the snapshot of a partition, is passed to {@link
   * StateMachine#merge} of another one, and is closed. It must not touch the storage of either:
   * both may be running on this node.
   *
   * @param source partition that is merged into another
   * @return by default empty: then {@link #create} makes it, and partitions whose state machines
   *     have storage of their own are not merged
   */
  default Optional<StateMachine<C, Q, R>> createTemporary(PartitionId source) {
    return Optional.empty();
  }
}
