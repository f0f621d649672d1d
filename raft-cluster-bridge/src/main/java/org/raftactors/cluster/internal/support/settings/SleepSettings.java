package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * The section {@code raft-actors.sleep}.
 *
 * @param after idle time before a partition sleeps; empty if none does
 * @param wakesPerSecond replicas that a node wakes without a request
 */
public record SleepSettings(Optional<Duration> after, int wakesPerSecond) {

  static SleepSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, "raft-actors.sleep");
    var settings =
        new SleepSettings(
            Set.of("off", "false").contains(reader.text("after"))
                ? Optional.empty()
                : Optional.of(reader.duration("after", Duration.ofMillis(10), Duration.ofDays(1))),
            reader.number("wakes-per-second"));
    reader.refuseOtherKeys();
    return settings;
  }
}
