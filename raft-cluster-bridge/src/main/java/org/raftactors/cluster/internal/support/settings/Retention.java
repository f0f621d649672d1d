package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Refuses times that would delete restore points or backups before anybody needs them, as when the
 * unit m is taken for months. Tests may still give short times in seconds.
 */
public final class Retention {

  private static final String MINUTES = ". The unit m means minutes, and d means days";

  private Retention() {}

  static void check(Config config) {
    SettingsReader archive = SettingsReader.of(config, ArchiveSettings.PATH);
    archive.check(
        time(archive, "keep").toDays() > 0 || archive.text("keep").matches("[0-9]+ ?s"),
        "keep",
        "at least 1d, because older restore points are deleted" + MINUTES);
    SettingsReader backups = SettingsReader.of(config, "raft-actors.periodic-backups");
    backups.check(
        !losesBackups(backups.number("keep"), time(backups, "every")),
        "every",
        "so long that the backups which keep counts cover at least an hour" + MINUTES);
  }

  /** Tells whether backups that are minutes apart would all be deleted within an hour. */
  public static boolean losesBackups(long keep, Duration every) {
    return every.toMinutes() > 0 && keep < 60 && every.multipliedBy(keep).toHours() < 1;
  }

  private static Duration time(SettingsReader section, String key) {
    return section.duration(key, any -> true, "of any length");
  }
}
