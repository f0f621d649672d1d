package org.raftactors.cluster.internal.operations.balance;

import java.time.Duration;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.Role;
import org.raftactors.TransferLeadership;
import org.raftactors.TransferOutcome;
import org.raftactors.cluster.LeaderTransfer;
import org.raftactors.cluster.LeaderTransfer.Reason;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftLeaders;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.operations.balance.BalanceMessage.Willingness;
import org.raftactors.cluster.internal.operations.partitions.PartitionViews;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.disk.DiskVerdict;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.requests.StartReplica;
import org.slf4j.event.Level;

/**
 * One request to move a leadership. A transfer that fails holds up writes for an election timeout,
 * so every check comes before the leader is asked. Replicas of every release understand the
 * messages. The steps run one after the other, and nothing outlives the request.
 */
public final class TransferRequest {

  /**
   * The parts of a node that transfers use.
   *
   * @param inquiry asks a node whether it may be given a leadership
   */
  public record Means(
      ActorSystem<?> system,
      NodeState state,
      Routes routes,
      Supplier<Optional<MapChanges>> changes,
      Function<MappedNode, CompletionStage<Willingness>> inquiry) {}

  /** Ends the request before the leadership was touched. */
  private static final class Refusal extends RuntimeException {
    private final Reason reason;

    Refusal(Reason reason, String text) {
      super(text, null, false, false);
      this.reason = reason;
    }
  }

  private static final Duration ANSWER = Duration.ofSeconds(2);
  private static final Duration CATCH_UP = Duration.ofSeconds(3);
  private static final Duration ELECTION = Duration.ofSeconds(5);

  /** The pause between two looks, which is also the time by which the successor may lag. */
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final Means means;
  private final RaftLeaders leaders;
  private final ProcessEnvironment process;
  private final PartitionId partition;
  private final NodeId node;
  private volatile boolean mapIsConfirmed;

  public TransferRequest(Means means, RaftLeaders leaders, PartitionId partition, NodeId node) {
    this.means = means;
    this.leaders = leaders;
    this.process = ProcessEnvironment.of(means.system());
    this.partition = partition;
    this.node = node;
  }

  /** Returns the outcome, and never fails. */
  public CompletionStage<LeaderTransfer> run() {
    MapChanges changes = means.changes().get().orElse(null);
    if (changes == null || !means.state().started().isDone() || means.state().stopped().isDone()) {
      return CompletableFuture.completedStage(notRunning());
    }
    return changes
        .latest(ANSWER)
        .handle((map, failure) -> mapIsConfirmed = failure == null)
        .thenComposeAsync(any -> begin(means.state().map()), process.executor())
        .handleAsync(
            (outcome, failure) -> failure == null ? outcome : refused(failure), process.executor());
  }

  private CompletionStage<LeaderTransfer> begin(ClusterMap map) {
    MappedPartition mapped = PartitionViews.find(map, partition).orElse(null);
    MappedNode target = map.node(node);
    if (mapped == null) {
      throw new Refusal(
          Reason.NO_SUCH_PARTITION,
          partition.equals(ClusterMap.SYSTEM)
              ? "p0 is the system partition: to move its leadership off a node, drain that node"
              : "there is no partition " + partition);
    } else if (target == null || target.standing() == NodeStanding.GONE) {
      throw new Refusal(Reason.NO_SUCH_NODE, "there is no node " + node + " in the cluster");
    }
    MappedReplica replica = mapped.replicaOn(node);
    if (replica == null || replica.role() != ReplicaRole.VOTER) {
      throw new Refusal(
          Reason.NOT_A_VOTER,
          "%s is not a voter of %s, whose voters are on %s"
              .formatted(
                  node,
                  partition,
                  mapped.replicas().stream()
                      .filter(each -> each.role() == ReplicaRole.VOTER)
                      .map(MappedReplica::node)
                      .toList()));
    } else if (!means.state().presence().isPresent(node)) {
      throw unreachable();
    }
    return orRefuse(leaders.whenLed(partition, ELECTION), this::leaderless)
        .thenCompose(
            leader ->
                leader.replica().equals(replica.id())
                    ? CompletableFuture.completedStage(new LeaderTransfer.AlreadyLeader(leader))
                    : prepare(leader, replica.id(), target));
  }

  /** A write in flight may end at any moment, so a retry can succeed where a disk hangs. */
  private Refusal refusal(String obstacle) {
    return obstacle.equals(DiskVerdict.HANGING.text())
        ? new Refusal(
            Reason.LAGGING,
            "the replica of %s on %s stores nothing, because that node %s"
                .formatted(partition, node, obstacle))
        : new Refusal(Reason.UNFIT, node + " " + obstacle);
  }

  private CompletionStage<LeaderTransfer> prepare(
      Leadership leader, ReplicaId successor, MappedNode target) {
    if (!target.mayLead()) {
      throw new Refusal(Reason.UNFIT, node + " is drained: undrain it first");
    } else if (target.standing() != NodeStanding.UP) {
      throw new Refusal(
          Reason.UNFIT, node + " is " + target.standing().name().toLowerCase(Locale.ROOT));
    }
    return orRefuse(means.inquiry().apply(target), this::unreachable)
        .thenCompose(
            willing -> {
              if (willing.obstacle().isPresent()) {
                throw refusal(willing.obstacle().get());
              }
              return caughtUp(leader, successor, Long.MAX_VALUE, after(CATCH_UP))
                  .thenCompose(
                      ready ->
                          handOver(
                              leader, successor, willing.holdMillis().map(Duration::ofMillis)));
            });
  }

  /** Waits until the successor has all that the leader had committed at the previous look. */
  private CompletionStage<Done> caughtUp(
      Leadership leader, ReplicaId successor, long committedBefore, long end) {
    CompletionStage<PartitionStatus> ofLeader = orRefuse(status(leader.replica()), this::changing);
    return orRefuse(status(successor), this::unreachable)
        .thenCompose(
            own ->
                ofLeader.thenCompose(
                    leading -> {
                      if (leading.role() != Role.LEADER || leading.term() != leader.term()) {
                        throw changing();
                      }
                      String lag = lag(own, Math.min(committedBefore, leading.commitIndex()));
                      if (lag == null) {
                        return CompletableFuture.completedStage(Done.getInstance());
                      } else if (isOver(end)) {
                        throw new Refusal(
                            Reason.LAGGING,
                            "the replica of %s on %s %s".formatted(partition, node, lag));
                      } else if (own.deferred()) {
                        actor(successor).tell(StartReplica.now());
                      }
                      return pause()
                          .thenCompose(
                              any -> caughtUp(leader, successor, leading.commitIndex(), end));
                    }));
  }

  private static @Nullable String lag(PartitionStatus successor, long committed) {
    long reached = Math.min(successor.appliedIndex(), successor.durableIndex());
    if (successor.state() != PartitionStatus.State.RUNNING || !successor.detail().isEmpty()) {
      return "does not serve: " + successor.detail();
    } else if (reached < committed) {
      return "is lagging: it has reached index %d of %d".formatted(reached, committed);
    }
    return successor.leader().isEmpty() ? "does not hear the leader" : null;
  }

  /** From here on, only the leader's own word can make the outcome a refusal. */
  private CompletionStage<LeaderTransfer> handOver(
      Leadership leader, ReplicaId successor, Optional<Duration> hold) {
    return DirectAsk.<RaftPartition.Command, TransferOutcome>stage(
            actor(leader.replica()),
            replyTo -> new TransferLeadership(Optional.of(successor), replyTo),
            ELECTION,
            means.system())
        .exceptionally(silence -> TransferOutcome.TIMED_OUT)
        .thenComposeAsync(
            outcome ->
                switch (outcome) {
                  case IN_PROGRESS -> CompletableFuture.completedStage(refused(changing()));
                  case DONE, ALREADY_LEADER, NOT_LEADER, NO_SUCH_VOTER, TIMED_OUT ->
                      nextLeader(leader, after(ELECTION))
                          .thenApply(next -> outcome(next, successor, hold));
                },
            process.executor())
        .exceptionally(
            failure ->
                new LeaderTransfer.Unknown(
                    "the leader of %s was asked to hand over to %s, but no leader was seen afterwards"
                        .formatted(partition, node)));
  }

  /** Returns the leader of a later term, or the former leader if it still leads at the end. */
  private CompletionStage<Leadership> nextLeader(Leadership former, long end) {
    Duration left = Duration.ofNanos(Math.max(ANSWER.toNanos(), end - process.nanoTime()));
    return leaders
        .whenLed(partition, left)
        .thenCompose(
            leader ->
                leader.term() > former.term() || isOver(end)
                    ? CompletableFuture.completedStage(leader)
                    : pause().thenCompose(any -> nextLeader(former, end)));
  }

  private LeaderTransfer outcome(Leadership next, ReplicaId successor, Optional<Duration> hold) {
    if (next.replica().equals(successor)) {
      Monitor.get(means.system())
          .report(
              Level.INFO, "moved the leadership of %s to %s on request".formatted(partition, node));
      return new LeaderTransfer.Done(next, hold);
    }
    String leader =
        Optional.ofNullable(means.state().map().partition(partition))
            .map(mapped -> mapped.replica(next.replica()))
            .map(replica -> replica.node().value())
            .orElse("another node");
    return new LeaderTransfer.Unknown(
        "%s has not taken over %s in time, but may still do so: %s leads now"
            .formatted(node, partition, leader));
  }

  /** A node that is cut off cannot tell its own trouble from the trouble of other nodes. */
  private LeaderTransfer refused(Throwable failure) {
    if (!(causeOf(failure) instanceof Refusal refusal)) {
      return means.state().stopped().isDone()
          ? notRunning()
          : new LeaderTransfer.Refused(
              Reason.UNAVAILABLE, "the leader was not asked: " + causeOf(failure).getMessage());
    }
    return mapIsConfirmed
        ? new LeaderTransfer.Refused(refusal.reason, String.valueOf(refusal.getMessage()))
        : new LeaderTransfer.Refused(
            Reason.UNAVAILABLE,
            "%s does not reach the system partition, so ask another node. As far as it knows, %s"
                .formatted(means.state().presence().self(), refusal.getMessage()));
  }

  private static LeaderTransfer notRunning() {
    return new LeaderTransfer.Refused(
        Reason.UNAVAILABLE,
        "the node that was asked has not started, or has stopped: ask another node");
  }

  private Refusal unreachable() {
    return new Refusal(Reason.UNREACHABLE, node + " does not answer");
  }

  private Refusal leaderless() {
    return new Refusal(
        Reason.NO_LEADER, partition + " has no leader: the command `explain` says why");
  }

  private Refusal changing() {
    return new Refusal(Reason.BUSY, "the leader of " + partition + " is changing: try again");
  }

  /** Turns silence into a refusal, and leaves the thread that has delivered the answer. */
  private <T> CompletionStage<T> orRefuse(CompletionStage<T> answer, Supplier<Refusal> silence) {
    return answer.handleAsync(
        (value, failure) -> {
          if (failure == null) {
            return value;
          }
          throw causeOf(failure) instanceof TimeoutException
              ? silence.get()
              : new CompletionException(causeOf(failure));
        },
        process.executor());
  }

  private static Throwable causeOf(Throwable failure) {
    return Objects.requireNonNull(Stages.cause(failure));
  }

  private CompletionStage<PartitionStatus> status(ReplicaId replica) {
    return StatusQuestion.ask(actor(replica), ANSWER, means.system());
  }

  private ActorRef<RaftPartition.Command> actor(ReplicaId replica) {
    return means
        .routes()
        .replica(partition, replica)
        .orElseThrow(
            () ->
                new Refusal(
                    Reason.BUSY, "the replicas of " + partition + " are changing: try again"));
  }

  private CompletionStage<Done> pause() {
    return process.completeOnTimeout(new CompletableFuture<>(), Done.getInstance(), PAUSE);
  }

  private long after(Duration time) {
    return process.nanoTime() + time.toNanos();
  }

  private boolean isOver(long end) {
    return process.nanoTime() - end >= 0;
  }
}
