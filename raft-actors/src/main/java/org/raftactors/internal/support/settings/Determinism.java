package org.raftactors.internal.support.settings;

import java.util.List;
import java.util.Locale;
import org.apache.pekko.actor.typed.ActorSystem;

/** The values of {@code raft-actors.determinism.mode}, which {@code reference.conf} describes. */
public enum Determinism {
  STRICT,
  STANDARD;

  /** Reads the setting, or throws an exception that names it. */
  public static Determinism of(ActorSystem<?> system) {
    String mode =
        SettingsReader.ofExtension(system.settings().config(), "raft-actors.determinism")
            .text("mode", List.of("strict", "standard")::contains, "strict or standard");
    return valueOf(mode.toUpperCase(Locale.ROOT));
  }
}
