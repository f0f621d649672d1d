package org.raftactors.examples.kv;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigException;
import java.time.Duration;
import java.util.List;

/**
 * Limits of the service, from the configuration section {@code kv}.
 *
 * @param maxKeyBytes longest key, in bytes of UTF-8
 * @param maxValueBytes longest value, in bytes
 * @param maxStaleness greatest lag of a replica that serves a stale read, unless the read names one
 * @param bodyTimeout longest time for each MiB of a body to arrive
 * @param requestTimeout longest time for a whole request, retries included
 */
record KvLimits(
    int maxKeyBytes,
    int maxValueBytes,
    Duration maxStaleness,
    Duration bodyTimeout,
    Duration requestTimeout) {

  private static final String MAX_ENTRY = "raft-actors.partition.max-entry-bytes";

  private static final List<String> KEYS =
      List.of(
          "body-timeout",
          "https",
          "max-key-bytes",
          "max-staleness",
          "max-value-bytes",
          "request-timeout");

  /** Upper bound of the bytes in a command besides its key and its values. */
  private static final int COMMAND_ROOM = 64;

  /** Upper bound of the bytes that an idempotency key adds to an entry. */
  private static final int HEADER_ROOM = 128;

  static KvLimits from(Config config) {
    Config kv = config.getConfig("kv");
    for (String key : kv.root().keySet()) {
      if (!KEYS.contains(key)) {
        throw bad(kv, key, "is no setting; the settings are " + String.join(", ", KEYS));
      }
    }
    int maxKeyBytes = positive(kv, "max-key-bytes");
    return new KvLimits(
        maxKeyBytes,
        maxValueBytes(kv, maxKeyBytes, config.getBytes(MAX_ENTRY)),
        duration(kv, "max-staleness", Duration.ZERO),
        duration(kv, "body-timeout", Duration.ofMillis(1)),
        duration(kv, "request-timeout", Duration.ofMillis(1)));
  }

  private static int maxValueBytes(Config kv, int maxKeyBytes, long maxEntryBytes) {
    String key = "max-value-bytes";
    long room = maxEntryBytes - maxKeyBytes - COMMAND_ROOM;
    int value =
        kv.getString(key).equals("auto")
            ? (int) Math.max(1, Math.min(16 << 20, room - HEADER_ROOM))
            : positive(kv, key);
    if (value > room) {
      throw bad(
          kv,
          key,
          "a value of %d bytes, a key of %d and %d bytes are more than %s = %d"
              .formatted(value, maxKeyBytes, COMMAND_ROOM, MAX_ENTRY, maxEntryBytes));
    }
    return value;
  }

  private static Duration duration(Config kv, String key, Duration min) {
    Duration value = kv.getDuration(key);
    if (value.compareTo(min) < 0 || value.compareTo(Duration.ofDays(1)) > 0) {
      throw bad(kv, key, value.toMillis() + " ms is not between " + min.toMillis() + " ms and 1 d");
    }
    return value;
  }

  private static ConfigException bad(Config kv, String key, String problem) {
    return new ConfigException.BadValue(kv.getValue(key).origin(), "kv." + key, problem);
  }

  private static int positive(Config kv, String key) {
    long value = kv.getBytes(key);
    if (value < 1 || value > 16 << 20) {
      throw bad(kv, key, value + " is not between 1 B and 16 MiB");
    }
    return (int) value;
  }

  /** The longest JSON body of a compare-and-set: two values, each character escaped. */
  int maxCompareAndSetBytes() {
    return 1024 + 12 * maxValueBytes;
  }
}
