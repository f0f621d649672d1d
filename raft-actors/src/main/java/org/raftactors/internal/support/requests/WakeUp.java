package org.raftactors.internal.support.requests;

import org.raftactors.RaftPartition;
import org.raftactors.internal.core.sleep.WakeCause;

/**
 * Wakes a replica, and gets no answer. Nodes send it; applications have no need to. It goes to
 * another node only if the replica there has said that it sleeps.
 *
 * @param cause the reason
 */
public record WakeUp(WakeCause cause) implements RaftPartition.Command {}
