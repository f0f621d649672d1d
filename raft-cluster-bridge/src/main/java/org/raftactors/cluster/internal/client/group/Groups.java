package org.raftactors.cluster.internal.client.group;

import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.pekko.actor.InvalidActorNameException;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.support.settings.ClientSettings;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.settings.PartitionSection;
import org.raftactors.internal.support.settings.SettingsReader;

/**
 * What the handles of each {@link RaftGroup} in an actor system share, so that it is made once.
 *
 * <p>A group has no call that ends it, so it is forgotten once its engine is garbage. Its clients
 * and their open requests hold the engine. Its streams and the behaviors of its replicas hold the
 * {@code RaftGroup}, and Pekko keeps an actor's first behavior until the actor has terminated.
 */
public final class Groups implements Extension {

  /** The shared parts of one group. The directory is kept up to date while the engine is held. */
  public record Shared(GroupDirectory directory, ClientEngine engine) {}

  private record Known(
      String name,
      GroupDirectory directory,
      WeakReference<ClientEngine> engine,
      ActorRef<?> follower) {}

  private static final Duration LOOK_EVERY = Duration.ofSeconds(5);

  private static final ExtensionId<Groups> ID =
      new ExtensionId<>() {
        @Override
        public Groups createExtension(ActorSystem<?> system) {
          return new Groups(system);
        }
      };

  private final ActorSystem<?> system;
  private final Map<String, Known> groups = new LinkedHashMap<>();
  private long followers;
  private boolean refusesUndelivered;

  private Groups(ActorSystem<?> system) {
    this.system = system;
    Runnable close = () -> engines().forEach(ClientEngine::close);
    system.classicSystem().registerOnTermination(close);
  }

  public static Groups get(ActorSystem<?> system) {
    return system.registerExtension(ID);
  }

  public synchronized Shared named(String name, int replicas) {
    Known known = groups.get(name);
    ClientEngine engine = known == null ? null : known.engine().get();
    Shared group =
        known == null || engine == null
            ? create(name, replicas)
            : new Shared(known.directory(), engine);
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
    String actor = "raft-group-" + name + "-" + ++followers;
    ActorRef<?> follower = system.systemActorOf(directory.follower(), actor, OwnActors.PROPS);
    Known known = new Known(name, directory, new WeakReference<>(engine), follower);
    groups.put(name, known);
    forgetWhenDropped(known);
    TestClock clock = TestClock.of(system);
    if (clock != null) {
      // Without a majority, only the clock can end a request.
      clock
          .work()
          .watch(
              () ->
                  !directory.majority().isEmpty()
                      && (GroupLeader.find(system, directory).isEmpty()
                          || engine.hasOpenRequests()));
    }
    return new Shared(directory, engine);
  }

  private synchronized void forgetWhenDropped(Known group) {
    if (group.engine().refersTo(null)) {
      groups.remove(group.name(), group);
      Adapter.toClassic(group.follower()).tell(PoisonPill.getInstance(), null);
    } else if (!system.whenTerminated().isCompleted()) {
      ProcessEnvironment.of(system).delayed(LOOK_EVERY).execute(() -> forgetWhenDropped(group));
    }
  }

  private synchronized List<ClientEngine> engines() {
    return groups.values().stream()
        .flatMap(each -> Stream.ofNullable(each.engine().get()))
        .toList();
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
