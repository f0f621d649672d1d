/**
 * Finds a partition's leader, sends messages to it, receives the answers and paces the retries, for
 * all kinds of requests.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.internal.client.routing;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
