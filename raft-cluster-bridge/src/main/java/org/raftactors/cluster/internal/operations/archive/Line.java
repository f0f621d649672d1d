package org.raftactors.cluster.internal.operations.archive;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.internal.commands.archive.PointDigest;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;

/**
 * What the archive has of one partition.
 *
 * @param end the last archived entry, with the voters and the fence there
 * @param previous the start before the present one, if the log leads from there to the present base
 * @param writes the replicas' digest at the end; null if none has given it, as in release 0.4.0
 */
record Line(
    Layout.Place place,
    SnapshotBase end,
    Start start,
    Start previous,
    @Nullable PointDigest writes) {

  /** Makes the line of a partition of which nothing is archived. */
  static Line first(Layout.Place place) {
    SnapshotBase nothing = new SnapshotBase(LogPosition.ZERO, Configuration.ofVoters(List.of()));
    return new Line(place, nothing, Start.EMPTY, Start.MISSING, null);
  }

  Line with(Start newStart, Start newPrevious) {
    return new Line(place, end, newStart, newPrevious, writes);
  }

  Line with(PointDigest digest) {
    return new Line(place, end, start, previous, digest);
  }

  PartitionId id() {
    return place.id();
  }

  long lastIndex() {
    return end.position().index();
  }
}
