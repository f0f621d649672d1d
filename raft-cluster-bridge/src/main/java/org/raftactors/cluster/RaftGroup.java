package org.raftactors.cluster;

import java.time.Duration;
import java.util.regex.Pattern;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.raftactors.LogStore;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.RaftStreams;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.client.group.GroupDirectory;
import org.raftactors.cluster.internal.client.group.GroupSize;
import org.raftactors.cluster.internal.client.group.Groups;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.pekko.Versions;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.security.NodeSecurity;

/**
 * One partition whose replicas the application spawns as ordinary actors, without a {@link
 * RaftNode}. The replicas find each other through Pekko's receptionist, so they can run in one
 * actor system, or on several members of a Pekko cluster.
 *
 * <pre>{@code
 * var group = RaftGroup.of(system, "counters", 3, application);
 * context.spawn(group.replica(1), "counters"); // and the replicas 2 and 3, here or elsewhere
 * group.ref().tell(RaftRequest.write("visits", replyTo));
 * }</pre>
 *
 * <p>The members of a group are fixed, and its one partition owns every key, so requests need no
 * key. A replica that starts with an empty directory asks the others before it votes. So a first
 * start needs all replicas, unless they share the RocksDB plugin of an actor system without
 * remoting. A replica that has lost its directory rejoins by itself once a majority runs with its
 * logs. Only a node notices an older copy of a directory, which can lose acknowledged writes.
 *
 * <p>A replica that is stopped and spawned again continues from its log. If a number runs in two
 * actor systems, the group logs an error, but cannot tell which replica to stop. A file beside the
 * snapshots records the number of replicas. Actor systems that name different numbers form separate
 * groups with separate data, and log an error when they see each other. A replica is unreachable
 * for the others once Pekko has removed its member from the cluster, for example after a split
 * brain resolver has downed the member.
 *
 * <p>Commands and results travel in the form that the codecs give them, so they need no Pekko
 * serializers. The settings under {@code raft-actors.partition} and {@code raft-actors.node.client}
 * apply. A group cannot share an actor system with a node; run a named application on that node
 * instead.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 */
public final class RaftGroup<C, Q, R> {

  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,63}");
  private static final String NODE_ID = "raft-actors.node.node-id";

  /** Shorter than the default deadline, so that a warning precedes the first rejected request. */
  private static final Duration TIME_TO_MEET = Duration.ofSeconds(3);

  private final ActorSystem<?> system;
  private final String name;
  private final RaftApplication<C, Q, R> application;
  private final GroupDirectory directory;
  private final RaftClient<C, Q, R> client;

  private RaftGroup(
      ActorSystem<?> system,
      String name,
      RaftApplication<C, Q, R> application,
      Groups.Shared shared) {
    this.system = system;
    this.name = name;
    this.application = application;
    this.directory = shared.directory();
    this.client = new RaftClient<>(directory, shared.engine(), application);
  }

  /**
   * Returns a group, without starting a replica. An actor system that only sends requests needs a
   * directory only for its {@code StateStore}. Calls with the same name share their connection to
   * the group.
   *
   * @param system an actor system that runs no {@link RaftNode}
   * @param name names the group and its data: 1 to 64 letters, digits, dots, dashes and
   *     underscores, beginning with a letter or digit
   * @param replicas from 1 to 9; the same in every actor system, and at every start
   * @param application state machine and codecs
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the group
   * @throws IllegalArgumentException if an argument or a setting is wrong
   */
  public static <C, Q, R> RaftGroup<C, Q, R> of(
      ActorSystem<?> system, String name, int replicas, RaftApplication<C, Q, R> application) {
    Versions.require(system);
    if (!NAME.matcher(name).matches()) {
      throw new IllegalArgumentException(
          "name = \"%s\": must be 1 to 64 letters, digits, dots, dashes and underscores, and begin with a letter or digit"
              .formatted(name));
    } else if (replicas < 1 || replicas > GroupDirectory.MOST_REPLICAS) {
      throw new IllegalArgumentException(
          "replicas = " + replicas + ": must be from 1 to " + GroupDirectory.MOST_REPLICAS);
    }
    String node = system.settings().config().getString(NODE_ID);
    if (!node.isBlank()) {
      throw new IllegalArgumentException(
          "%s = %s: a group cannot share an actor system with a node. Run '%s' as a NamedApplication of that node"
              .formatted(NODE_ID, node, name));
    }
    return new RaftGroup<>(system, name, application, Groups.get(system).named(name, replicas));
  }

  /**
   * Returns the behavior of a replica whose log is in the library's RocksDB plugin. Never run two
   * actors with the same number at a time, and always start a number with its own directory. Within
   * one actor system, a second actor with a number waits until the first has stopped.
   *
   * @param number from 1 to the number of replicas
   * @return the behavior, to be spawned under any name
   * @throws IllegalArgumentException if {@code raft-actors.persistence.rocksdb.store.directory} is
   *     not set, the group has no such number, or its data is for another number of replicas
   */
  public Behavior<RaftPartition.Command> replica(int number) {
    return replica(number, RocksDbLogs.settings(system), RocksDbLogs.logStore(system));
  }

  /**
   * Returns the behavior of a replica whose log is in any journal plugin.
   *
   * @param number from 1 to the number of replicas
   * @param settings name the plugins and the directory of the snapshots
   * @param logStore tells the journal's damage from its temporary failures
   * @return the behavior, to be spawned under any name
   * @throws IllegalArgumentException if the group has no such number, or its data is for another
   *     number of replicas
   */
  public Behavior<RaftPartition.Command> replica(
      int number, PartitionSettings settings, LogStore logStore) {
    int replicas = directory.voters().size();
    if (number < 1 || number > replicas) {
      throw new IllegalArgumentException(
          "number = %d: the replicas of group '%s' have the numbers 1 to %d"
              .formatted(number, name, replicas));
    }
    NodeSecurity.get(system).checkRemoting(system.address());
    String snapshots = settings.snapshots().directory();
    if (!snapshots.isBlank()) {
      GroupSize.record(ProcessEnvironment.of(system).path(snapshots), name, replicas);
    }
    ReplicaId self = new ReplicaId(number);
    ReplicaSpec spec = new ReplicaSpec(name, GroupDirectory.PARTITION, self, directory.voters());
    Groups.get(system).refuseUndelivered(settings);
    Behavior<RaftPartition.Command> replica =
        Behaviors.setup(
            context -> {
              system
                  .receptionist()
                  .tell(Receptionist.register(directory.keyOfTraces(), context.getSelf()));
              system
                  .receptionist()
                  .tell(Receptionist.register(directory.key(self), context.getSelf()));
              system
                  .receptionist()
                  .tell(Receptionist.register(directory.keyOfSize(replicas), context.getSelf()));
              system
                  .scheduler()
                  .scheduleOnce(
                      TIME_TO_MEET, directory::reportMissingReplicas, OwnActors.executor(system));
              return RaftPartition.create(
                  settings,
                  spec,
                  application.codecs(),
                  application.factory(),
                  logStore,
                  directory.lookup());
            });
    return OwnActors.inChild(RaftPartition.Command.class, directory.numbers().alone(self, replica));
  }

  /** {@return a reference that takes {@link RaftRequest}s, and follows the leader} */
  public ActorRef<RaftRequest<C, Q, R>> ref() {
    return client.ref();
  }

  /** {@return the group's client, which also has sessions, request ids, tickets and timers} */
  public RaftClient<C, Q, R> client() {
    return client;
  }

  /** {@return streams of the applied commands; the id of the group's partition is 1} */
  public RaftStreams<C> streams() {
    // Unlike a method reference, the lambda holds this group, which Groups would otherwise forget.
    return RaftStreams.of(application.codecs().command(), id -> this.directory.feeds(id));
  }
}
