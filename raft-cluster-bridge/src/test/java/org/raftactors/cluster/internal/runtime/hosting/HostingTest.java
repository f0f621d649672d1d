package org.raftactors.cluster.internal.runtime.hosting;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.testkit.typed.javadsl.ActorTestKit;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Test;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.fixtures.NodeConfigs;
import org.raftactors.cluster.internal.map.bootstrap.NodeRecord;
import org.raftactors.cluster.internal.map.rollback.StoredReplica;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.Genesis;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.PartitionTable;
import org.raftactors.cluster.internal.map.system.PlainMaps;
import org.raftactors.cluster.internal.map.system.PositionRange;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.operations.moves.NodePlacement;
import org.raftactors.cluster.internal.operations.status.Health;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeCommand;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.ReplicaRefs;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.ReplicaLookup;
import org.raftactors.internal.commands.reshape.Birth;
import org.raftactors.internal.commands.reshape.ReshapeWatch;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** The replicas on node n1, which are dummies, while the map changes. */
class HostingTest {

  private static final List<String> ROSTER = List.of("n1@h1:1", "n2@h2:1");
  private static final long MIDDLE = Long.MIN_VALUE;

  /** Partition 3 of the first map. */
  private static final MappedPartition THREE = partition(3, MIDDLE, -1, 2, 1, 2);

  /** The first of the partitions that splits make. */
  private static final PartitionId CHILD = new PartitionId(10);

  private final Map<Long, ReshapeWatch> watches = new ConcurrentHashMap<>();
  private final ActorTestKit kit = ActorTestKit.create();

  /** Starts, stops and deletions of replicas, as partition/replica; a star marks a birth. */
  private final List<String> log = new CopyOnWriteArrayList<>();

  /** Replicas whose deletion included the storage of their state machine. */
  private final List<String> discarded = new CopyOnWriteArrayList<>();

  /** Deletions that have begun. */
  private final LinkedBlockingQueue<CompletableFuture<Done>> deletions =
      new LinkedBlockingQueue<>();

  /** One for each time that the node has done all that came before. */
  private final LinkedBlockingQueue<Boolean> marks = new LinkedBlockingQueue<>();

  private final NodeSettings settings =
      NodeSettings.read(NodeConfigs.of("n1", ROSTER, Path.of("unused")));
  private final NodeState state = new NodeState(settings, ProcessEnvironment.real());

  @AfterEach
  void stop() {
    kit.shutdownTestKit();
  }

  /** Starts the node with a map, and with the journals that its store holds. */
  private ActorRef<NodeCommand> start(ClusterMap map, StoredReplica... journals) {
    state.follow(map);
    Addresses addresses = new Addresses(kit.system(), settings.roster());
    ReplicaRefs refs = new ReplicaRefs(settings.self(), addresses, state);
    return kit.spawn(
        Behaviors.setup(
            context -> {
              Hosting hosting =
                  new Hosting(
                      context,
                      settings,
                      (application, spec, lookup) -> replica(spec, lookup),
                      (spec, lookup, follower) -> replica(spec, lookup),
                      this::end,
                      new NoMerges(),
                      refs,
                      new Sleepers(settings.self(), settings.sleep(), state::map),
                      state);
              hosting.start(new NodeRecord("c", 2, Map.of(), ""), Map.of(), Set.of(journals));
              return node(hosting);
            }));
  }

  private Behavior<NodeCommand> node(Hosting hosting) {
    return Behaviors.receive(NodeCommand.class)
        .onMessage(
            NodeCommand.MapChanged.class,
            changed -> {
              hosting.follow();
              return Behaviors.same();
            })
        .onMessage(
            NodeCommand.ParentAdvanced.class,
            advanced -> {
              hosting.startChildren();
              return Behaviors.same();
            })
        .onMessage(
            NodeCommand.Tick.class,
            tick -> {
              hosting.tick();
              return Behaviors.same();
            })
        .onMessage(
            NodeCommand.PartitionGone.class,
            gone -> {
              assertThat(hosting.stopped(gone.partition())).isTrue();
              return Behaviors.same();
            })
        .onMessage(
            NodeCommand.ReplicaEnded.class,
            ended -> {
              hosting.deleted(ended);
              return Behaviors.same();
            })
        .onMessage(
            NodeCommand.LookAgain.class,
            mark -> {
              marks.add(true);
              return Behaviors.same();
            })
        .build();
  }

  private CompletionStage<Done> end(ReplicaSpec spec, boolean last) {
    if (last) {
      discarded.add(spec.partition() + "/" + spec.self());
    }
    log.add("x" + spec.partition() + "/" + spec.self());
    CompletableFuture<Done> deletion = new CompletableFuture<>();
    deletions.add(deletion);
    return deletion;
  }

  private void finishDeletion() throws InterruptedException {
    deletion().complete(Done.getInstance());
  }

  private CompletableFuture<Done> deletion() throws InterruptedException {
    return Objects.requireNonNull(deletions.poll(60, TimeUnit.SECONDS), "nothing is deleted");
  }

  private Behavior<RaftPartition.Command> replica(ReplicaSpec spec, ReplicaLookup lookup) {
    assertThat(lookup.find(new ReplicaId(2))).isPresent();
    assertThat(lookup.find(spec.self())).isEmpty();
    boolean isChild = spec.partition().value() >= CHILD.value();
    assertThat(spec.founding()).isEqualTo(spec.self().value() <= 2 && !isChild);
    assertThat(spec.initialVoters().isEmpty()).isEqualTo(isChild);
    watches.put(spec.partition().value(), lookup.node().reshapeWatch());
    String name = spec.partition() + "/" + spec.self();
    log.add((lookup.node().birth().isPresent() ? "*" : "+") + name);
    return Behaviors.receive(RaftPartition.Command.class)
        .onSignal(
            PostStop.class,
            signal -> {
              log.add("-" + name);
              return Behaviors.same();
            })
        .build();
  }

  /** A partition whose replicas with odd ids are on n1, the others on n2. */
  private static MappedPartition partition(
      long id, long first, long last, long lastReplica, long... replicas) {
    List<MappedReplica> mapped =
        LongStream.of(replicas)
            .mapToObj(
                each ->
                    new MappedReplica(
                        new ReplicaId(each),
                        new NodeId(each % 2 == 1 ? "n1" : "n2"),
                        ReplicaRole.VOTER))
            .toList();
    return new MappedPartition(
        new PartitionId(id),
        Optional.of(new PositionRange(first, last)),
        Optional.empty(),
        1,
        new Genesis(List.of(new ReplicaId(1), new ReplicaId(2)), List.of()),
        mapped,
        lastReplica);
  }

  /** Partition 1 with these replicas, beside {@link #THREE}. */
  private static ClusterMap map(long version, long lastReplica, long... replicas) {
    return map(version, 3, partition(1, 0, MIDDLE - 1, lastReplica, replicas), THREE);
  }

  private static ClusterMap map(long version, long lastPartition, MappedPartition... partitions) {
    return PlainMaps.of(
        version,
        2,
        List.of(mapped("n1"), mapped("n2")),
        PartitionTable.of(List.of(partitions)),
        lastPartition);
  }

  private static MappedNode mapped(String id) {
    return new MappedNode(new NodeId(id), "s-" + id, id, 1, "", 0, true, NodeStanding.UP);
  }

  private void change(ActorRef<NodeCommand> node, ClusterMap map) {
    state.follow(map);
    assertThat(state.map()).isSameAs(map);
    node.tell(new NodeCommand.MapChanged());
  }

  private void awaitLog(String... expected) {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(log).containsExactlyInAnyOrder(expected));
    log.clear();
  }

  /** The log holds these, in this order, and nothing that came with them. */
  private void awaitOrder(ActorRef<NodeCommand> node, String... expected)
      throws InterruptedException {
    await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() -> assertThat(log).containsExactly(expected));
    node.tell(new NodeCommand.MapChanged());
    node.tell(new NodeCommand.Tick());
    node.tell(new NodeCommand.LookAgain());
    assertThat(marks.poll(60, TimeUnit.SECONDS)).isTrue();
    assertThat(log).containsExactly(expected);
    log.clear();
  }

  @Test
  void replicas_startAndEnd_asTheMapSays() throws Exception {
    ActorRef<NodeCommand> node = start(map(0, 2, 1, 2));
    awaitLog("+p0/r1", "+p1/r1", "+p3/r1");
    // Partition 3 has been merged into 1, and its id is not given again; 4 is new.
    change(node, map(1, 4, partition(1, 0, 9, 2, 1, 2), partition(4, 10, -1, 2, 1, 2)));
    awaitLog("-p3/r1", "xp3/r1", "+p4/r1");
    finishDeletion();
    assertThat(state.partitions()).containsOnlyKeys(new PartitionId(1), new PartitionId(4));
    change(node, map(2, 4, partition(1, 0, 9, 2, 2), partition(4, 10, -1, 2, 1, 2)));
    awaitLog("-p1/r1", "xp1/r1");
  }

  @Test
  void replica_waitsForTheEndOfTheOneBefore_onTheSameNode() throws Exception {
    ActorRef<NodeCommand> node = start(map(0, 2, 1, 2));
    awaitLog("+p0/r1", "+p1/r1", "+p3/r1");
    change(node, map(1, 3, 1, 2, 3));
    // The map lists the old one until its partition has let it go: its data may still be needed.
    awaitOrder(node, "-p1/r1", "+p1/r3");
    change(node, map(2, 3, 2, 3));
    awaitOrder(node, "xp1/r1");
    finishDeletion();
    change(node, map(3, 3, 2));
    awaitOrder(node, "-p1/r3", "xp1/r3");
    assertThat(discarded).as("not the storage that r3 took over").containsExactly("p1/r3");
  }

  /** After a start, the first map is older than replicas that have joined since. */
  @Test
  void replicaWithAJournal_runs_beforeTheMapKnowsIt() throws Exception {
    StoredReplica later = new StoredReplica(7, 1);
    ActorRef<NodeCommand> node =
        start(map(0, 2, 1, 2), new StoredReplica(1, 1), new StoredReplica(1, 3), later);
    awaitOrder(node, "+p1/r3", "+p3/r1", "+p0/r1");
    assertThat(state.replicas().get(new PartitionId(1)))
        .satisfies(replica -> assertThat(replica.id()).isEqualTo(new ReplicaId(3)));

    change(node, map(1, 3, 2, 3));
    awaitOrder(node, "xp1/r1");
    finishDeletion();
    change(node, map(2, 3, 2));
    awaitOrder(node, "-p1/r3", "xp1/r3");
    assertThat(discarded).as("not the storage that r3 took over").containsExactly("p1/r3");
  }

  @Test
  void dataOfReplicasThatHaveLeft_isDeletedOneByOne() throws Exception {
    ActorRef<NodeCommand> node =
        start(
            map(5, 5, 2),
            new StoredReplica(1, 1),
            new StoredReplica(1, 5),
            new StoredReplica(2, 1));
    awaitOrder(node, "+p3/r1", "+p0/r1", "xp1/r1");
    finishDeletion();
    awaitOrder(node, "xp1/r5");
    finishDeletion();
    awaitOrder(node, "xp2/r1");
    finishDeletion();
    awaitOrder(node);
  }

  @Test
  void failedDeletion_isRepeated_whileOthersGoOn() throws Exception {
    ActorRef<NodeCommand> node =
        start(map(5, 5, 2), new StoredReplica(1, 1), new StoredReplica(1, 5));
    awaitLog("+p0/r1", "+p3/r1", "xp1/r1");
    deletion().completeExceptionally(new IllegalStateException("the disk is full"));
    awaitLog("xp1/r5");
    finishDeletion();
    node.tell(new NodeCommand.Tick());
    awaitOrder(node, "xp1/r1");
    finishDeletion();
    awaitOrder(node);
  }

  /** Lost writes concern all of them: those that do not run may run again. */
  @Test
  void replicasWithData_areKnown_untilItIsDeleted() throws Exception {
    state.belongsTo("c");
    ActorRef<NodeCommand> node =
        start(map(0, 2, 1, 2), new StoredReplica(1, 1), new StoredReplica(7, 1));
    awaitLog("+p0/r1", "+p1/r1", "+p3/r1");
    assertThat(state.persistenceIds())
        .containsExactlyInAnyOrder("c|0|1", "c|1|1", "c|3|1", "c|7|1");
    change(node, map(1, 3, 1, 2, 3));
    awaitOrder(node, "-p1/r1", "+p1/r3");
    assertThat(state.persistenceIds()).contains("c|1|1", "c|1|3");

    change(node, map(2, 3, 2, 3));
    awaitOrder(node, "xp1/r1");
    assertThat(state.persistenceIds()).contains("c|1|1", "c|1|3");
    finishDeletion();
    awaitOrder(node);
    assertThat(state.persistenceIds()).doesNotContain("c|1|1").contains("c|1|3");
  }

  /** Partition 1 has split off p10 in generation 2, and that p11 in generation 3. */
  private static ClusterMap afterSplits(long version, long... replicasOfParent) {
    return map(
        version,
        11,
        partition(1, 0, 9, 2, replicasOfParent),
        THREE,
        child(10, 10, 19, 1, 2),
        child(11, 20, MIDDLE - 1, 10, 3));
  }

  private static MappedPartition child(
      long id, long first, long last, long parent, long generation) {
    MappedPartition plain = partition(id, first, last, 2, 1, 2);
    Genesis.Origin origin = new Genesis.Origin(new PartitionId(parent), generation);
    Genesis genesis = new Genesis(plain.genesis().voters(), List.of(), Optional.of(origin));
    return new MappedPartition(
        plain.id(), plain.range(), plain.name(), generation, genesis, plain.replicas(), 2);
  }

  private ReshapeWatch watch(long partition) {
    return Objects.requireNonNull(watches.get(partition));
  }

  private static Birth birth() {
    ReplicaId one = new ReplicaId(1);
    SnapshotHeader header =
        new SnapshotHeader(
            "c", CHILD, Birth.base(Configuration.ofVoters(List.of(one))), 0, OptionalLong.empty());
    return new Birth(
        ReplicaSpec.ofChild("c", CHILD, one),
        new SnapshotInfo("1", header, 1, "", false),
        false,
        null);
  }

  @Test
  @DisplayName("107: the map starts no child that a split is about to create")
  void children_wait_untilTheirParentsArePastTheSplit() throws Exception {
    ActorRef<NodeCommand> node = start(afterSplits(5, 1, 2));
    awaitOrder(node, "+p1/r1", "+p3/r1", "+p0/r1");
    assertThat(state.arrivals().problems()).contains("p10 waits until p1 has applied its split");
    assertThat(watch(1).wantsSeed(CHILD)).isCompletedWithValue(true);

    watch(1).born(birth());
    awaitOrder(node, "*p10/r1");
    assertThat(watch(1).wantsSeed(CHILD)).isCompletedWithValue(false);

    watch(10).passed(new Fence(2, false));
    awaitOrder(node);
    watch(10).passed(new Fence(3, false));
    awaitOrder(node, "+p11/r1");
    assertThat(state.arrivals().problems()).isEmpty();
  }

  @Test
  void child_joins_onceItsParentHasLeftAndStopped() throws Exception {
    ActorRef<NodeCommand> node = start(afterSplits(5, 1, 2));
    awaitOrder(node, "+p1/r1", "+p3/r1", "+p0/r1");
    change(node, afterSplits(6, 2));
    awaitOrder(node, "-p1/r1", "xp1/r1", "+p10/r1");
  }

  @Test
  @DisplayName("107: a replayed split does not create its child again")
  void childWithAJournal_getsNoSeedAndDoesNotWait() throws Exception {
    ActorRef<NodeCommand> node = start(map(0, 2, 1, 2), new StoredReplica(10, 1));
    awaitOrder(node, "+p1/r1", "+p3/r1", "+p0/r1");
    assertThat(
            Health.byTheMap(
                state,
                new NodePlacement(settings, state, ProcessEnvironment.real())::nextChange,
                false))
        .anyMatch(text -> text.startsWith("p10 has data here"));
    assertThat(watch(1).wantsSeed(CHILD)).isCompletedWithValue(false);
    change(node, afterSplits(5, 1, 2));
    awaitOrder(node, "+p10/r1");
  }

  @Test
  void birthAndSettlement_wait_forALaggingMap() throws Exception {
    ActorRef<NodeCommand> node = start(map(0, 2, 1, 2));
    awaitOrder(node, "+p1/r1", "+p3/r1", "+p0/r1");
    CompletionStage<?> settled = watch(1).settled(CHILD);
    watch(1).born(birth());
    watch(1).passed(new Fence(2, false));
    change(node, map(1, 2, 1, 2));
    awaitOrder(node);
    assertThat(settled).isNotDone();

    change(node, afterSplits(5, 1, 2));
    awaitOrder(node, "*p10/r1");
    assertThat(settled).isCompleted();
  }

  @Test
  @DisplayName("108: a late split does not bring back a child that is gone")
  void seed_isDeleted_ifItsChildIsGone() throws Exception {
    ActorRef<NodeCommand> node = start(map(0, 2, 1, 2));
    awaitOrder(node, "+p1/r1", "+p3/r1", "+p0/r1");
    watch(1).born(birth());
    change(node, map(9, 10, partition(1, 0, MIDDLE - 1, 2, 1, 2), THREE));
    awaitOrder(node, "xp10/r1");
    assertThat(watch(1).wantsSeed(CHILD)).isCompletedWithValue(false);
  }
}
