package org.raftactors;

import java.util.Optional;
import org.raftactors.core.membership.ReplicaId;

/**
 * Starts a replica whose start was {@linkplain DeferredStart deferred}. It has no answer, and may
 * be lost or repeated. Applications send {@link #now()}; the other forms go between replicas.
 *
 * @param candidate the voter that is to campaign at once; empty if the receiver is to choose it
 * @param substitute the replica that is to campaign instead, if the candidate was started before
 */
public record StartReplica(Optional<ReplicaId> candidate, Optional<ReplicaId> substitute)
    implements RaftPartition.Command, CborMessage {

  /** {@return the message that starts a replica, and the other voters of its partition} */
  public static StartReplica now() {
    return new StartReplica(Optional.empty(), Optional.empty());
  }
}
