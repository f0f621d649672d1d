/**
 * Holds the layers of this module, which are not part of the API. From the bottom up, they are
 * {@code support}, {@code map}, {@code client}, {@code runtime}, {@code operations} and {@code
 * node}. A layer may use itself, the layers below it, the API in {@code org.raftactors.cluster},
 * and the modules {@code raft-actors} and {@code raft-persistence-rocksdb}. The API may use every
 * layer. {@code ArchitectureTest} checks this order.
 *
 * <p>Some packages of a layer lie directly below {@code org.raftactors.cluster}, because users'
 * programs or settings name their classes, and these names must not change:
 *
 * <ul>
 *   <li>{@code dispatcher} and {@code pekko} belong to {@code support}. Settings name their
 *       executors, their failure detector and their extension.
 *   <li>{@code recovery} belongs to {@code operations}, and has types of the API.
 *   <li>{@code node} is a layer of its own. Settings name its provider of TLS.
 * </ul>
 *
 * <p>The package {@code work} belongs to the API, and uses none of these layers.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
