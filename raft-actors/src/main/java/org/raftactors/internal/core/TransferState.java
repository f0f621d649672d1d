package org.raftactors.internal.core;

import org.jspecify.annotations.Nullable;
import org.raftactors.core.membership.ReplicaId;

/**
 * A hand-over of leadership under way.
 *
 * @param target the voter that is to take over
 * @param named true if the request named the target; otherwise another one will do
 * @param waiter object that stands for the request, null if the leader itself decided
 * @param deadline when the leader gives up and goes on
 */
record TransferState(ReplicaId target, boolean named, @Nullable Object waiter, long deadline) {}
