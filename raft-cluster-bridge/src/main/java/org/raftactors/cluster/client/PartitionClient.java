package org.raftactors.cluster.client;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.Describe;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.ProposeBatch;
import org.raftactors.RaftPartition;
import org.raftactors.RejectReason;
import org.raftactors.WakeUp;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.core.log.Payload;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.core.sleep.WakeCause;

/**
 * One client's way to one partition: runs a {@link ProposalPipeline}, guarded by this object's
 * lock. Sending happens under the lock, so that proposals leave in their order; answers are handed
 * to their futures outside of it. It goes by the map of the cluster: proposals that wait while
 * their keys get another partition are given back.
 */
final class PartitionClient {

  private static final Duration LOOK_TIMEOUT = Duration.ofSeconds(1);
  private static final ProposalResult<byte[]> NO_REPLICA =
      new ProposalResult.Rejected<>(RejectReason.UNAVAILABLE, Optional.empty(), Duration.ZERO);

  private final ClientEnvironment environment;
  private final PartitionId partition;
  private final Consumer<PendingProposal> elsewhere;
  private final ProposalPipeline pipeline;
  private long mapVersion;
  private ReplicaId nearest;

  /** True if that one is on this node. If not, it may be silent, and another one is asked then. */
  private boolean hosted;

  private List<Runnable> completions = new ArrayList<>();
  private long timerAt = Long.MAX_VALUE;
  private @Nullable Cancellable timer;
  private boolean closed;

  /**
   * Makes one that has sent nothing.
   *
   * @param elsewhere takes proposals whose keys belong to another partition by now
   */
  PartitionClient(
      ClientEnvironment environment,
      MappedPartition partition,
      Consumer<PendingProposal> elsewhere) {
    this.environment = environment;
    this.partition = partition.id();
    this.elsewhere = elsewhere;
    this.mapVersion = environment.routes().map().version();
    this.nearest = environment.routes().nearest(partition);
    this.hosted = environment.routes().isHere(partition);
    this.pipeline =
        new ProposalPipeline(
            environment.settings(),
            environment.maxRequestBytes(),
            nearest,
            hosted,
            environment.random(),
            new Effects());
  }

  /**
   * Proposes a command.
   *
   * @param byMap version of the map by which its key belongs here
   */
  void propose(PendingProposal proposal, long byMap) {
    step(() -> {
          if (hasMoved(proposal, byMap)) {
            giveBack(proposal);
            return;
          }
          pipeline.submit(proposal, environment.now()); // not before the last tick
          if (closed) {
            pipeline.close();
          }
        })
        .run();
  }

  /** The same for several that leave together. Returns completions, to be run without a lock. */
  Runnable proposeAll(List<PendingProposal> proposals, long byMap) {
    return step(
        () -> {
          long now = environment.now();
          for (PendingProposal proposal : proposals) {
            if (hasMoved(proposal, byMap)) {
              giveBack(proposal);
            } else {
              pipeline.add(proposal, now);
            }
          }
          if (closed) {
            pipeline.close();
          } else {
            pipeline.flush(now);
          }
        });
  }

  private boolean hasMoved(PendingProposal proposal, long byMap) {
    return byMap != mapVersion && !belongsHere(environment.routes().map(), proposal);
  }

  synchronized Optional<ReplicaId> leader() {
    return pipeline.leader();
  }

  /** A read was not served by this replica. */
  synchronized void doubt(ReplicaId replica) {
    pipeline.doubt(replica);
  }

  /**
   * Answers everything that is under way, and whatever comes afterwards. Returns completions, to be
   * run without a lock.
   */
  Runnable close() {
    return step(
        () -> {
          closed = true;
          pipeline.close();
        });
  }

  /**
   * One input to the pipeline; returns the futures that it completed, to be run without the lock.
   */
  private synchronized Runnable step(Runnable input) {
    followMap();
    input.run();
    armTimer();
    if (completions.isEmpty()) {
      return () -> {};
    }
    List<Runnable> done = completions;
    completions = new ArrayList<>();
    return () -> done.forEach(Runnable::run);
  }

  private void followMap() {
    ClusterMap map = environment.routes().map();
    boolean isNew = map.version() != mapVersion;
    MappedPartition present = isNew || !hosted ? map.partition(partition) : null;
    if (present != null) {
      ReplicaId next = environment.routes().nearest(present);
      isNew |= !next.equals(nearest);
      nearest = next;
      hosted = environment.routes().isHere(present);
    }
    if (isNew) {
      mapVersion = map.version();
      pipeline.follow(nearest, hosted, each -> !belongsHere(map, each)).forEach(this::giveBack);
    }
  }

  private boolean belongsHere(ClusterMap map, PendingProposal proposal) {
    return Routing.partitionOf(proposal, map).id().equals(partition);
  }

  private void giveBack(PendingProposal proposal) {
    completions.add(() -> elsewhere.accept(proposal));
  }

  private void armTimer() {
    long next = closed ? Long.MAX_VALUE : pipeline.nextDeadline();
    if (next >= timerAt) {
      return; // what is armed comes first, and then looks again
    }
    if (timer != null) {
      timer.cancel();
    }
    timerAt = next;
    timer = environment.schedule(Math.max(0, next - environment.now()), this::ring);
  }

  private Runnable ring() {
    return step(
        () -> {
          timerAt = Long.MAX_VALUE;
          timer = null;
          pipeline.tick(environment.now());
        });
  }

  private final class Effects implements PipelineEffects {

    @Override
    public void send(ProposalBatch batch) {
      ActorRef<RaftPartition.Command> replica =
          environment.routes().replica(partition, batch.to).orElse(null);
      if (replica == null) {
        answered(batch, 0, Collections.nCopies(batch.proposals.size(), NO_REPLICA));
      } else if (batch.proposals.size() == 1) {
        sendAlone(batch, replica);
      } else {
        BatchReplies replies = environment.replies();
        batch.id = replies.await(some -> answered(batch, some.first(), some.results()));
        List<Payload> commands = batch.proposals.stream().map(each -> each.command).toList();
        ProposeBatch message = new ProposeBatch(batch.id, commands, replies.actor());
        replica.tell(environment.large().fit(replica, message, environment.maxBatchBytes()));
      }
    }

    /** One hop less on the way back. */
    private void sendAlone(ProposalBatch batch, ActorRef<RaftPartition.Command> replica) {
      PendingProposal proposal = batch.proposals.get(0);
      DirectAsk.<RaftPartition.Command, ProposalResult<byte[]>>ask(
          replica,
          replyTo ->
              environment
                  .large()
                  .fit(
                      replica,
                      new Propose(proposal.command, true, replyTo),
                      proposal.command.length()),
          Duration.ofNanos(Math.max(1, proposal.deadline - environment.now())),
          environment.scheduler(),
          result -> answered(batch, 0, List.of(result)),
          () -> {}); // the pipeline knows the deadline
    }

    @Override
    public void settled(ProposalBatch batch) {
      if (batch.id != 0) {
        environment.replies().forget(batch.id);
      }
    }

    @Override
    public void flushSoon() {
      environment.inbox().put(() -> step(() -> pipeline.flush(environment.now())));
    }

    @Override
    public void complete(PendingProposal proposal, ProposalResult<byte[]> result) {
      completions.add(() -> proposal.answer.complete(result));
    }

    @Override
    public void look() {
      MappedPartition present = environment.routes().map().partition(partition);
      if (present != null) {
        present.replicas().forEach(replica -> describe(replica.id()));
      }
    }

    @Override
    public void lookHere() {
      describe(nearest);
    }

    private void describe(ReplicaId replica) {
      environment
          .routes()
          .replica(partition, replica)
          .ifPresent(
              ref ->
                  DirectAsk.<RaftPartition.Command, PartitionStatus>ask(
                      ref,
                      Describe::new,
                      LOOK_TIMEOUT,
                      environment.scheduler(),
                      PartitionClient.this::described,
                      () -> {}));
    }

    private void answered(ProposalBatch batch, int first, List<ProposalResult<byte[]>> results) {
      environment
          .inbox()
          .put(() -> step(() -> pipeline.answered(batch, first, results, environment.now())));
    }
  }

  private void described(PartitionStatus status) {
    if (status.asleep()) { // it would never notice that its leader hangs
      environment
          .routes()
          .replica(status.partition(), status.replica())
          .ifPresent(replica -> replica.tell(new WakeUp(WakeCause.REQUEST)));
    }
    if (status.leaderPublished() && status.leader().isPresent()) {
      ReplicaId leader = status.leader().get();
      boolean itself = status.replica().equals(leader);
      environment
          .inbox()
          .put(
              () ->
                  step(() -> pipeline.sawLeader(leader, status.term(), itself, environment.now())));
    }
  }
}
