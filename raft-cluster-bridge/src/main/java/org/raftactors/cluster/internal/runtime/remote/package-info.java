/**
 * How a process without replicas finds the nodes of a cluster, follows the cluster's map, and
 * reaches the replicas. Nothing here is durable. Not part of the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.runtime.remote;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
