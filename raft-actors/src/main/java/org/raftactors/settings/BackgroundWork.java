package org.raftactors.settings;

import com.typesafe.config.Config;

/** Reads {@code raft-actors.background-work}, which {@code reference.conf} describes. */
public final class BackgroundWork {
  public static final String PATH = "raft-actors.background-work";

  private BackgroundWork() {}

  /** Tells whether the library must change neither the state nor other systems by itself. */
  public static boolean isOff(Config config) {
    return !SettingsReader.of(config, PATH).flag("enabled");
  }
}
