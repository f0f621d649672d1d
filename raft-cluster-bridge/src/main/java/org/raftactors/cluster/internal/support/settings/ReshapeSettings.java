package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of splits and merges; {@code raft-actors.reshaping} explains each.
 *
 * @param giveUpAfter time after which a plan that is undecided is given up
 * @param waitForReaders time for which a merge or removal keeps a log for lagging readers; at least
 *     {@code giveUpAfter}
 * @param mergeMaxBytes size of the largest partition that is merged into another
 * @param automatic of those by load and size
 */
public record ReshapeSettings(
    Duration giveUpAfter,
    Duration waitForReaders,
    long mergeMaxBytes,
    AutoReshapeSettings automatic) {

  static ReshapeSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, "raft-actors.reshaping");
    AutoReshapeSettings automatic = AutoReshapeSettings.read(config);
    long mergeMaxBytes = reader.size("merge-max-bytes", 1);
    reader.check(
        !automatic.merge() || automatic.mergeBytes() <= mergeMaxBytes,
        "automatic.merge-below-bytes",
        "at most " + reader.path("merge-max-bytes") + " = " + mergeMaxBytes);
    Duration giveUpAfter =
        reader.duration("give-up-after", Duration.ofMillis(100), Duration.ofDays(1));
    Duration forReaders = reader.duration("wait-for-readers", Duration.ZERO, Duration.ofDays(7));
    var settings =
        new ReshapeSettings(
            giveUpAfter,
            forReaders.compareTo(giveUpAfter) > 0 ? forReaders : giveUpAfter,
            mergeMaxBytes,
            automatic);
    reader.refuseOtherKeys("automatic");
    return settings;
  }
}
