/**
 * Reads that wait until their answer meets a condition. Each is an ordinary linearizable read,
 * which is repeated when its key may have changed.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.waiting;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
