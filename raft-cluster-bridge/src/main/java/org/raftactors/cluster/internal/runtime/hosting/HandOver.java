package org.raftactors.cluster.internal.runtime.hosting;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.runtime.state.Conditions;
import org.raftactors.cluster.internal.runtime.state.Connections;
import org.raftactors.cluster.internal.runtime.state.LeaderPreference.Rank;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.network.remoting.PatientTransfer;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands over leadership of the partitions on this node, so that its stop costs no election. A
 * courtesy within bounds: what cannot be handed over in time is left to an election. Leaders that
 * are awake go first, and only some at once, since thousands of elections would all time out.
 *
 * <p>A node that stops or is drained hands over even if balancing is off. A drain prefers
 * successors that are in the preferred zone and have no slow disk. It continues until the node
 * leads nothing, but the node keeps a partition while no other voter's disk takes writes, or no
 * other voter has good connections to a majority. A stopping node gives up after {@code
 * hand-over-timeout}.
 */
public final class HandOver {

  private static final Logger LOG = LoggerFactory.getLogger(HandOver.class);
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** The number of leadership transfers that are in progress at the same time. */
  private static final StepBound AT_ONCE =
      new StepBound("transfers in a step of a hand-over", 128, 2);

  /** Partitions that get a line of their own in the log. */
  private static final int NAMED_IN_LOG = 16;

  /**
   * The time for the transfer of a leader without a good connection to a majority. Its successor's
   * answers may need longer than an election timeout.
   */
  private static final Duration PATIENCE_ON_A_SLOW_NETWORK = Duration.ofSeconds(8);

  /**
   * A partition that the node's own map lacks is offered in the first turns, and then only rarely.
   * The successor's map may lack it too, and the leadership would go back and forth.
   */
  private static final int EAGER_TURNS = 4;

  private static final int RARE_TURN = 15;

  /** A follower that catches up has at least so many bytes in flight. */
  private static final int FED_BYTES = 8 << 10;

  /**
   * A replica to ask.
   *
   * @param successor empty for the voter that is furthest
   * @param insists false if another voter may take over in place of the successor
   * @param isPatient true if the transfer may last longer than an election timeout
   */
  private record Task(
      PartitionId id,
      ActorRef<RaftPartition.Command> replica,
      Optional<ReplicaId> successor,
      boolean insists,
      boolean isPatient) {

    RaftPartition.Command request(long nanosLeft, ActorRef<TransferOutcome> replyTo) {
      TransferLeadership plain = new TransferLeadership(successor, replyTo);
      long patience = Math.min(nanosLeft, PATIENCE_ON_A_SLOW_NETWORK.toNanos());
      return new PatientTransfer(plain, insists, Duration.ofNanos(isPatient ? patience : 0));
    }
  }

  private final ProcessEnvironment process;
  private final ActorSystem<?> system;
  private final long end;
  private final boolean retries;
  private final Deque<Task> waiting = new ConcurrentLinkedDeque<>();
  private final AtomicInteger handedOver = new AtomicInteger();
  private volatile boolean hasTimedOut;

  private HandOver(ActorSystem<?> system, Duration within, boolean retries) {
    this.process = ProcessEnvironment.of(system);
    this.system = system;
    this.end = process.nanoTime() + within.toNanos();
    this.retries = retries;
  }

  /**
   * Starts it for a node that stops. The other nodes get equal shares of its leaderships, unless
   * their replicas lag.
   *
   * @param keepsSystem true to go on leading the system partition
   * @return completes when it is done, or the time is over; never fails
   */
  public static CompletionStage<Done> beforeStop(
      ActorSystem<?> system, NodeState state, Duration within, boolean keepsSystem) {
    HandOver handOver = new HandOver(system, within, true);
    Map<NodeId, Integer> shares = new HashMap<>();
    for (PartitionStatus leader : leaders(system, state)) {
      PartitionId id = leader.partition();
      if (keepsSystem && id.equals(ClusterMap.SYSTEM)) {
        continue;
      }
      // The leader knows best which voter is furthest, but knows nothing of disks and stops.
      boolean chooses =
          leader.asleep()
              || otherVoters(state, id).stream().anyMatch(voter -> !isFit(state, voter.node()));
      handOver.add(
          state,
          id,
          chooses
              ? successor(
                      state, id, 0, node -> node.mayLead() && isPrompt(state, leader, node.id()))
                  .or(() -> successor(state, id, 0, MappedNode::mayLead))
                  .or(() -> successor(state, id, 0, any -> !leader.asleep()))
              : favorite(state, id, shares),
          chooses);
    }
    return handOver.run().whenComplete((done, never) -> handOver.logRest());
  }

  /**
   * Starts it for a running node that is drained, whose disk takes no writes, or whose own map
   * lacks partitions. Asks each leader once at most, and only if there is a better node.
   *
   * @param turn chooses among the successors: another one each time
   * @return completes when it is done, or the time is over; never fails
   */
  public static CompletionStage<Done> toBetterNodes(
      ActorSystem<?> system, NodeState state, long turn, Duration within) {
    HandOver handOver = new HandOver(system, within, false);
    for (PartitionStatus leader : leaders(system, state)) {
      Optional<ReplicaId> successor = better(state, leader, turn);
      if (successor.isPresent()) {
        handOver.add(state, leader.partition(), successor, true);
      }
    }
    return handOver.run();
  }

  /**
   * Starts it for a node whose network has a trouble. A successor must have a good connection to a
   * majority of the voters. If this node has such a majority too, the successor must also have more
   * good connections, so that no leadership goes back and forth.
   *
   * @param turn chooses among the successors: another one each time
   * @return completes with false if a successor has not taken over in time; never fails
   */
  public static CompletionStage<Boolean> toBetterConnectedNodes(
      ActorSystem<?> system, NodeState state, long turn, Duration within) {
    HandOver handOver = new HandOver(system, within, false);
    Connections connections = state.presence().connections();
    NodeId self = state.presence().self();
    for (PartitionStatus leader : leaders(system, state)) {
      PartitionId id = leader.partition();
      boolean isServed = state.hasConnectedMajority(leader, self);
      if (isServed && feedsANarrowLink(state, leader)) {
        continue;
      }
      int toExceed = isServed ? connections.count(self) : -1;
      Predicate<MappedNode> isBetter =
          node ->
              connections.count(node.id()) > toExceed
                  && state.hasConnectedMajority(leader, node.id())
                  && state.presence().works(id, node.id());
      Optional<ReplicaId> successor =
          successor(state, id, turn, isBetter.and(MappedNode::mayLead))
              .or(() -> isServed ? Optional.empty() : successor(state, id, turn, isBetter));
      if (successor.isPresent()) {
        state
            .replica(id)
            .ifPresent(
                replica -> handOver.waiting.add(new Task(id, replica, successor, true, !isServed)));
      }
    }
    return handOver.run().thenApply(done -> !handOver.hasTimedOut);
  }

  /**
   * Tells whether a leader's own snapshot or entries may be what makes a connection poor. A
   * successor would then get the same trouble, and would send the same data again.
   */
  private static boolean feedsANarrowLink(NodeState state, PartitionStatus leader) {
    Connections connections = state.presence().connections();
    List<ReplicaId> fed =
        leader.peers().stream()
            .filter(peer -> peer.state().equals("SNAPSHOT") || peer.inflightBytes() >= FED_BYTES)
            .map(PartitionStatus.Peer::replica)
            .toList();
    return Stream.ofNullable(state.routingMap().partition(leader.partition()))
        .flatMap(partition -> partition.replicas().stream())
        .filter(replica -> fed.contains(replica.id()))
        .map(MappedReplica::node)
        .filter(node -> state.presence().isPresent(node) && !connections.isDeaf(node))
        .anyMatch(node -> connections.lastingTroubles().contains(node.value()));
  }

  /** Reads samples, which each change of role renews. A candidate may lead when it is asked. */
  private static List<PartitionStatus> leaders(ActorSystem<?> system, NodeState state) {
    Monitor monitor = Monitor.get(system);
    return state.replicas().keySet().stream()
        .flatMap(id -> monitor.replica(id).stream())
        .map(ReplicaSample::status)
        .filter(status -> status.role() == Role.LEADER || status.role() == Role.CANDIDATE)
        .sorted(
            Comparator.comparing(PartitionStatus::asleep).thenComparing(PartitionStatus::partition))
        .toList();
  }

  /**
   * A drain gives way to the service: a drained node leads if no other node accepts writes, or has
   * a good connection to a majority.
   */
  private static Optional<ReplicaId> better(NodeState state, PartitionStatus leader, long turn) {
    PartitionId id = leader.partition();
    NodeId self = state.presence().self();
    Conditions conditions = state.presence().conditions();
    MappedNode own = state.routingMap().node(self);
    boolean isDrained = own != null && !own.mayLead();
    if (acceptsWrites(state, id, self)) {
      Predicate<MappedNode> isNoWorse =
          node ->
              state.hasConnectedMajority(leader, node.id())
                  || !state.hasConnectedMajority(leader, self);
      Predicate<MappedNode> isBetter =
          node -> isDrained || state.presence().works(ClusterMap.SYSTEM, node.id());
      return isDrained || (state.isBorrowed(id) && (turn < EAGER_TURNS || turn % RARE_TURN == 0))
          ? successor(state, id, turn, isNoWorse.and(isBetter).and(MappedNode::mayLead))
          : Optional.empty();
    }
    List<NodeId> voters = state.votersOf(leader);
    long storing =
        voters.stream()
            .filter(node -> state.presence().isPresent(node) && conditions.disk(node).stores())
            .count();
    if (2 * storing <= voters.size()) {
      return Optional.empty(); // this leader still serves reads, and a successor might not
    }
    // The disk of a node that has told nothing yet may be no better.
    Predicate<MappedNode> isKnown = node -> conditions.of(node.id()).isPresent();
    return successor(state, id, turn, node -> node.mayLead() && (isDrained || isKnown.test(node)))
        .or(() -> successor(state, id, turn, isKnown));
  }

  /**
   * Chooses among the voters whose nodes accept writes. Only the first turn avoids slow disks and
   * other zones, since the best node may be unable.
   */
  private static Optional<ReplicaId> successor(
      NodeState state, PartitionId id, long turn, Predicate<MappedNode> wanted) {
    List<MappedReplica> best = bestVoters(state, id, turn, wanted);
    return best.isEmpty()
        ? Optional.empty()
        : Optional.of(best.get(Math.floorMod(turn + id.value(), best.size())).id());
  }

  /** Chooses the voter whose node has the smallest share so far, and adds to that share. */
  private static Optional<ReplicaId> favorite(
      NodeState state, PartitionId id, Map<NodeId, Integer> shares) {
    Optional<MappedReplica> chosen =
        bestVoters(state, id, 0, node -> node.mayLead() && !state.presence().hasLostLink(node.id()))
            .stream()
            .min(Comparator.comparing(voter -> shares.getOrDefault(voter.node(), 0)));
    chosen.ifPresent(voter -> shares.merge(voter.node(), 1, Integer::sum));
    return chosen.map(MappedReplica::id);
  }

  private static List<MappedReplica> bestVoters(
      NodeState state, PartitionId id, long turn, Predicate<MappedNode> wanted) {
    Conditions conditions = state.presence().conditions();
    Map<Rank, List<MappedReplica>> fit = new EnumMap<>(Rank.class);
    for (MappedReplica replica : otherVoters(state, id)) {
      MappedNode node = state.routingMap().node(replica.node());
      if (node != null
          && wanted.test(node)
          && state.presence().isPresent(node.id())
          && !state.presence().connections().isDeaf(node.id())
          && !conditions.isStopping(node.id())
          && acceptsWrites(state, id, node.id())) {
        Rank rank =
            conditions.disk(node.id()).isSlow()
                ? Rank.SLOW
                : state.steering().preference().rank(node);
        fit.computeIfAbsent(turn == 0 ? rank : Rank.PREFERRED, any -> new ArrayList<>())
            .add(replica);
      }
    }
    return fit.values().stream().findFirst().orElse(List.of());
  }

  private static List<MappedReplica> otherVoters(NodeState state, PartitionId id) {
    return Stream.ofNullable(state.routingMap().partition(id))
        .flatMap(partition -> partition.replicas().stream())
        .filter(
            each ->
                each.role() == ReplicaRole.VOTER && !each.node().equals(state.presence().self()))
        .toList();
  }

  /** Tells whether a fit node has all committed entries, so that it can take over at once. */
  private static boolean isPrompt(NodeState state, PartitionStatus leader, NodeId node) {
    List<ReplicaId> current =
        leader.peers().stream()
            .filter(peer -> peer.matchIndex() >= leader.commitIndex())
            .map(PartitionStatus.Peer::replica)
            .toList();
    return isFit(state, node)
        && otherVoters(state, leader.partition()).stream()
            .anyMatch(voter -> voter.node().equals(node) && current.contains(voter.id()));
  }

  private static boolean isFit(NodeState state, NodeId node) {
    Conditions conditions = state.presence().conditions();
    DiskVerdict disk = conditions.disk(node);
    boolean stops = conditions.isStopping(node) && state.presence().isPresent(node);
    return disk.takesWrites() && !disk.isSlow() && !stops;
  }

  /** The system partition may use a part of the disk's reserve. */
  private static boolean acceptsWrites(NodeState state, PartitionId id, NodeId node) {
    DiskVerdict disk = state.presence().conditions().disk(node);
    return id.equals(ClusterMap.SYSTEM) ? disk.stores() : disk.takesWrites();
  }

  private void add(
      NodeState state, PartitionId id, Optional<ReplicaId> successor, boolean insists) {
    state
        .replica(id)
        .ifPresent(replica -> waiting.add(new Task(id, replica, successor, insists, false)));
  }

  private CompletionStage<Done> run() {
    List<CompletableFuture<Done>> lanes =
        Stream.generate(CompletableFuture<Done>::new).limit(AT_ONCE.get()).toList();
    lanes.forEach(this::next);
    return CompletableFuture.allOf(lanes.toArray(CompletableFuture[]::new))
        .thenApply(
            all -> {
              if (handedOver.get() > NAMED_IN_LOG) {
                LOG.info("leadership of {} partitions was handed over", handedOver.get());
              }
              return Done.getInstance();
            });
  }

  /** Asks the next replica, or completes the lane. */
  private void next(CompletableFuture<Done> lane) {
    long left = end - process.nanoTime();
    Task task = left > 0 ? waiting.poll() : null;
    if (task == null) {
      lane.complete(Done.getInstance());
      return;
    }
    var unused =
        DirectAsk.<RaftPartition.Command, TransferOutcome>stage(
                task.replica(),
                replyTo -> task.request(left, replyTo),
                Duration.ofNanos(left),
                system)
            .exceptionally(failure -> TransferOutcome.TIMED_OUT)
            .thenAcceptAsync(outcome -> ended(task, outcome, lane), OwnActors.executor(system))
            .exceptionally(
                systemHasEnded -> {
                  lane.complete(Done.getInstance());
                  return null;
                });
  }

  private void ended(Task task, TransferOutcome outcome, CompletableFuture<Done> lane) {
    if (outcome == TransferOutcome.DONE && handedOver.incrementAndGet() <= NAMED_IN_LOG) {
      LOG.info("leadership of partition {} was handed over", task.id());
    }
    if (outcome == TransferOutcome.TIMED_OUT) {
      hasTimedOut = true;
    }
    boolean mayWorkLater =
        switch (outcome) {
          case DONE, NOT_LEADER, ALREADY_LEADER -> false;
          case NO_SUCH_VOTER -> task.successor().isPresent();
          case IN_PROGRESS, TIMED_OUT -> true;
        };
    if (retries && mayWorkLater) {
      Runnable again =
          () -> {
            waiting.add(new Task(task.id(), task.replica(), Optional.empty(), false, false));
            next(lane);
          };
      var unused = system.scheduler().scheduleOnce(PAUSE, again, OwnActors.executor(system));
    } else {
      next(lane);
    }
  }

  private void logRest() {
    if (waiting.size() > NAMED_IN_LOG) {
      LOG.info("leadership of {} partitions was not handed over in time", waiting.size());
    } else {
      waiting.forEach(
          task -> LOG.info("leadership of partition {} was not handed over in time", task.id()));
    }
  }
}
