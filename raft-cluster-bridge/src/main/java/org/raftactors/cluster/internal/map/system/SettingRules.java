package org.raftactors.cluster.internal.map.system;

import org.raftactors.cluster.internal.map.system.SystemAnswer.Reason;

/** Decides on settings of the cluster, and on what the application keeps beside them. */
final class SettingRules {

  /** Number of voters that a partition has unless it says otherwise. */
  static final String REPLICATION_FACTOR = "replication-factor";

  /** Stops moves for balance while it is set, to its only value {@code off}. */
  static final String BALANCE = "balance";

  /** Partitions that balancing leaves where they are. The planner writes and reads the value. */
  static final String HELD = "held-partitions";

  /** The id of the cluster whose calls an operator has resumed. {@link #put} refuses this key. */
  static final String CALLS_RESUMED = "calls-resumed-in";

  /** Beginning of all keys of the application, whose values are any text. */
  static final String APPLICATION = "app.";

  /** Most settings at a time. */
  static final int MOST_SETTINGS = 1_000;

  static final int LONGEST_KEY = 255;
  static final int LONGEST_VALUE = 4_096;
  static final int HIGHEST_FACTOR = 1_000;

  private SettingRules() {}

  static Decision put(ClusterMap map, String key, String value) {
    if (value.equals(map.settings().getOrDefault(key, ""))) {
      return Decision.done(map, 0);
    }
    String broken = broken(key, value);
    if (!broken.isEmpty()) {
      return Decision.refused(map, Reason.INVALID, broken);
    } else if ((key.equals(BALANCE) || key.equals(HELD)) && map.level() < OldLevels.RESHAPING) {
      return PlanRules.levelTooLow(map); // older releases refuse the key, and all must decide alike
    } else if (map.settings().size() >= MOST_SETTINGS && !map.settings().containsKey(key)) {
      return Decision.refused(
          map, Reason.TOO_MANY, "there are " + MOST_SETTINGS + " settings: remove one first");
    }
    return Decision.done(map.withSetting(key, value), 0);
  }

  static Decision resumeCalls(ClusterMap map, String cluster) {
    if (map.level() < OldLevels.RESUMED_CALLS) {
      return Decision.refused(
          map,
          Reason.LEVEL_TOO_LOW,
          "calls need format level %1$s, and the cluster is at level %2$s. Run raise-level %1$s first, which cannot be undone"
              .formatted(OldLevels.RESUMED_CALLS, map.level()));
    }
    return Decision.done(map.withSetting(CALLS_RESUMED, cluster), 0);
  }

  private static String broken(String key, String value) {
    if (key.equals(REPLICATION_FACTOR)) {
      return isFactor(value)
          ? ""
          : "%s = '%s': must be a whole number from 1 to %s".formatted(key, value, HIGHEST_FACTOR);
    } else if (key.equals(BALANCE)) {
      return value.isEmpty() || value.equals("off")
          ? ""
          : "%s = '%s': must be off, or be removed".formatted(key, shortened(value));
    } else if (!key.startsWith(APPLICATION) && !key.equals(HELD)) {
      return "there is no setting '%s': there are %s, %s, and keys of the application, which begin with %s"
          .formatted(shortened(key), REPLICATION_FACTOR, BALANCE, APPLICATION);
    } else if (key.length() > LONGEST_KEY) {
      return "key '%s' has %s characters: no more than %s are allowed"
          .formatted(shortened(key), key.length(), LONGEST_KEY);
    }
    return value.length() <= LONGEST_VALUE
        ? ""
        : "the value of '%s' has %s characters: no more than %s are allowed"
            .formatted(key, value.length(), LONGEST_VALUE);
  }

  private static boolean isFactor(String value) {
    return value.matches("[1-9][0-9]{0,3}") && Integer.parseInt(value) <= HIGHEST_FACTOR;
  }

  /** The beginning of a text that may be too long for a message. */
  static String shortened(String text) {
    return shortened(text, 64);
  }

  static String shortened(String text, int most) {
    if (text.length() <= most) {
      return text;
    }
    // Half a surrogate pair cannot be sent.
    int end = Character.isHighSurrogate(text.charAt(most - 1)) ? most - 1 : most;
    return text.substring(0, end) + "...";
  }
}
