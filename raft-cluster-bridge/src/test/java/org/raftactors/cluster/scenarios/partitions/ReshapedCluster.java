package org.raftactors.cluster.scenarios.partitions;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.raftactors.cluster.fixtures.ManualControl.answered;
import static org.raftactors.cluster.fixtures.ManualControl.soon;
import static org.raftactors.cluster.fixtures.RealCluster.LONG;
import static org.raftactors.fixtures.Await.done;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.RaftSession;
import org.raftactors.cluster.fixtures.GatedRegisters;
import org.raftactors.cluster.fixtures.ManualControl;
import org.raftactors.cluster.fixtures.RealCluster;
import org.raftactors.cluster.fixtures.Register;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.support.storage.NodeDirectory;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.commands.snapshot.ReadOnlySnapshots;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Four nodes, of which n4 begins without replicas, and the keys that were written to them. Replicas
 * start when they are needed and elect slowly, so that a busy machine can carry a hundred of them.
 */
final class ReshapedCluster implements AutoCloseable {

  static final List<String> FOUNDERS = List.of("n1", "n2", "n3");
  static final List<String> ALL = List.of("n1", "n2", "n3", "n4");

  final RealCluster nodes;
  final ManualControl control;
  private final String settings;
  private final Map<String, GatedRegisters> gates = new TreeMap<>();
  private final Map<String, String> written = new TreeMap<>();
  private int writes;

  ReshapedCluster(Path directory, int partitions, String more) {
    nodes = new RealCluster(directory, ALL.toArray(String[]::new));
    control = new ManualControl(nodes);
    settings =
        """
        raft-actors.node { partitions = %d, describe-timeout = 20s }
        raft-actors.node.eager-partitions = 1
        raft-actors.partition { heartbeat-interval = 500ms, election-timeout-min = 3s }
        raft-actors.partition.election-timeout-max = 6s
        raft-actors.reshaping.give-up-after = 10m
        raft-actors.snapshots.max-concurrent-writes = 12
        raft-actors.partition.state-machine-dispatcher = pekko.actor.default-blocking-io-dispatcher
        """
                .formatted(partitions)
            + more;
    IntStream.range(0, 16 * partitions).forEach(i -> written.put("key" + i, "(none)"));
  }

  /** Starts all nodes, and writes all keys. */
  void start() {
    FOUNDERS.forEach(this::up);
    nodes.awaitReady();
    nodes.awaitIntroduced();
    soon("balancing is off")
        .until(() -> done(partitions().balance(false)), any -> !control.map().isBalancing());
    up("n4");
    write(id -> true);
    nodes.awaitReady();
    soon("n4 is taken in").until(() -> control.map().system().move().isEmpty());
  }

  void up(String id) {
    gates.put(id, new GatedRegisters());
    String join = "raft-actors.node.join = " + !FOUNDERS.contains(id);
    nodes.up(
        id, gates(id).application(), RealCluster.ABRUPT, settings, join, nodes.nodes(FOUNDERS));
  }

  GatedRegisters gates(String id) {
    return Objects.requireNonNull(gates.get(id));
  }

  /** Ends nodes together, in the middle of what they do. */
  void crash(List<String> ids) {
    ids.forEach(id -> nodes.get(id).system().terminate());
    ids.forEach(id -> gates(id).crash());
    ids.forEach(nodes::kill);
  }

  private ClusterPartitions partitions() {
    return nodes.all().get(0).node().cluster().partitions();
  }

  /** Returns the plan that a request has begun. */
  PartitionPlan begin(Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    PartitionChange change = answered(() -> request.apply(partitions()));
    assertThat(change).isInstanceOf(PartitionChange.Begun.class);
    return ((PartitionChange.Begun) change).plan();
  }

  /** Waits for the end of a change, and returns the partition that comes of it. */
  PartitionId complete(Function<ClusterPartitions, CompletionStage<PartitionChange>> request) {
    PartitionChange change =
        done(partitions().whenDone(answered(() -> request.apply(partitions()))));
    assertThat(change).isInstanceOf(PartitionChange.Done.class);
    return ((PartitionChange.Done) change).partition();
  }

  private MappedPartition owner(String key) {
    ClusterMap map = control.map();
    return map.partitions().at(new KeySpace(map.initialPartitions()).position(key));
  }

  /** Gives a new value to every second key of some partitions: the others keep their first one. */
  void write(Predicate<PartitionId> partitions) {
    boolean isFirst = writes == 0;
    String text = "v" + ++writes;
    List<String> keys =
        written.keySet().stream()
            .filter(key -> (isFirst || key.hashCode() % 2 == 0) && partitions.test(owner(key).id()))
            .toList();
    assertThat(keys).isNotEmpty();
    try (RaftSession<String, String> session = nodes.all().get(0).client().renewingSession()) {
      keys.stream()
          .map(key -> session.propose(key, key + "=" + text))
          .toList()
          .forEach(result -> assertThat(done(result)).isInstanceOf(ProposalResult.Committed.class));
    }
    keys.forEach(key -> written.put(key, text));
  }

  /** Waits until no plan is open, each node has the map's replicas, and each of these its keys. */
  void awaitSettled() {
    nodes.all().forEach(node -> done(node.started()));
    done(partitions().latest());
    soon("all plans end")
        .untilAsserted(
            () -> assertThat(control.map().partitions().all()).noneMatch(MappedPartition::isBusy));
    for (RealCluster.Running node : nodes.all()) {
      NodeId id = done(node.started()).node();
      Map<PartitionId, Long> generations = new TreeMap<>();
      control.map().partitions().all().stream()
          .filter(each -> each.replicaOn(id) != null)
          .forEach(each -> generations.put(each.id(), each.generation()));
      // A replica that is just stopping would leave the next question unanswered.
      soon(id + " follows the map").until(() -> runningOn(node), generations.keySet()::equals);
      await(id + " runs its replicas")
          .atMost(LONG)
          .pollDelay(Duration.ZERO)
          .untilAsserted(() -> assertThat(generationsOn(node)).isEqualTo(generations));
      await(id + " has its keys")
          .atMost(LONG)
          .pollDelay(Duration.ZERO)
          .untilAsserted(() -> assertKeysOn(node, id));
      await(id + " deletes its copies")
          .atMost(LONG)
          .pollDelay(Duration.ZERO)
          .until(() -> stagedFiles(id.value()), List::isEmpty);
    }
    nodes.awaitReady();
  }

  private Set<PartitionId> runningOn(RealCluster.Running node) {
    return LongStream.rangeClosed(1, control.map().lastPartition())
        .mapToObj(PartitionId::new)
        .filter(id -> node.node().partition(id).isPresent())
        .collect(Collectors.toSet());
  }

  private static Map<PartitionId, Long> generationsOn(RealCluster.Running node) {
    return done(node.node().partitions()).stream()
        .collect(Collectors.toMap(PartitionStatus::partition, PartitionStatus::generation));
  }

  /** Asks the node's own replicas, since a client would turn to another node. */
  private void assertKeysOn(RealCluster.Running node, NodeId id) {
    Map<String, CompletionStage<Object>> answers = new TreeMap<>();
    written.keySet().stream()
        .filter(key -> owner(key).replicaOn(id) != null)
        .forEach(key -> answers.put(key, read(node, key)));
    answers.forEach(
        (key, answer) ->
            assertThat(done(answer))
                .as("%s in %s", key, owner(key).id())
                .isEqualTo(written.get(key)));
  }

  private CompletionStage<Object> read(RealCluster.Running node, String key) {
    MappedPartition owner = owner(key);
    Codec<String> codec = Register.APPLICATION.codecs().query();
    return AskPattern.<RaftPartition.Command, Object>ask(
            node.node().partition(owner.id()).orElseThrow(),
            replyTo ->
                Read.<String, String>of(codec, key, ReadLevel.LINEARIZABLE, replyTo.narrow())
                    .fenced(owner.generation(), replyTo),
            LONG,
            node.system().scheduler())
        .thenApply(
            answer ->
                answer instanceof ReadResult.Answered<?> answered ? answered.result() : answer);
  }

  /** A node's copies of sealed sources, whole or not. */
  List<Path> stagedFiles(String id) throws IOException {
    Path snapshots = new NodeDirectory(nodes.directory.resolve(id)).snapshots();
    List<Path> files = new ArrayList<>();
    for (String name : NodeDirectory.entries(snapshots)) {
      if (name.startsWith("staged-")) {
        Path staged = snapshots.resolve(name);
        NodeDirectory.entries(staged).forEach(file -> files.add(staged.resolve(file)));
      }
    }
    return files;
  }

  /** The snapshots that a node has of a partition, if the replica has the node's number. */
  List<String> snapshots(String id, PartitionId partition) throws IOException {
    ReplicaId replica = new ReplicaId(ALL.indexOf(id) + 1L);
    ReplicaSpec spec =
        ReplicaSpec.ofChild(done(nodes.all().get(0).started()).clusterId(), partition, replica);
    Path root = new NodeDirectory(nodes.directory.resolve(id)).snapshots();
    return new ReadOnlySnapshots(root, spec)
        .list().usable().stream().map(SnapshotInfo::name).toList();
  }

  @Override
  public void close() {
    gates.values().forEach(GatedRegisters::open);
    nodes.close();
  }
}
