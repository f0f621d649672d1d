package org.raftactors.cluster.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Set;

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
    ConfigReader reader = new ConfigReader(config, "raft-actors.reshaping");
    reader.allowOnly(Set.of("give-up-after", "merge-max-bytes", "automatic"));
    AutoReshapeSettings automatic = AutoReshapeSettings.read(config);
    long mergeMaxBytes = reader.size("merge-max-bytes", 1);
    if (automatic.merge() && automatic.mergeBytes() > mergeMaxBytes) {
      throw new IllegalArgumentException(
          "%s = %d must be at most %s = %d"
              .formatted(
                  reader.key("automatic.merge-below-bytes"),
                  automatic.mergeBytes(),
                  reader.key("merge-max-bytes"),
                  mergeMaxBytes));
    }
    return new ReshapeSettings(
        reader.duration("give-up-after", Duration.ofMillis(100), Duration.ofDays(1)),
        mergeMaxBytes,
        automatic);
  }
}
