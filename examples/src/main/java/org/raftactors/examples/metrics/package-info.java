/** {@code GET /metrics} for Prometheus. */
@NullMarked
package org.raftactors.examples.metrics;

import org.jspecify.annotations.NullMarked;
