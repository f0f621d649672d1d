package org.raftactors.cluster.internal.map.placement;

import java.util.Optional;

/**
 * Load and size of a partition. A figure that is unknown is empty, never 0.
 *
 * @param requestsPerSecond reads and writes by key, of the clients on all nodes that are heard
 * @param bytes of its leader's last snapshot and the entries behind it
 */
public record Usage(Optional<Long> requestsPerSecond, Optional<Long> bytes) {}
