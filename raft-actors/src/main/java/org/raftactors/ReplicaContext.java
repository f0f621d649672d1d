package org.raftactors;

import org.apache.pekko.annotation.InternalApi;
import org.raftactors.internal.commands.recording.ResultStore;
import org.raftactors.internal.offline.replay.OfflineContext;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Tells a {@link StateMachineFactory} which replica it serves, and lets the storage of the state
 * machine restart that replica. All methods may be called on any thread, and none blocks.
 */
public interface ReplicaContext {

  /**
   * Returns the identity of the replica. Name storage by its {@link ReplicaSpec#persistenceId()},
   * which contains the {@linkplain ReplicaSpec#clusterId() id of the cluster}. A recovery or a
   * restored backup gives the cluster a new id, so its replicas do not find the old storage.
   *
   * @return the same for each call
   */
  ReplicaSpec spec();

  /**
   * Returns the key space that gives the partition's keys their positions. It never changes, and
   * partitions that split or merge with each other have the same key space. The context that {@link
   * StateMachineFactory#discard(ReplicaContext)} gets for an ended replica does not know it.
   *
   * @return a key space of one partition if the replica knows no other, as with plain actors
   */
  @InternalApi
  KeySpace keySpace();

  /**
   * Restarts the replica as if its state machine had thrown a {@link StorageFailure}, also if the
   * replica sleeps. The call returns at once. The instances that were made with this context are
   * closed soon after, and may still be called until then.
   *
   * <p>A context belongs to one start of the replica. The call has no effect once that start has
   * ended, so it may be repeated.
   *
   * @param cause is logged, and shown in the replica's status
   */
  void restart(Throwable cause);

  /**
   * Lets the replica keep the results of exactly-once requests in the state machine's own storage.
   * Call it in {@link StateMachineFactory#create(ReplicaContext)}. It has no effect for a temporary
   * instance, or in an inspection.
   *
   * @param results used until the instance that is being created is closed
   */
  @InternalApi
  default void keepResultsIn(ResultStore results) {}

  /**
   * Makes the context of a replica that does not run, as inspection and tests need it.
   *
   * @param spec identity of the replica
   * @param keySpace gives keys their positions
   * @return a context whose {@link #restart} does nothing
   */
  @InternalApi
  static ReplicaContext of(ReplicaSpec spec, KeySpace keySpace) {
    return new OfflineContext(spec, keySpace);
  }
}
