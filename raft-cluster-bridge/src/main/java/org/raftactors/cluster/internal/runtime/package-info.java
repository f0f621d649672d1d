/**
 * The layer that holds what a running node knows, and what it runs. It keeps the node's view of the
 * cluster ({@code state}), starts and stops its replicas ({@code hosting}), and carries messages
 * between keys across partitions ({@code post}). It turns the facts of nodes into findings ({@code
 * explain}). A process without replicas follows the cluster with {@code remote}.
 *
 * <p>It may use the layers {@code client}, {@code map} and {@code support}, and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.runtime;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
