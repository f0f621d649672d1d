/**
 * Counters, histograms, samples and events of the replicas of an actor system, without a metrics
 * library: see {@link org.raftactors.monitoring.Monitor}. Nothing here is durable, and no decision
 * of the protocol depends on it.
 */
@NullMarked
package org.raftactors.monitoring;

import org.jspecify.annotations.NullMarked;
