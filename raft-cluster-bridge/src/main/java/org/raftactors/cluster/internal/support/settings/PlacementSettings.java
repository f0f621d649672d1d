package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of the placement of replicas; {@code raft-actors.placement} explains each.
 *
 * @param limits of moves for balance
 * @param manualMoveHold time for which balancing leaves a partition alone after an operator's move
 * @param reportInterval time over which load is measured, and between two reports
 */
public record PlacementSettings(
    MoveLimits limits, Duration manualMoveHold, Duration reportInterval) {

  static PlacementSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, "raft-actors.placement");
    var settings =
        new PlacementSettings(
            new MoveLimits(
                reader.number("max-moves", 1, 64),
                reader.number("max-moves-into-node", 1, 64),
                reader.number("max-moves-out-of-node", 1, 64)),
            reader.duration("manual-move-hold", Duration.ZERO, Duration.ofDays(365)),
            reader.duration("report-interval", Duration.ofMillis(100), Duration.ofMinutes(10)));
    reader.refuseOtherKeys();
    return settings;
  }
}
