package org.raftactors.cluster.archive;

import java.util.List;
import org.raftactors.PartitionId;
import org.raftactors.core.log.LogPosition;
import org.raftactors.core.log.SnapshotBase;
import org.raftactors.core.membership.Configuration;

/**
 * What the archive has of one partition.
 *
 * @param end the last archived entry, with the voters and the fence there
 * @param previous the start before the present one, if the log leads from there to the present base
 */
record Line(Layout.Place place, SnapshotBase end, Start start, Start previous) {

  /** Makes the line of a partition of which nothing is archived. */
  static Line first(Layout.Place place) {
    SnapshotBase nothing = new SnapshotBase(LogPosition.ZERO, Configuration.ofVoters(List.of()));
    return new Line(place, nothing, Start.EMPTY, Start.MISSING);
  }

  PartitionId id() {
    return place.id();
  }

  long lastIndex() {
    return end.position().index();
  }
}
