package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.runtime.explain.NodeAnswer;
import org.raftactors.cluster.internal.runtime.explain.ReplicaFacts;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.runtime.state.RollCall;
import org.raftactors.cluster.internal.support.settings.RosterNode;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * One survey of the majorities of all partitions. It asks the replicas themselves, by a message
 * that every release answers, and a bounded number at a time. In a large cluster, each node first
 * tells of all its replicas at rest together. Each node also tells how much room its disk has, and
 * whether it has begun to stop. The survey changes nothing.
 */
final class MajoritySurvey {

  /** Partitions that are asked at once: far fewer than remoting queues for one node. */
  private static final StepBound BATCH = new StepBound("partitions in a step of a survey", 256, 4);

  private static final Duration PATIENCE = Duration.ofSeconds(3);

  /** Further looks at a partition with a lagging replica. On a fast network they take a second. */
  private static final int LOOKS = 5;

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final ActorSystem<?> system;
  private final NodeState state;
  private final Addresses addresses;
  private final Set<NodeId> without;
  private final ClusterMap map;
  private final Executor later;
  private final Map<NodeId, Map<PartitionId, PartitionStatus>> atRest = new ConcurrentHashMap<>();
  private final Set<NodeId> doubtful = ConcurrentHashMap.newKeySet();
  private final Set<NodeId> stopping = ConcurrentHashMap.newKeySet();
  private final Map<NodeId, DiskRoom> disks = new ConcurrentHashMap<>();
  private volatile boolean hasOldMap;

  /** Prepares a survey in which the replicas on some nodes do not count. */
  MajoritySurvey(ActorSystem<?> system, NodeState state, Addresses addresses, Set<NodeId> without) {
    this.system = system;
    this.state = state;
    this.addresses = addresses;
    this.without = new TreeSet<>(without);
    this.map = state.routingMap();
    this.later = ProcessEnvironment.of(system).delayed(PAUSE, OwnActors.executor(system));
  }

  /** Runs it; {@link org.raftactors.cluster.RaftCluster#readiness} describes the result. */
  CompletionStage<ClusterReadiness> run() {
    if (!state.started().isDone() || state.stopped().isDone() || !state.isMapped()) {
      return CompletableFuture.failedStage(
          new IllegalStateException("the node that was asked does not run its replicas"));
    }
    for (NodeId node : without) {
      if (map.node(node) == null) {
        List<NodeId> known = addresses.nodes(map).stream().map(RosterNode::id).toList();
        return CompletableFuture.failedStage(
            new IllegalArgumentException(
                "there is no node %s: there are %s".formatted(node, known)));
      }
    }
    List<MappedPartition> partitions = new ArrayList<>(map.partitions().all());
    partitions.add(0, map.system());
    List<String> problems = new ArrayList<>();
    Health.aheadOf(map, state)
        .ifPresent(
            ahead ->
                problems.add("node %s cannot judge: %s".formatted(state.presence().self(), ahead)));
    Map<PartitionId, NodeId> leaders = new HashMap<>();
    Consumer<Majority> note =
        majority -> {
          majority
              .doubting(doubtful)
              .withDisks(disks)
              .withStopping(stopping)
              .problem(without)
              .ifPresent(problems::add);
          majority.leaderNode().ifPresent(node -> leaders.put(majority.partition().id(), node));
        };
    CompletionStage<?> told = askForFacts();
    CompletionStage<?> done = state.isLarge() ? told : CompletableFuture.completedStage(partitions);
    for (int from = 0; from < partitions.size(); from += BATCH.get()) {
      List<MappedPartition> batch =
          partitions.subList(from, Math.min(from + BATCH.get(), partitions.size()));
      done =
          done.thenComposeAsync(
                  before -> all(batch.stream().map(this::judge)), OwnActors.executor(system))
              .thenAcceptBoth(told, (judged, facts) -> judged.forEach(note));
    }
    return done.thenApplyAsync(
        last -> {
          if (hasOldMap && !without.isEmpty()) { // The map may lack a partition that needs them.
            problems.add("node %s cannot judge: its map lags".formatted(state.presence().self()));
          }
          return new ClusterReadiness(problems, leaders);
        },
        ProcessEnvironment.of(system).executor());
  }

  /**
   * In a small cluster, only the facts of the node itself are needed, and not those of its
   * replicas.
   */
  private CompletionStage<?> askForFacts() {
    boolean isLarge = state.isLarge();
    Optional<PartitionId> only = isLarge ? Optional.empty() : Optional.of(ClusterMap.SYSTEM);
    return RollCall.ofPresent(state, map)
        .ask(
            node -> new FactsInquiry(system, state, addresses, node, only).ask(),
            isLarge ? this::takeInAtRest : this::takeIn);
  }

  private void takeInAtRest(NodeId node, NodeAnswer answer) {
    Map<PartitionId, PartitionStatus> statuses = new HashMap<>();
    answer.facts().replicas().stream()
        .map(ReplicaFacts::status)
        .filter(status -> status.deferred() || status.asleep())
        .forEach(status -> statuses.put(status.partition(), status));
    atRest.put(node, statuses);
    takeIn(node, answer);
    // Without its facts, nothing shows that the store of a node is whole.
    if (answer.kind() != NodeAnswer.Kind.TOLD
        || answer.facts().disk().filter(disk -> !disk.doubtfulEnd().isEmpty()).isPresent()) {
      doubtful.add(node);
    }
  }

  private void takeIn(NodeId node, NodeAnswer answer) {
    disks.put(node, DiskRoom.of(answer));
    if (answer.facts().life().mapVersion() > Math.max(0, map.version())) {
      hasOldMap = true;
    }
    if (answer.facts().life().stopping()) {
      stopping.add(node);
    }
  }

  /** Empty unless all replicas that can answer rest alike: their nodes told at different times. */
  private Optional<Majority> judgeAtRest(MappedPartition partition) {
    List<PartitionStatus> told = new ArrayList<>();
    for (MappedReplica replica : partition.replicas()) {
      PartitionStatus status = atRest.getOrDefault(replica.node(), Map.of()).get(partition.id());
      if (status != null) {
        told.add(status);
      } else if (state.presence().isPresent(replica.node())) {
        return Optional.empty();
      }
    }
    boolean alike =
        told.stream().map(each -> List.of(each.term(), each.commitIndex())).distinct().count() == 1;
    return alike ? Optional.of(Majority.of(partition, told)) : Optional.empty();
  }

  private CompletionStage<Majority> judge(MappedPartition partition) {
    Optional<Majority> resting = judgeAtRest(partition);
    if (resting.isPresent()) {
      return CompletableFuture.completedStage(resting.get());
    }
    return glance(partition, PATIENCE).thenCompose(seen -> lookAgain(seen, LOOKS, now()));
  }

  /** Asks the replicas of one partition once. */
  CompletionStage<Majority> glance(MappedPartition partition, Duration patience) {
    return ask(partition, patience, replica -> state.presence().isPresent(replica.node()))
        .thenApply(answers -> Majority.of(partition, answers));
  }

  private long now() {
    return ProcessEnvironment.of(system).nanoTime();
  }

  /** On a slow network a single look can take seconds, so the looks also have a time limit. */
  private CompletionStage<Majority> lookAgain(Majority seen, int looks, long since) {
    CompletionStage<Majority> known = CompletableFuture.completedStage(seen);
    boolean isLate = now() - since > PATIENCE.toNanos();
    if (looks == 0
        || isLate
        || !seen.isCatchingUp()
        || seen.withStopping(stopping).problem(without).isEmpty()) {
      return known;
    }
    return known
        .thenComposeAsync(
            last ->
                ask(
                    last.partition(),
                    PATIENCE,
                    replica -> last.statuses().containsKey(replica.id())),
            later)
        .thenCompose(answers -> lookAgain(seen.with(answers), looks - 1, since));
  }

  private CompletionStage<List<PartitionStatus>> ask(
      MappedPartition partition, Duration patience, Predicate<MappedReplica> mayAnswer) {
    return all(partition.replicas().stream()
            .filter(mayAnswer)
            .map(each -> describe(partition, each, patience)))
        .thenApply(answers -> answers.stream().flatMap(Optional::stream).toList());
  }

  private CompletionStage<Optional<PartitionStatus>> describe(
      MappedPartition partition, MappedReplica replica, Duration patience) {
    MappedNode node = Objects.requireNonNull(map.node(replica.node()));
    return StatusQuestion.tryAsk(
        addresses.replica(node, partition, replica.id()), patience, system);
  }

  static <T> CompletionStage<List<T>> all(Stream<CompletionStage<T>> stages) {
    List<CompletableFuture<T>> begun = stages.map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(begun.toArray(CompletableFuture[]::new))
        .thenApply(done -> begun.stream().map(CompletableFuture::join).toList());
  }
}
