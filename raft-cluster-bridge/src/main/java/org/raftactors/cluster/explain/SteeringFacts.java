package org.raftactors.cluster.explain;

import java.util.Optional;

/**
 * The part of one node in steering leaders.
 *
 * @param preferredZone the zone that the node's settings name, which may be empty
 * @param slowDisk present while the node counts as slow
 */
public record SteeringFacts(String preferredZone, Optional<SlowDisk> slowDisk) {

  /**
   * The measurement because of which a node gives its leaderships away.
   *
   * @param syncMicros the mean duration of the node's syncs when they were last too slow
   * @param peerSyncMicros the typical duration on the other nodes at that time
   * @param recovering true if the latest syncs were fast enough again
   * @param recoveryMillis the time for which the syncs must stay fast enough
   */
  public record SlowDisk(
      long syncMicros, long peerSyncMicros, boolean recovering, long recoveryMillis) {}
}
