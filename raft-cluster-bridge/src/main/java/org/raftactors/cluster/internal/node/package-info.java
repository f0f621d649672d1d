/**
 * The top layer of this module, with the actor that stands for the node. That actor enters the
 * cluster, says hello to the other nodes, and is parent to the replicas. Not part of the API.
 *
 * <p>It may use all other layers and the API, and only the API uses it.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.node;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
