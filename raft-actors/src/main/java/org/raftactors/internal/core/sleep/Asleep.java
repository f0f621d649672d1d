package org.raftactors.internal.core.sleep;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;

/**
 * The conditions under which a replica has fallen asleep.
 *
 * @param term its term
 * @param lastIndex end of its log
 * @param leader of that term; null if the replica has given up looking for one
 * @param members of the partition
 * @param partners replicas that it has agreed with: a follower's leader, a leader's followers
 * @param absent members whose return has to wake it
 */
public record Asleep(
    long term,
    long lastIndex,
    @Nullable ReplicaId leader,
    Configuration members,
    List<ReplicaId> partners,
    List<ReplicaId> absent) {

  /** {@return true of a follower that relies on its leader} */
  public boolean follows() {
    return leader != null && partners.contains(leader);
  }
}
