/**
 * Holds the layers of this module, which are not part of the API. From the bottom up, they are
 * {@code support}, {@code map}, {@code client}, {@code runtime}, {@code operations} and {@code
 * node}. A layer may use itself, the layers below it, the API in {@code org.raftactors.cluster},
 * and the modules {@code raft-actors} and {@code raft-persistence-rocksdb}. The API may use every
 * layer. {@code ArchitectureTest} checks this order.
 *
 * <p>The executors in {@code org.raftactors.cluster.dispatcher} are no API either, but the settings
 * of users have their names.
 *
 * <p>The package {@code work} belongs to the API, and uses none of these layers.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
