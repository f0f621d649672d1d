/**
 * Sends reads. A {@code PendingRead} asks the replicas that its {@code ReadPlan} chooses, until one
 * answers or the deadline passes.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.read;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
