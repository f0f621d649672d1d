package org.raftactors.internal.core;

import org.raftactors.core.membership.ReplicaId;

/**
 * The leader's view of one follower.
 *
 * @param replica the follower
 * @param state PROBE, REPLICATE or SNAPSHOT
 * @param matchIndex highest index known to be durable there
 * @param nextIndex the next index to send
 * @param inflightBytes bytes sent but not acknowledged
 */
public record PeerStatus(
    ReplicaId replica, String state, long matchIndex, long nextIndex, long inflightBytes) {}
