package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Optional;
import java.util.function.Supplier;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * What a node does to its actor system and its process when it is refused.
 *
 * @param terminates true if the node shuts the actor system down
 * @param exitGrace the longest wait for the application's threads; empty if there is no limit
 */
public record RefusalSettings(boolean terminates, Optional<Duration> exitGrace) {

  /**
   * Reads and checks the settings.
   *
   * @throws IllegalArgumentException naming the key, the value and the rule
   */
  public static RefusalSettings read(Config config) {
    return new RefusalSettings(terminates(config), exitGrace(config));
  }

  /** Reads the settings of a node that may have been refused because one of them is wrong. */
  public static RefusalSettings readOrDefaults(Config config) {
    return new RefusalSettings(
        orElse(() -> terminates(config), true), orElse(() -> exitGrace(config), Optional.empty()));
  }

  private static boolean terminates(Config config) {
    return SettingsReader.of(config, NodeSettings.PATH).flag("terminate-when-refused");
  }

  private static Optional<Duration> exitGrace(Config config) {
    SettingsReader reader = SettingsReader.of(config, NodeSettings.PATH);
    return reader.is("exit-grace", "off")
        ? Optional.empty()
        : Optional.of(reader.duration("exit-grace", Duration.ZERO, Duration.ofHours(1)));
  }

  private static <T> T orElse(Supplier<T> setting, T fallback) {
    try {
      return setting.get();
    } catch (IllegalArgumentException wrong) {
      return fallback;
    }
  }
}
