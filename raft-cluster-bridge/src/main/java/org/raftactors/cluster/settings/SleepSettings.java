package org.raftactors.cluster.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.Set;

/**
 * The section {@code raft-actors.sleep}.
 *
 * @param after idle time before a partition sleeps; empty if none does
 * @param wakesPerSecond replicas that a node wakes without a request
 */
public record SleepSettings(Optional<Duration> after, int wakesPerSecond) {

  static SleepSettings read(Config config) {
    ConfigReader reader = new ConfigReader(config, "raft-actors.sleep");
    reader.allowOnly(Set.of("after", "wakes-per-second"));
    return new SleepSettings(
        Set.of("off", "false").contains(reader.text("after"))
            ? Optional.empty()
            : Optional.of(reader.duration("after", Duration.ofMillis(10), Duration.ofDays(1))),
        reader.number("wakes-per-second", 1, Integer.MAX_VALUE));
  }
}
