package org.raftactors.cluster.internal.client.group;

import java.util.HashMap;
import java.util.Map;
import org.apache.pekko.actor.InvalidActorNameException;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.settings.PartitionSection;
import org.raftactors.internal.support.settings.SettingsReader;

/** What the handles of each {@link RaftGroup} in an actor system share, so that it is made once. */
public final class Groups implements Extension {

  /** The shared parts of one group. */
  public record Shared(GroupDirectory directory, ClientEngine engine) {}

  private static final ExtensionId<Groups> ID =
      new ExtensionId<>() {
        @Override
        public Groups createExtension(ActorSystem<?> system) {
          return new Groups(system);
        }
      };

  private final ActorSystem<?> system;
  private final Map<String, Shared> groups = new HashMap<>();
  private boolean refusesUndelivered;

  private Groups(ActorSystem<?> system) {
    this.system = system;
  }

  public static Groups get(ActorSystem<?> system) {
    return system.registerExtension(ID);
  }

  public synchronized Shared named(String name, int replicas) {
    Shared group = groups.computeIfAbsent(name, any -> create(name, replicas));
    int before = group.directory().voters().size();
    if (before != replicas) {
      throw new IllegalArgumentException(
          "replicas = %d: group '%s' has %d replicas in this actor system, and the number is fixed"
              .formatted(replicas, name, before));
    }
    return group;
  }

  private Shared create(String name, int replicas) {
    ClientSettings client = ClientSettings.read(system.settings().config());
    GroupDirectory directory =
        new GroupDirectory(name, replicas, client.deadline(), ConnectionWatch.get(system));
    int maxEntryBytes =
        SettingsReader.of(system.settings().config(), PartitionSection.PATH)
            .size("max-entry-bytes", 1, Integer.MAX_VALUE);
    ClientEngine engine = new ClientEngine(system, client, directory, maxEntryBytes);
    system.systemActorOf(directory.follower(), "raft-group-" + name, OwnActors.PROPS);
    system.classicSystem().registerOnTermination((Runnable) engine::close);
    return new Shared(directory, engine);
  }

  /** Has requests to stopped replicas rejected at once. */
  public synchronized void refuseUndelivered(PartitionSettings settings) {
    if (!refusesUndelivered) {
      refusesUndelivered = true;
      try {
        RaftPartition.refuseUndelivered(system, settings);
      } catch (InvalidActorNameException e) {
        // The application has called it already, for replicas that it creates itself.
      }
    }
  }
}
