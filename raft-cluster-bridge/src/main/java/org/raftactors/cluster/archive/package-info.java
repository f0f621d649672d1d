/**
 * The log archive, which stores <i>restore points</i> away from the cluster.
 *
 * <p>A restore point is what a power cut of all nodes at one instant would leave. In each
 * <i>round</i>, the leader of the system partition pauses all nodes for one round trip, and learns
 * where their logs end ({@link org.raftactors.cluster.archive.Pausing}). {@link
 * org.raftactors.cluster.archive.Cut} decides whether these ends are a restore point.
 */
@InternalApi
@NullMarked
package org.raftactors.cluster.archive;

import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.NullMarked;
