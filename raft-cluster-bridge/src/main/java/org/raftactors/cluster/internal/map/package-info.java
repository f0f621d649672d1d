/**
 * The layer that decides which nodes and partitions a cluster has. It keeps the cluster map in the
 * system partition ({@code system}), and plans the map's changes ({@code placement}). It also has
 * the protocols by which a node finds other nodes ({@code discovery}), creates or joins a cluster
 * ({@code bootstrap}), and detects an older copy of its store ({@code rollback}).
 *
 * <p>It may use the layer {@code support} and the API.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.map;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
