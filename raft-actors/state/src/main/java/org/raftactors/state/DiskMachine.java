package org.raftactors.state;

import org.raftactors.ApplyContext;

/**
 * A state machine whose whole state is in rows on disk. A row is a named value that belongs to one
 * key. The library takes the snapshots, restores them, and splits and merges the partition.
 *
 * <p>One instance serves all replicas of a node, from several threads at once. It must therefore
 * keep nothing in its fields that changes. {@link StateStore} refuses a machine with a field that
 * is not final, or that holds a mutable collection, an array, an atomic value or an outbox. That
 * includes the fields of the objects that it holds, if their classes are in its package or below
 * it. Declare a field as {@code transient} if no row or result depends on it, as with a metric.
 *
 * <p>Only the leader runs a command, and {@linkplain StateStore#recording records} its outcome.
 * There are two rules: touch only the rows of the command's key, and have no effect outside the
 * rows.
 *
 * <p>The snapshots of a {@code DiskMachine} and of a state on the heap have different formats, so a
 * cluster cannot change from one kind to the other. A replica that is given a snapshot of the other
 * kind stops, and keeps its files.
 *
 * <p>The writes of a command wait on the heap. A replica stores them whenever they and the results
 * of one batch of commands reach 4 MiB. A busy replica also keeps up to 1 MiB of earlier writes for
 * up to a second, so that it stores a frequently changed row only once. All replicas of a node
 * together hold about a sixteenth of {@code raft-actors.heap.memory} at most, and no more than
 * about 256 MiB. The earlier writes may take a quarter of that. An atomic batch that needs more is
 * stored in parts. It stays atomic, but a crash during it makes the replica rebuild its rows from
 * its snapshot.
 *
 * <p>An exception from {@code apply} undoes its request, which for a batch is the whole batch. A
 * session goes on with its next command, and a ticket stays open. If the client has sent several
 * copies of the request, and one stays unanswered, the caller gets {@code Unknown} instead of the
 * rejection. If {@code apply} returns null, or your own codec cannot encode the result, the command
 * is applied, and its caller gets {@code RESULT_LOST}.
 *
 * <p>The keys of a request's changes may take 16 MiB, counted once for each row and twice for each
 * other change. A write may wait for one slow query, but overtakes the queries that have not begun.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public interface DiskMachine<C, Q, R> {

  /**
   * Runs a command, which sees what all earlier commands have written, and its own writes. This
   * happens before the commit, so a command may run twice or in vain. Its writes count only if that
   * run is committed.
   *
   * <p>An exception then undoes the request, which is rejected as {@code command-failed}. Let the
   * exceptions of {@link DiskState} and {@link Rows} pass, since the library handles them.
   *
   * <p>A result that refuses the command does not undo what the command has written. A failed read
   * of the disk is a {@link org.raftactors.StorageFailure}. It never becomes a result, even if this
   * method catches it: the replica restarts.
   *
   * @param context the position and time of the command in the log
   * @param command the decoded command
   * @param state the rows of the partition; valid during this call only
   * @return the result for the proposer
   */
  R apply(ApplyContext context, C command, DiskState state);

  /**
   * Answers a query. If this throws, the read is rejected, and the replica goes on.
   *
   * @param query the decoded query
   * @param state the rows of the partition, which a query can only read; valid during this call
   *     only
   * @return the answer
   */
  R query(Q query, DiskState state);
}
