package org.raftactors.internal.core;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.Role;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.write.HardState;

/**
 * A look at a replica's protocol state.
 *
 * @param role role in the term
 * @param hardState term and vote, as in memory
 * @param leader the leader of the term, null if unknown
 * @param leaderPublished true if that leader's first own entry was applied here (leader) or it was
 *     heard (follower)
 * @param commitIndex highest index known to be committed
 * @param appliedIndex highest index that the state machine has applied
 * @param durableIndex highest index that is durable here
 * @param last end of the log
 * @param base position that the log stands on
 * @param snapshotIndex last index in the newest snapshot here, 0 if none is known
 * @param installing true if the state machine has less than the base: it takes a snapshot over, its
 *     own after a start or that of another replica, or that is asked for since the state was lost
 * @param configuration members, as of the commit index: what is not committed may be undone
 * @param configurationIndex of the entry that states it, or of the log's base: what a request for
 *     other members names
 * @param caughtUp true if it has applied the commit index of the first leader that it heard after
 *     its start; one that lies before that leader's own term does not count, since no leader knows
 *     from the beginning what is committed
 * @param peers the leader's view of the others, empty if not leader
 * @param asleep true while it has no timer and sends nothing
 */
public record CoreStatus(
    Role role,
    HardState hardState,
    @Nullable ReplicaId leader,
    boolean leaderPublished,
    long commitIndex,
    long appliedIndex,
    long durableIndex,
    LogPosition last,
    LogPosition base,
    long snapshotIndex,
    boolean installing,
    Configuration configuration,
    long configurationIndex,
    boolean caughtUp,
    List<PeerStatus> peers,
    boolean asleep) {}
