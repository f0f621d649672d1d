package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of the spreading of leaders; {@code raft-actors.leader-balancing} explains each.
 *
 * @param enabled false if this node neither plans, gives nor takes
 * @param stability time for which nodes and a first leader must be unchanged; also between rounds
 * @param coolDown time for which a partition keeps a leader that has followed another
 * @param transfersPerRound most transfers of one round
 * @param preferredZone the zone in which leaders should be, or empty
 * @param slowDiskRatio how many times longer than elsewhere the syncs of a slow disk take; 0 if no
 *     disk counts as slow
 * @param slowDiskSyncTime the mean duration of syncs below which no disk counts as slow
 */
public record BalanceSettings(
    boolean enabled,
    Duration stability,
    Duration coolDown,
    int transfersPerRound,
    String preferredZone,
    int slowDiskRatio,
    Duration slowDiskSyncTime) {

  /** Reads and checks the section. */
  public static BalanceSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, "raft-actors.leader-balancing");
    Duration stability = reader.duration("stability", Duration.ofMillis(100), Duration.ofHours(1));
    var settings =
        new BalanceSettings(
            reader.flag("enabled"),
            stability,
            reader.duration("cool-down", stability, Duration.ofDays(1)),
            reader.number("transfers-per-round", 2, 256),
            reader
                .text("preferred-zone", NodeSettings::isLabel, "one line of at most 255 characters")
                .strip(),
            reader.is("slow-disk-ratio", "off") ? 0 : reader.number("slow-disk-ratio", 3, 1_000),
            reader.duration("slow-disk-sync-time", Duration.ofMillis(1), Duration.ofSeconds(10)));
    reader.refuseOtherKeys();
    return settings;
  }
}
