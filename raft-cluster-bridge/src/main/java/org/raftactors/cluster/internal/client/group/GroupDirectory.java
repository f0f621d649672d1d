package org.raftactors.cluster.internal.client.group;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.receptionist.Receptionist;
import org.apache.pekko.actor.typed.receptionist.ServiceKey;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.RaftGroup;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.SinglePartitionMap;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.network.remoting.ConnectionWatch;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.util.KeySpace;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The replicas of a {@link RaftGroup}, as Pekko's receptionist lists them. It shows them to each
 * other, and to a client as a cluster with one partition. For any thread.
 */
public final class GroupDirectory implements Routes, ClientHost {

  public static final PartitionId PARTITION = new PartitionId(1);

  public static final int MOST_REPLICAS = 9;

  private static final Logger LOG = LoggerFactory.getLogger(RaftGroup.class);
  private static final KeySpace KEYS = new KeySpace(1);

  private record Listed(ActorRef<RaftPartition.Command> ref, boolean reachable) {}

  private final String name;
  private final List<ReplicaId> voters;
  private final GroupNumbers numbers;
  private final ClusterMap map;
  private final Duration deadline;
  private final ConnectionWatch connections;
  private final Map<ReplicaId, Listed> listed = new ConcurrentHashMap<>();

  /** The replicas that a test has cut off. */
  private final Set<ReplicaId> cut = ConcurrentHashMap.newKeySet();

  private final AtomicLong epoch = new AtomicLong(1);

  GroupDirectory(String name, int replicas, Duration deadline, ConnectionWatch connections) {
    this.name = name;
    this.voters = LongStream.rangeClosed(1, replicas).mapToObj(ReplicaId::new).toList();
    this.numbers = new GroupNumbers(name);
    this.map = SinglePartitionMap.of(replicas);
    this.deadline = deadline;
    this.connections = connections;
  }

  public List<ReplicaId> voters() {
    return voters;
  }

  /**
   * Returns a positive number that rises before a new actor, which may have other data, is used.
   */
  public long epoch() {
    return epoch.get();
  }

  public GroupNumbers numbers() {
    return numbers;
  }

  /** Replicas that disagree on the voters never meet, or they would overwrite each other's logs. */
  public ServiceKey<RaftPartition.Command> key(ReplicaId replica) {
    return key(voters.size() + "/" + replica.value());
  }

  /** Lists all replicas that were started with a number of replicas. */
  public ServiceKey<RaftPartition.Command> keyOfSize(int replicas) {
    return key(Integer.toString(replicas));
  }

  /** A client of release 0.8.0 sends traces only if all replicas are listed under this key. */
  public ServiceKey<RaftPartition.Command> keyOfTraces() {
    return key("traces");
  }

  private ServiceKey<RaftPartition.Command> key(String rest) {
    return ServiceKey.create(RaftPartition.Command.class, "raft-actors.group/" + name + "/" + rest);
  }

  private IntStream otherSizes() {
    return IntStream.rangeClosed(1, MOST_REPLICAS).filter(size -> size != voters.size());
  }

  private void reportOtherSize(int size, Receptionist.Listing listing) {
    Set<ActorRef<RaftPartition.Command>> strangers =
        listing.getAllServiceInstances(keyOfSize(size));
    if (!strangers.isEmpty()) {
      LOG.error(
          "group '{}' has {} replicas in this actor system, but {} at {}. These are two separate"
              + " groups with separate data: use the same number of replicas everywhere",
          name,
          voters.size(),
          size,
          strangers.stream().map(each -> each.path().address().toString()).sorted().toList());
    }
  }

  /** Warns if some replicas are listed, but too few to elect a leader. */
  public void reportMissingReplicas() {
    int majority = voters.size() / 2 + 1;
    if (!listed.isEmpty() && listed.size() < majority) {
      LOG.warn(
          "group '{}' needs {} of its {} replicas, but has not found the replicas {} yet. Spawn"
              + " them in this actor system, or on other members of its Pekko cluster",
          name,
          majority,
          voters.size(),
          voters.stream().filter(id -> !listed.containsKey(id)).map(ReplicaId::value).toList());
    }
  }

  /** Returns the actor that keeps this directory up to date. */
  Behavior<Receptionist.Listing> follower() {
    return Behaviors.setup(
        context -> {
          ActorRef<Receptionist.Command> receptionist = context.getSystem().receptionist();
          voters.forEach(
              id -> receptionist.tell(Receptionist.subscribe(key(id), context.getSelf())));
          otherSizes()
              .forEach(
                  size ->
                      receptionist.tell(
                          Receptionist.subscribe(keyOfSize(size), context.getSelf())));
          return Behaviors.receiveMessage(
              listing -> {
                otherSizes()
                    .filter(size -> listing.isForKey(keyOfSize(size)))
                    .forEach(size -> reportOtherSize(size, listing));
                voters.stream()
                    .filter(id -> listing.isForKey(key(id)))
                    .forEach(id -> note(id, listing, context.getSystem().address()));
                TestClock.noteChange(TestClock.of(context.getSystem()));
                return Behaviors.same();
              });
        });
  }

  /**
   * Keeps an unreachable replica, since Raft has a failure detector of its own. A replica that was
   * spawned again can be listed beside its predecessor for a moment.
   */
  private void note(ReplicaId id, Receptionist.Listing listing, Address own) {
    Set<ActorRef<RaftPartition.Command>> reachable = listing.getServiceInstances(key(id));
    numbers.check(id, reachable, own);
    (reachable.isEmpty() ? listing.getAllServiceInstances(key(id)) : reachable)
        .stream()
            .sorted()
            .findFirst()
            .ifPresentOrElse(
                ref -> {
                  if (!find(id).equals(Optional.of(ref))) {
                    listed.remove(id); // The old actor must not answer in the new epoch.
                    epoch.incrementAndGet();
                  }
                  listed.put(id, new Listed(ref, !reachable.isEmpty()));
                },
                () -> listed.remove(id));
  }

  public Optional<ActorRef<RaftPartition.Command>> find(ReplicaId replica) {
    return Optional.ofNullable(listed.get(replica)).map(Listed::ref);
  }

  /** Returns the replicas that a test has cut off from each other and from clients, to change. */
  public Set<ReplicaId> cut() {
    return cut;
  }

  private @Nullable Listed unlessCut(ReplicaId replica) {
    return cut.contains(replica) ? null : listed.get(replica);
  }

  /** Lists the replicas that are not cut off, or none unless they are a majority. */
  List<ActorRef<RaftPartition.Command>> majority() {
    var found = voters.stream().flatMap(id -> use(id).stream()).toList();
    return found.size() > voters.size() / 2 ? found : List.of();
  }

  public ReplicaLookup lookup() {
    return new ReplicaLookup() {
      @Override
      public Optional<ActorRef<RaftPartition.Command>> find(ReplicaId replica) {
        return GroupDirectory.this.find(replica);
      }

      @Override
      public boolean isCut(ReplicaId from, ReplicaId to) {
        return cut.contains(from) || cut.contains(to);
      }
    };
  }

  @Override
  public ClusterMap map() {
    return map;
  }

  /** Prefers a replica in this actor system to a reachable replica elsewhere. */
  @Override
  public ReplicaId nearest(MappedPartition partition) {
    ReplicaId nearest = voters.get(0);
    for (ReplicaId id : voters) {
      Listed replica = unlessCut(id);
      if (replica != null && replica.ref().path().address().hasLocalScope()) {
        return id;
      } else if (replica != null && replica.reachable()) {
        nearest = id;
      }
    }
    return nearest;
  }

  @Override
  public boolean isWell(MappedReplica replica) {
    Listed found = unlessCut(replica.id());
    return found != null && found.reachable();
  }

  /** The application may stop a local replica at any time, so the client must not rely on it. */
  @Override
  public boolean isHere(MappedPartition partition) {
    return false;
  }

  /** The keys of a group say nothing about the traffic of a node. */
  @Override
  public boolean hasClusterKeys() {
    return false;
  }

  @Override
  public Optional<ActorRef<RaftPartition.Command>> replica(
      PartitionId partition, ReplicaId replica) {
    return use(replica);
  }

  /** Finds a replica for a client, which is about to send to it. */
  private Optional<ActorRef<RaftPartition.Command>> use(ReplicaId replica) {
    Optional<ActorRef<RaftPartition.Command>> found =
        Optional.ofNullable(unlessCut(replica)).map(Listed::ref);
    found.ifPresent(connections::uses);
    return found;
  }

  @Override
  public Routes routes() {
    return this;
  }

  @Override
  public List<String> clusterIds() {
    return List.of(name);
  }

  @Override
  public KeySpace keys() {
    return KEYS;
  }

  @Override
  public boolean needsKeys() {
    return false;
  }

  @Override
  public IllegalArgumentException noSuchPartition(PartitionId partition) {
    return new IllegalArgumentException(
        "group '%s' has no partition %s: its only partition is %s"
            .formatted(name, partition, PARTITION));
  }

  @Override
  public Duration deadline() {
    return deadline;
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    ReplicaId nearest = nearest(map.partitions().at(0));
    return Stream.concat(Stream.of(nearest), voters.stream())
        .distinct()
        .flatMap(id -> use(id).stream())
        .toList();
  }
}
