package org.raftactors.cluster.internal.client.plain;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.ProposalResult;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.routing.BatchReplies;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.LeaderListener;
import org.raftactors.cluster.internal.client.routing.LeaderSearch;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.cluster.internal.client.routing.PipelineTimer;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.client.routing.WriteLink;
import org.raftactors.cluster.internal.client.routing.WriteWay;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.network.clientlink.LeaderNews.Elected;
import org.raftactors.internal.support.requests.ProposeBatch;
import org.raftactors.internal.support.tracing.TracedPayloads.Traces;

/**
 * One client's way to one {@link Owner}: runs a {@link ProposalPipeline}, guarded by this object's
 * lock. Sending happens under the lock, so that proposals leave in their order; answers are handed
 * to their futures outside of it.
 *
 * <p>When the map has another owner, it <b>retires</b>: it sends nothing more, and holds its
 * proposals until those in flight are answered, for {@code suspect-after} at most. Then {@link
 * Routing} has it <b>release</b> them, in their order.
 */
final class PartitionClient {

  private static final long NEVER = Long.MAX_VALUE;

  final Owner owner;

  private final ClientEnvironment environment;
  private final PartitionId partition;
  private final Runnable releasable;
  private final ProposalPipeline pipeline;
  private final PipelineTimer timer;
  private final LeaderSearch search;
  private final LeaderListener listener;
  private final GivenUpBatches givenUp;
  private long mapVersion;
  private ReplicaId nearest;

  /** True if that one is on this node. If not, it may be silent, and another one is asked then. */
  private boolean hosted;

  private List<Runnable> completions = new ArrayList<>();
  private boolean closed;

  /** Time until which it holds proposals back; {@link #NEVER} unless it has retired. */
  private long holdUntil = NEVER;

  private boolean released;

  /** True if the messages in flight went to a process that has lost its link and its leadership. */
  private boolean isTargetGone;

  /**
   * Makes one that has sent nothing.
   *
   * @param map the map that the partition is from
   * @param releasable called, without the lock, when {@link #release} may have something to do
   */
  PartitionClient(
      ClientEnvironment environment,
      MappedPartition partition,
      ClusterMap map,
      Runnable releasable) {
    this.environment = environment;
    this.partition = partition.id();
    this.owner = Owner.of(partition, map);
    this.releasable = releasable;
    this.mapVersion = map.version();
    this.nearest = environment.standIns().nearest(partition);
    this.hosted = environment.routes().isHere(partition);
    this.givenUp = new GivenUpBatches(environment.replies());
    this.timer = new PipelineTimer(environment, this::ring);
    this.search = new LeaderSearch(environment, partition.id(), this::sawLeader);
    this.listener =
        new LeaderListener(environment, partition.id(), news -> step(() -> elected(news)));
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
   * Proposes a command. Returns completions, to be run without a lock; null if it takes no more.
   */
  synchronized @Nullable Runnable propose(PendingProposal proposal) {
    if (released) {
      return null;
    }
    return step(
        () -> {
          pipeline.submit(proposal, environment.now()); // not before the last tick
          if (closed) {
            pipeline.close();
          }
        });
  }

  /** Proposes several that leave together, before its release. Returns completions. */
  Runnable proposeAll(List<PendingProposal> proposals) {
    return step(
        () -> {
          long now = environment.now();
          proposals.forEach(proposal -> pipeline.add(proposal, now));
          if (closed) {
            pipeline.close();
          } else {
            pipeline.flush(now);
          }
        });
  }

  /** Looks at the map. Returns completions. */
  Runnable follow() {
    return step(() -> {});
  }

  /**
   * Gives up the proposals that wait, and takes no more.
   *
   * @param waiting gets them
   * @return true if nothing is in flight either, so that no more can come to wait
   */
  synchronized boolean release(List<PendingProposal> waiting) {
    released = true;
    waiting.addAll(pipeline.takeWaiting());
    listener.listen(!pipeline.isIdle());
    return !pipeline.awaitsAnswers();
  }

  /** Tells whether it has retired, and need not hold proposals any more. Once true it stays so. */
  synchronized boolean mayRelease() {
    return holdUntil != NEVER && (!pipeline.awaitsAnswers() || environment.now() >= holdUntil);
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
    if (pipeline.leader().isEmpty()) {
      environment.leaders().forget(partition);
    }
    ReplicaId standIn = pipeline.takeStandIn();
    if (standIn != null && !hosted) {
      environment.standIns().served(partition, standIn);
    }
    boolean over = holdUntil != NEVER && mayRelease();
    if (over) {
      completions.add(0, releasable);
    }
    listener.listen(!pipeline.isIdle());
    timer.arm(closed ? NEVER : Math.min(over ? NEVER : holdUntil, pipeline.nextDeadline()));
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
      ReplicaId next = environment.standIns().nearest(present);
      isNew |= !next.equals(nearest);
      nearest = next;
      hosted = environment.routes().isHere(present);
      givenUp.follow(present);
    }
    if (isNew) {
      mapVersion = map.version();
      pipeline.follow(nearest, hosted);
      if (holdUntil == NEVER && !owner.isIn(map)) {
        pipeline.retire();
        holdUntil = environment.now() + environment.settings().suspectAfter().toNanos();
      }
    }
  }

  private Runnable ring() {
    return step(
        () -> {
          timer.rang();
          pipeline.tick(environment.now());
        });
  }

  private final class Effects implements PipelineEffects, WriteLink.Waiter {

    /** The number of messages that are not settled. */
    private int unsettled;

    /** The node through which these messages went; null once a message could not follow them. */
    private @Nullable Address way;

    private final WriteWay transport = new WriteWay(environment, partition);

    @Override
    public boolean hasRoom(ReplicaId to) {
      return environment.links().hasRoom(owner.replica(environment.routes(), to), this);
    }

    @Override
    public long timeWhenFull(ReplicaId to) {
      return environment.links().timeWhenFull(owner.replica(environment.routes(), to));
    }

    @Override
    public boolean hasChangedWay(ReplicaId to) {
      ActorRef<RaftPartition.Command> replica = owner.replica(environment.routes(), to);
      return replica != null && !replica.path().address().equals(way);
    }

    @Override
    public boolean mayFollow(long bytes) {
      return transport.mayFollow(bytes);
    }

    @Override
    public boolean isWayInDoubt() {
      return transport.isInDoubt();
    }

    @Override
    public boolean isWayBroken() {
      return isTargetGone || transport.isBroken();
    }

    @Override
    public void wake(boolean isSilent) {
      Runnable input =
          () -> {
            pipeline.flush(environment.now());
            if (isSilent && pipeline.waitsOnlyForItsLink()) {
              look();
            }
          };
      environment.inbox().put(() -> step(input));
    }

    /** One proposal goes as a batch, too: an ask would take an actor and a timer of its own. */
    @Override
    public void send(ProposalBatch batch) {
      ActorRef<RaftPartition.Command> replica = owner.replica(environment.routes(), batch.to);
      long fence = owner.fence();
      boolean isAlone = unsettled++ == 0;
      if (isAlone) {
        way = replica == null ? null : replica.path().address();
      }
      // On another way, this message could overtake the earlier messages. So it waits for them.
      if (replica == null || !replica.path().address().equals(way)) {
        way = null;
        ProposalResult<byte[]> no = Rejections.withoutRoute(owner, environment.routes());
        answered(batch, 0, Collections.nCopies(batch.proposals.size(), no));
      } else {
        BatchReplies replies = environment.replies();
        batch.id =
            replies.await(
                givenUp.marksFor(batch.to),
                batch.proposals.size(),
                some -> answered(batch, some.first(), some.results()));
        List<Payload> commands = batch.proposals.stream().map(each -> each.command).toList();
        List<Payload> traced =
            transport.traced(commands, place -> Traces.ofAll(batch.proposals.get(place).trace));
        ProposeBatch message = new ProposeBatch(batch.id, traced, replies.actorFor(replica), fence);
        if (isAlone) {
          transport.choose(batch.to, replica, commands);
        }
        batch.sent = transport.send(replica, message, commands);
      }
    }

    @Override
    public void settled(ProposalBatch batch) {
      unsettled--;
      isTargetGone &= unsettled > 0;
      batch.sent.settled().run();
      if (batch.id != 0) {
        environment.replies().forget(batch.id);
        givenUp.settled(batch);
      }
    }

    @Override
    public void flushSoon() {
      environment.inbox().put(() -> step(() -> pipeline.flush(environment.now())));
    }

    @Override
    public void complete(PendingProposal proposal, ProposalResult<byte[]> result) {
      completions.add(() -> proposal.deliver(result));
    }

    @Override
    public void look() {
      search.askAll();
    }

    @Override
    public void lookHere() {
      search.ask(nearest);
    }

    @Override
    public boolean isReshaping() {
      return environment.isReshaping(partition);
    }

    private void answered(ProposalBatch batch, int first, List<ProposalResult<byte[]>> results) {
      Runnable input =
          () -> {
            batch.sent.arrived().run();
            givenUp.answered(batch, results);
            pipeline.answered(batch, first, results, environment.now());
            pipeline.leader().ifPresent(leader -> environment.leaders().served(partition, leader));
          };
      environment.inbox().put(() -> step(input));
    }
  }

  private void elected(Elected news) {
    ReplicaId target = pipeline.target();
    isTargetGone =
        pipeline.awaitsAnswers()
            && !target.equals(news.leader())
            && environment.routes().hasLostLink(partition, target);
    pipeline.elected(news.leader(), news.term(), environment.now());
  }

  private void sawLeader(ReplicaId leader, PartitionStatus status) {
    boolean itself = status.replica().equals(leader);
    Runnable input = () -> pipeline.sawLeader(leader, status.term(), itself, environment.now());
    environment.inbox().put(() -> step(input));
  }
}
