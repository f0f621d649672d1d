package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.raftactors.backup.BackupStore;
import org.raftactors.internal.commands.archive.WriteGate;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of the log archive; {@code raft-actors.log-archive} explains each.
 *
 * @param directory a directory or the URL of a bucket, or empty
 * @param store the name of a class, or empty
 */
public record ArchiveSettings(
    String directory,
    String store,
    Duration every,
    Duration keep,
    Duration baseEvery,
    Duration maxPause,
    Duration maxPauseWhenSlow,
    Duration foundingCheck) {

  /** The section of the settings. */
  public static final String PATH = "raft-actors.log-archive";

  /** Reads and checks the section. */
  public static ArchiveSettings read(Config config) {
    SettingsReader in = SettingsReader.of(config, PATH);
    Duration every = in.duration("every", Duration.ofSeconds(1), Duration.ofSeconds(30));
    String directory = place(in);
    String store = in.text("store").strip();
    var settings =
        new ArchiveSettings(
            directory,
            store,
            every,
            in.duration("keep", every.multipliedBy(10), Duration.ofDays(400)),
            in.duration("base-every", every, Duration.ofDays(30)),
            in.duration("max-pause", Duration.ofMillis(10), WriteGate.LONGEST_PAUSE),
            in.duration("max-pause-when-slow", Duration.ofMillis(10), WriteGate.LONGEST_PAUSE),
            in.duration("founding-check", Duration.ZERO, Duration.ofMinutes(10)));
    in.check(
        settings.directory.isEmpty() || settings.store.isEmpty(),
        "store",
        "empty if directory is set");
    in.refuseOtherKeys("blocking-dispatcher");
    return settings;
  }

  /** Reads the directory of an archive or of backups, which is empty for the word {@code none}. */
  public static String place(SettingsReader in) {
    return in.is("directory", "none") ? "" : in.text("directory").strip();
  }

  public boolean isOn() {
    return !directory.isEmpty() || !store.isEmpty();
  }

  /** Returns the limit of a pause, which depends on whether the nodes have lately been slow. */
  public Duration pauseLimit(boolean areNodesSlow) {
    return areNodesSlow ? Collections.max(List.of(maxPause, maxPauseWhenSlow)) : maxPause;
  }

  /** Returns the time between two full segments, and between two prunings. */
  public Duration upkeepEvery() {
    return Collections.min(List.of(Duration.ofHours(1), keep.dividedBy(4)));
  }

  /**
   * Makes a store by the name of its class.
   *
   * @throws IllegalArgumentException if the class is no store with a constructor without parameters
   */
  public static BackupStore storeOfClass(String name, ClassLoader loader) {
    try {
      return loader.loadClass(name).asSubclass(BackupStore.class).getConstructor().newInstance();
    } catch (ReflectiveOperationException | ClassCastException | LinkageError e) {
      throw new IllegalArgumentException(
          "'%s' must be a public class that implements BackupStore, with a public constructor without parameters that does not throw (%s)"
              .formatted(name, e.getCause() == null ? e : e.getCause()),
          e);
    }
  }
}
