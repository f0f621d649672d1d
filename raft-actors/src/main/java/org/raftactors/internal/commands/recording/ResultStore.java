package org.raftactors.internal.commands.recording;

import org.jspecify.annotations.Nullable;

/**
 * A table in a state machine's own storage, in which its replica keeps the results of requests with
 * a session, a request id or a ticket. After a restart, the replica does not apply those requests
 * again, and answers their retries from this table. A {@code DiskMachine} has such a table already.
 *
 * <p>Pass the table to {@link org.raftactors.ReplicaContext#keepResultsIn}. The replica calls it as
 * it calls the state machine, one call at a time. It calls {@link #put} and {@link #delete}
 * directly before {@link org.raftactors.StateMachine#endBatch}, which must store these changes in
 * the same atomic write as the index. The table holds no more results than the replica has on the
 * heap. It takes no part in snapshots, splits or merges. Any method may throw a {@link
 * org.raftactors.StorageFailure}.
 */
public interface ResultStore {

  /** {@return the indexes of all stored results, in any order} */
  long[] indexes();

  /**
   * {@return the stored bytes of a result, or null if there is none}
   *
   * @param index the log index of the request
   */
  byte @Nullable [] get(long index);

  /**
   * Adds or replaces a result.
   *
   * @param index the log index of the request
   * @param result opaque bytes, which the table may keep
   */
  void put(long index, byte[] result);

  /**
   * Deletes a result, if it is there.
   *
   * @param index the log index of the request
   */
  void delete(long index);
}
