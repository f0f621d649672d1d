/**
 * Counters, histograms, samples and events of the replicas of an actor system, without a metrics
 * library: see {@link org.raftactors.internal.support.monitoring.Monitor}. Nothing here is durable,
 * and no decision of the protocol depends on it.
 */
@InternalApi
@NullMarked
package org.raftactors.internal.support.monitoring;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
