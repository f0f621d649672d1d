/** Metrics of a node for Micrometer: see {@link org.raftactors.metrics.RaftMetrics}. */
@NullMarked
package org.raftactors.metrics;

import org.jspecify.annotations.NullMarked;
