package org.raftactors.journal.internal.lease;

import static org.raftactors.journal.testing.JournalNodes.await;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.cluster.Cluster;
import org.apache.pekko.cluster.MemberStatus;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.cluster.typed.ClusterSingleton;
import org.apache.pekko.cluster.typed.SingletonActor;
import org.apache.pekko.coordination.lease.javadsl.LeaseProvider;
import org.apache.pekko.remote.RemoteActorRefProvider;
import org.apache.pekko.remote.transport.ThrottlerTransportAdapter;
import org.raftactors.journal.RaftLease;
import scala.jdk.javaapi.FutureConverters;

/** One run of a member of an application, with a singleton and an entity in each of two shards. */
final class Member {

  /** The singleton, and the entities, whose ids are also the ids of their shards. */
  static final List<String> ACTORS = List.of("singleton", "0", "1");

  final ActorSystem<Void> system;
  final int port;

  private final ActorRef<String> proxy;
  private final Set<String> heard = ConcurrentHashMap.newKeySet();
  private final EntityTypeKey<String> type;
  private final CoordinatedShutdown shutdown;
  private final Queue<String> running = new ConcurrentLinkedQueue<>();
  private final List<RaftLease> leases = new ArrayList<>();

  /** Starts the singleton and the entity type with the given name, which names their leases. */
  Member(ActorSystem<Void> system, String name) {
    this.system = system;
    this.port = system.address().getPort().orElseThrow();
    this.type = EntityTypeKey.create(String.class, name);
    this.shutdown = CoordinatedShutdown.get(system);
    this.proxy = ClusterSingleton.get(system).init(SingletonActor.of(actor("singleton"), name));
    ClusterSharding.get(system).init(Entity.of(type, entity -> actor(entity.getEntityId())));
    // The provider gives the same instances to Pekko.
    String path = "pekko://%s/system/singletonManager%s".formatted(system.name(), name);
    leases.add(lease(system, system.name() + "-singleton-" + path));
    leases.add(lease(system, system.name() + "-shard-" + name + "-0"));
    leases.add(lease(system, system.name() + "-shard-" + name + "-1"));
  }

  static RaftLease lease(ActorSystem<?> system, String name) {
    return lease(system, name, "raft-actors.lease");
  }

  static RaftLease lease(ActorSystem<?> system, String name, String path) {
    return (RaftLease) LeaseProvider.get(system).getLease(name, path, system.address().hostPort());
  }

  private Behavior<String> actor(String name) {
    return Behaviors.setup(
        context -> {
          running.add(name);
          return Behaviors.receive(String.class)
              .onAnyMessage(
                  message -> {
                    heard.add(name + " " + message);
                    return Behaviors.same();
                  })
              .onSignal(
                  PostStop.class,
                  signal -> {
                    running.remove(name);
                    return Behaviors.same();
                  })
              .build();
        });
  }

  /** Gives the leases in the order of {@link #ACTORS}. */
  List<RaftLease> leases() {
    return leases;
  }

  /** Sends a message to each entity, which starts its shard, and lists the running actors. */
  List<String> poke() {
    for (String id : ACTORS.subList(1, ACTORS.size())) {
      ClusterSharding.get(system).entityRefFor(type, id).tell("start");
    }
    return running();
  }

  /** Sends a word to all actors, and tells whether each has got it on any of the given members. */
  boolean reaches(List<Member> members, String word) {
    proxy.tell(word);
    for (String id : ACTORS.subList(1, ACTORS.size())) {
      ClusterSharding.get(system).entityRefFor(type, id).tell(word);
    }
    return ACTORS.stream()
        .allMatch(actor -> members.stream().anyMatch(at -> at.heard.contains(actor + " " + word)));
  }

  List<String> running() {
    return List.copyOf(running);
  }

  /** Lists the actors whose leases this member holds. */
  List<String> held() {
    return ACTORS.stream().filter(each -> leases.get(ACTORS.indexOf(each)).checkLease()).toList();
  }

  void join(Member seed) {
    Cluster.get(system).joinSeedNodes(List.of(seed.system.address()));
  }

  /** Tells whether this member sees exactly so many members, and all of them as up. */
  boolean sees(int count) {
    var members =
        StreamSupport.stream(Cluster.get(system).state().getMembers().spliterator(), false)
            .toList();
    return members.size() == count
        && members.stream().allMatch(member -> member.status().equals(MemberStatus.up()));
  }

  /** Ends the member without leaving its Pekko cluster. */
  void kill() {
    PausableExecutor.resume(port);
    system.terminate();
    await(system.getWhenTerminated());
  }

  boolean hasEnded() {
    return system.getWhenTerminated().toCompletableFuture().isDone();
  }

  Optional<CoordinatedShutdown.Reason> shutdownReason() {
    return shutdown.getShutdownReason();
  }

  /** Drops all messages from and to another actor system, or lets them pass again. */
  @SuppressWarnings("deprecation") // Artery's test mode takes the commands of the old transport.
  void block(Address other, boolean isBlocked) {
    var command =
        new ThrottlerTransportAdapter.SetThrottle(
            other,
            ThrottlerTransportAdapter.bothDirection(),
            isBlocked
                ? ThrottlerTransportAdapter.blackholeThrottleMode()
                : ThrottlerTransportAdapter.unthrottledThrottleMode());
    var provider = ((ExtendedActorSystem) system.classicSystem()).provider();
    var transport = ((RemoteActorRefProvider) provider).transport();
    await(FutureConverters.asJava(transport.managementCommand(command)));
  }
}
