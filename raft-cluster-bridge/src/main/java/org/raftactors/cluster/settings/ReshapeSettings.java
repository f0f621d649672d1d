package org.raftactors.cluster.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.settings.SettingsReader;

/**
 * Settings of splits and merges; {@code raft-actors.reshaping} explains each.
 *
 * @param giveUpAfter time after which a plan that is undecided is given up
 * @param mergeMaxBytes size of the largest partition that is merged into another
 * @param automatic of those by load and size
 */
public record ReshapeSettings(
    Duration giveUpAfter, long mergeMaxBytes, AutoReshapeSettings automatic) {

  static ReshapeSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, "raft-actors.reshaping");
    AutoReshapeSettings automatic = AutoReshapeSettings.read(config);
    long mergeMaxBytes = reader.size("merge-max-bytes", 1);
    reader.check(
        !automatic.merge() || automatic.mergeBytes() <= mergeMaxBytes,
        "automatic.merge-below-bytes",
        "at most " + reader.path("merge-max-bytes") + " = " + mergeMaxBytes);
    var settings =
        new ReshapeSettings(
            reader.duration("give-up-after", Duration.ofMillis(100), Duration.ofDays(1)),
            mergeMaxBytes,
            automatic);
    reader.refuseOtherKeys("automatic");
    return settings;
  }
}
