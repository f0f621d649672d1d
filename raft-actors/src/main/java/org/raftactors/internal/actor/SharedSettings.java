package org.raftactors.internal.actor;

import com.typesafe.config.ConfigException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.internal.actor.machine.ResultBudget;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.shared.TailBudget;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.network.link.LinksOfSystem;
import org.raftactors.internal.support.memory.TableBudget;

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
    try {
      TableBudget.get(system);
      ResultBudget.get(system);
      TailBudget.get(system);
      StartLimiter.get(system);
      CommandWatch.timeoutOf(system);
      SnapshotLimits.get(system);
      LinksOfSystem.checkSettings(system.settings().config());
    } catch (ConfigException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
