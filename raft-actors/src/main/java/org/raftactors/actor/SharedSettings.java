package org.raftactors.actor;

import com.typesafe.config.ConfigException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.link.LinksOfSystem;
import org.raftactors.monitoring.TableBudget;
import org.raftactors.snapshot.SnapshotLimits;

/**
 * Checks the settings that all replicas of an actor system share. They are otherwise read by the
 * first replica, so a node with a wrong value would start and then lose every replica.
 */
public final class SharedSettings {

  private SharedSettings() {}

  /**
   * Reads the settings.
   *
   * @param system an actor system with remoting
   * @throws IllegalArgumentException naming the setting that is wrong
   */
  public static void check(ActorSystem<?> system) {
    read("tables", () -> TableBudget.get(system));
    read("kept-results", () -> ResultBudget.get(system));
    read("tails", () -> TailBudget.get(system));
    read("starts", () -> StartLimiter.get(system));
    read("snapshots", () -> SnapshotLimits.get(system));
    read("replication-link", () -> LinksOfSystem.checkSettings(system.settings().config()));
  }

  /** Adds the section to the message, since a value that cannot be parsed names only its key. */
  private static void read(String section, Runnable reading) {
    try {
      reading.run();
    } catch (ConfigException e) {
      throw new IllegalArgumentException(
          "a setting of raft-actors." + section + " is wrong: " + e.getMessage(), e);
    }
  }
}
