package org.raftactors.internal.core.write;

import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;

/**
 * State that a replica must never forget (Raft figure 2): its term and the vote that it gave in
 * that term, always written together.
 *
 * @param term the current term, 0 before the first election
 * @param votedFor the replica that it voted for in that term, null if none
 */
public record HardState(long term, @Nullable ReplicaId votedFor) {

  /** Of a replica that has never taken part. */
  public static final HardState INITIAL = new HardState(0, null);
}
