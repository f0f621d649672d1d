package org.raftactors.cluster.internal.support.settings;

import com.typesafe.config.Config;
import java.time.Duration;
import org.raftactors.internal.commands.post.IdLifetime;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * Settings of sessions, request ids, tickets and timers; {@code
 * raft-actors.node.client.exactly-once} explains each.
 *
 * @param deadline for a request whose caller gives none
 * @param sessionTimeToLive time without a request after which a session may expire
 * @param idTimeToLive time for which a request id, or the outcome of a ticket, is kept. A leader
 *     can prolong it for an id that becomes a row
 */
public record ExactlyOnceSettings(
    Duration deadline, Duration sessionTimeToLive, Duration idTimeToLive) {

  /** Reads and checks the section. */
  public static ExactlyOnceSettings read(Config config) {
    SettingsReader reader = SettingsReader.of(config, "raft-actors.node.client.exactly-once");
    var settings =
        new ExactlyOnceSettings(
            reader.duration("deadline", Duration.ofMillis(1), Duration.ofHours(1)),
            reader.duration("session-time-to-live", Duration.ofSeconds(1), Duration.ofDays(30)),
            reader.is("id-time-to-live", "auto")
                ? IdLifetime.ON_HEAP
                : reader.duration("id-time-to-live", Duration.ofMinutes(1), Duration.ofDays(30)));
    reader.refuseOtherKeys();
    return settings;
  }
}
