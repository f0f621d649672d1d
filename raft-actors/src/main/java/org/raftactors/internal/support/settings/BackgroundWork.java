package org.raftactors.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;

/** Reads {@code raft-actors.background-work}, which {@code reference.conf} describes. */
public final class BackgroundWork {
  public static final String PATH = "raft-actors.background-work";

  private BackgroundWork() {}

  /** Tells whether the handlers of calls must not run. */
  public static boolean forbidsCalls(Config config) {
    return !SettingsReader.of(config, PATH).flag("calls");
  }

  /** Returns the quiet time before each step of forgetting a pair, or nothing if pairs are kept. */
  public static Optional<Duration> forgetPairsAfter(Config config) {
    SettingsReader reader = SettingsReader.of(config, PATH);
    String key = "forget-pairs-after";
    return reader.is(key, "off")
        ? Optional.empty()
        : Optional.of(reader.duration(key, Duration.ofMillis(100), Duration.ofDays(365)));
  }
}
