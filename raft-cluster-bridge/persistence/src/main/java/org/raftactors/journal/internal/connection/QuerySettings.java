package org.raftactors.journal.internal.connection;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * The settings that all queries of a process share.
 *
 * @param pollInterval the time between two rounds of the poll
 * @param idlePollInterval that time after a long time without writes
 * @param bufferBytes the size of all changes that have been read and not emitted
 * @param skipsDeleted false if a query fails at deleted events that it has not read
 */
public record QuerySettings(
    Duration pollInterval, Duration idlePollInterval, long bufferBytes, boolean skipsDeleted) {

  private static final String PATH = JournalSettings.PATH + ".query.";

  /** Reads the settings, and throws a {@code ConfigException} for a wrong value. */
  public static QuerySettings read(Config config) {
    Duration poll = config.getDuration(PATH + "poll-interval");
    JournalSettings.require(
        isWithin(poll, Duration.ofMillis(5)), config, "query.poll-interval", "from 5ms to 1m");
    Duration idle = config.getDuration(PATH + "idle-poll-interval");
    JournalSettings.require(
        isWithin(idle, poll), config, "query.idle-poll-interval", "from poll-interval to 1m");
    long bytes = config.getBytes(PATH + "buffer-size");
    JournalSettings.require(bytes >= 1 << 20, config, "query.buffer-size", "at least 1 MiB");
    return new QuerySettings(poll, idle, bytes, config.getBoolean(PATH + "skip-deleted-events"));
  }

  private static boolean isWithin(Duration value, Duration least) {
    return value.compareTo(least) >= 0 && value.compareTo(Duration.ofMinutes(1)) <= 0;
  }
}
