package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Finds the settings of Pekko Persistence whose usual values do harm with this journal. */
final class HarmfulSettings {

  private static final String JOURNAL = JournalSettings.PATH + ".journal.";
  private static final int MANY = 1_000_000;
  private static final String COUNTS_THE_WAIT =
      "It also counts the time in which a recovery waits for its turn, so a start of many entities"
          + " may fail again and again. Set it to 1h or more, and limit calls with "
          + JournalSettings.PATH
          + ".deadline";

  private final Config config;
  private final List<String> warnings = new ArrayList<>();

  private HarmfulSettings(Config config) {
    this.config = config;
  }

  /** Gives a warning for each harmful value. */
  static List<String> of(Config config) {
    HarmfulSettings found = new HarmfulSettings(config);
    found.warnIf(
        config.getInt(RecoveryPermits.LIMIT) >= MANY,
        RecoveryPermits.LIMIT,
        "The replayed events of a large start can fill the heap. Remove the setting");
    for (String timeout :
        List.of(
            JOURNAL + "recovery-event-timeout", JournalSettings.PATH + ".state.recovery-timeout")) {
      found.warnIf(found.isShort(timeout), timeout, COUNTS_THE_WAIT);
    }
    found.checkBreaker(JOURNAL + "circuit-breaker.");
    found.checkBreaker(JournalSettings.PATH + ".snapshot.circuit-breaker.");
    found.warnIf(
        config.getBoolean(JOURNAL + "write-response-global-order"),
        JOURNAL + "write-response-global-order",
        "One partition in an election holds up the answers of all partitions. Set it to off");
    TestPlugins.advice(config).ifPresent(found.warnings::add);
    found.warnings.addAll(Leftovers.in(config));
    return found.warnings;
  }

  static boolean isReplicated(Config config, String setting) {
    return isOwn(config, config.getString(setting));
  }

  // The plugin's section may be a copy under another id.
  static boolean isOwn(Config config, String id) {
    return !id.isEmpty()
        && config.hasPath(id + ".class")
        && config.getString(id + ".class").startsWith("org.raftactors.journal.");
  }

  private void checkBreaker(String breaker) {
    warnIf(
        config.getInt(breaker + "max-failures") < MANY,
        breaker + "max-failures",
        "Failures of one partition, or of stale writers, close the plugin to all entities. Set it"
            + " to 2147483647");
    String timeout = breaker + "call-timeout";
    warnIf(!config.getDuration(timeout).isZero() && isShort(timeout), timeout, COUNTS_THE_WAIT);
  }

  private boolean isShort(String path) {
    return config.getDuration(path).compareTo(Duration.ofHours(1)) < 0;
  }

  private void warnIf(boolean isHarmful, String path, String harm) {
    if (isHarmful) {
      Object value = config.getValue(path).unwrapped();
      warnings.add(
          "%s = %s does harm with the replicated journal. %s.".formatted(path, value, harm));
    }
  }
}
