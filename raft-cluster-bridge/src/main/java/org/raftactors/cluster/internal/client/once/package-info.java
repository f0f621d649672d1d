/**
 * Sends the requests that a partition applies at most once, and which can therefore be repeated
 * after an unknown outcome. A request passes {@code ExactlyOnceSender}, {@code ExactlyOnceRoute}
 * and {@code ExactlyOncePipeline}.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.once;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
