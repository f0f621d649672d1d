package org.raftactors.cluster.internal.runtime.explain;

import java.util.Optional;
import org.raftactors.cluster.internal.support.disk.DiskWatch.SlowDisk;

/**
 * The part of one node in steering leaders.
 *
 * @param preferredZone the zone that the node's settings name, which may be empty
 * @param slowDisk present while the node counts as slow
 */
public record SteeringFacts(String preferredZone, Optional<SlowDisk> slowDisk) {}
