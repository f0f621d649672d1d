/**
 * Tests of the metrics, the dashboard and the alerts, with a real cluster and a real Prometheus.
 */
@NullMarked
package org.raftactors.examples.metrics;

import org.jspecify.annotations.NullMarked;
