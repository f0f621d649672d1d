package org.raftactors.internal.support.requests;

import java.util.Optional;
import org.raftactors.RaftPartition;
import org.raftactors.core.membership.ReplicaId;

/**
 * Starts a replica whose start was {@linkplain org.raftactors.internal.actor.lookup.DeferredStart
 * deferred}. It has no answer, and may be lost or repeated. Applications send {@link #now()}; the
 * other forms go between replicas.
 *
 * <p>To start a partition ahead of time, send this message to {@code RaftNode.partition(id)}. A
 * write, a read, a stream, a snapshot, a backup, a move, {@code whenLed} and {@code GET
 * /health/leader} start it, too. Health checks of the node, metrics, {@code explain} and {@code
 * Describe} do not. Until it starts, a replica reports the state {@code RESTORING}, and 0 for all
 * figures.
 *
 * <p>All voters of the partition start together, and one of them stands for election at once. The
 * partition's id determines which voter that is, so the leaders are spread evenly. The first
 * request waits for that election for at most {@code election-timeout-min}. It is then rejected,
 * and a {@code RaftClient} retries it.
 *
 * @param candidate the voter that is to campaign at once; empty if the receiver is to choose it
 * @param substitute the replica that is to campaign instead, if the candidate was started before
 */
public record StartReplica(Optional<ReplicaId> candidate, Optional<ReplicaId> substitute)
    implements RaftPartition.Command {

  /** {@return the message that starts a replica, and the other voters of its partition} */
  public static StartReplica now() {
    return new StartReplica(Optional.empty(), Optional.empty());
  }
}
