package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.raftactors.PartitionId;
import org.raftactors.ReadLevel;
import org.raftactors.cluster.nodesim.machine.NodeProcess;

/** The excursions that check the limits and times of automatic splits and merges. */
record ReshapeTrips(Trip trip) {

  private void automatic(Map<String, Object> values) {
    values.forEach((name, value) -> trip.set("reshaping.automatic." + name, value));
    trip.set("placement.report-interval", "500ms");
  }

  private void keepRanges(int count, double seconds) {
    trip.keep("there are " + count + " ranges", seconds, () -> trip.partitions().size() == count);
  }

  private void awaitRanges(int count) {
    trip.await("there are " + count + " ranges", 30, () -> trip.partitions().size() == count);
  }

  /** The number of ranges follows the load, at the pace and within the bounds of the settings. */
  void byLoad() {
    automatic(
        Map.of("split", true, "split-above-requests", 16, "max-partitions", 3, "sustain", "2s"));
    automatic(
        Map.of("merge", true, "merge-below-requests", 2, "min-partitions", 2, "cool-down", "5s"));
    trip.prepare(1, 0, 1).start();
    NodeProcess at = trip.first();
    int[] readsAtOnce = {2};
    trip.world.every(
        Duration.ofMillis(250),
        () -> {
          for (int i = 0; i < readsAtOnce[0]; i++) {
            String key = "k" + trip.visit().newNumber();
            var unused =
                trip.visit().send(at, () -> at.client().read(key, key, ReadLevel.LINEARIZABLE));
          }
        });
    keepRanges(1, 5);
    readsAtOnce[0] = 24;
    keepRanges(1, 2);
    awaitRanges(2);
    keepRanges(2, 4.5);
    awaitRanges(3);
    keepRanges(3, 8);
    readsAtOnce[0] = 0;
    keepRanges(3, 4.5);
    awaitRanges(2);
    keepRanges(2, 8);
  }

  /** A large partition is split if splits are on, and is too large for a merge in any case. */
  void bySize() {
    boolean splits = trip.variant % 3 != 2;
    automatic(
        Map.of(
            "split", splits, "split-above-bytes", "28 KiB", "max-partitions", 3, "sustain", "1s"));
    automatic(
        Map.of(
            "merge", true, "merge-below-bytes", "2 KiB", "min-partitions", 1, "cool-down", "2s"));
    trip.set("partition.snapshot-after-bytes", "1 KiB").set("partition.snapshot-growth", 0);
    trip.prepare(1, 0, 2).start();
    List<PartitionId> ids = trip.partitions();
    grow(ids, 8);
    keepRanges(2, 5);
    grow(ids.subList(0, 1), 12);
    if (splits) {
      awaitRanges(3);
    }
    keepRanges(splits ? 3 : 2, 5);
  }

  private void grow(List<PartitionId> ids, int kibibytes) {
    for (int i = 0; i < kibibytes; i++) {
      ids.forEach(id -> trip.write(trip.keyOf(id), 1 << 10));
    }
  }
}
