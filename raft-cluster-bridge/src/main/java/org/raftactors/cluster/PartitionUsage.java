package org.raftactors.cluster;

import java.util.Optional;

/**
 * Load and size of a partition. A figure is empty if it is not known.
 *
 * @param requestsPerSecond reads and writes of all clients, estimated from a sample
 * @param bytes size of its last snapshot and of the entries behind it
 */
public record PartitionUsage(Optional<Long> requestsPerSecond, Optional<Long> bytes) {}
