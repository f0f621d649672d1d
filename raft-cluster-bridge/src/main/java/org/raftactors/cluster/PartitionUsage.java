package org.raftactors.cluster;

import java.util.Optional;

/**
 * Load and size of a partition. A figure is empty if it is not known.
 *
 * <p>Each node estimates the load from a sample of its requests during {@code
 * raft-actors.placement.report-interval}, and clients without a replica report their samples to the
 * nodes. Requests that name a partition id instead of a key are not counted. Deleted keys count
 * towards the size until the next snapshot.
 *
 * @param requestsPerSecond reads and writes of all clients, estimated from a sample
 * @param bytes size of its last snapshot and of the entries behind it
 */
public record PartitionUsage(Optional<Long> requestsPerSecond, Optional<Long> bytes) {}
