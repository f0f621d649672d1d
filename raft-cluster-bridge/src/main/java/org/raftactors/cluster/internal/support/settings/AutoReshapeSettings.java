package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of splits and merges by load and size; {@code raft-actors.reshaping.automatic} explains
 * each.
 *
 * @param split true if busy and large partitions are split
 * @param merge true if quiet and small neighbours are merged
 * @param splitRequests requests per second above which a partition is busy
 * @param splitBytes size of a snapshot above which its partition is large
 * @param mergeRequests requests per second below which a partition is quiet
 * @param mergeBytes size below which it is small
 * @param sustain time for which a partition must be busy
 * @param coolDown time between two changes of a range, and for which a partition must be quiet
 * @param minPartitions fewest ranges that merging leaves; empty for the initial number
 * @param maxPartitions most ranges that splitting makes
 */
public record AutoReshapeSettings(
    boolean split,
    boolean merge,
    int splitRequests,
    long splitBytes,
    int mergeRequests,
    long mergeBytes,
    Duration sustain,
    Duration coolDown,
    Optional<Integer> minPartitions,
    int maxPartitions) {

  private static final String PATH = "raft-actors.reshaping.automatic";

  /** Least ratio of the thresholds, so that a merge undoes no split, nor a split a merge. */
  private static final int GAP = 8;

  private static final int MOST_PARTITIONS = 100_000;

  /** Reads and checks the section. */
  public static AutoReshapeSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    Duration sustain = reader.duration("sustain", Duration.ofMillis(100), Duration.ofDays(1));
    AutoReshapeSettings settings =
        new AutoReshapeSettings(
            reader.flag("split"),
            reader.flag("merge"),
            reader.number("split-above-requests"),
            reader.size("split-above-bytes", 1_024),
            reader.number("merge-below-requests"),
            reader.size("merge-below-bytes", 1),
            sustain,
            reader.duration("cool-down", sustain, Duration.ofDays(30)),
            reader.is("min-partitions", "initial")
                ? Optional.empty()
                : Optional.of(reader.number("min-partitions", 1, MOST_PARTITIONS)),
            reader.number("max-partitions", 1, MOST_PARTITIONS));
    reader.refuseOtherKeys();
    if (settings.split && settings.merge) {
      checkGap(reader, "requests", settings.mergeRequests, settings.splitRequests);
      checkGap(reader, "bytes", settings.mergeBytes, settings.splitBytes);
    }
    return settings;
  }

  private static void checkGap(SettingsReader reader, String unit, long merge, long split) {
    reader.check(
        merge <= split / GAP,
        "merge-below-" + unit,
        "at most 1/%d of split-above-%s = %d, or splits and merges would undo each other"
            .formatted(GAP, unit, split));
  }
}
