/**
 * Connects the replicas and clients of a {@link org.raftactors.cluster.RaftGroup}, which is one
 * partition that runs without a node.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.group;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
