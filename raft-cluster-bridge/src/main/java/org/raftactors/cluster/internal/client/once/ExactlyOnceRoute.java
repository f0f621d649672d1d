package org.raftactors.cluster.internal.client.once;

import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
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
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.LaneId;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Request;
import org.raftactors.internal.network.clientlink.LeaderNews.Elected;
import org.raftactors.internal.support.requests.Expired;
import org.raftactors.internal.support.requests.ProposeExactlyOnce;

/**
 * One sender's way to one {@link Owner}: gives an {@link ExactlyOncePipeline} its messages and its
 * timer. Guarded by the sender's lock. Without open calls it does no work.
 */
final class ExactlyOnceRoute implements ExactlyOnceEffects, WriteLink.Waiter {

  final Owner owner;
  final ExactlyOnceCalls calls;
  final LogTime logTime;
  private final ClientEnvironment environment;
  private final BiFunction<ExactlyOnceRoute, Runnable, Runnable> step;
  private final ExactlyOncePipeline pipeline;
  private final PipelineTimer timer;
  private final LeaderSearch search;
  private final LeaderListener listener;
  private final WriteWay transport;
  private MappedPartition partition;
  private @Nullable Address way;
  private long usedAt;
  private boolean flushAsked;

  /**
   * Makes one that has sent nothing.
   *
   * @param step runs an input under the sender's lock, and returns the completions
   */
  ExactlyOnceRoute(
      ClientEnvironment environment,
      MappedPartition partition,
      Owner owner,
      ExactlyOnceCalls calls,
      BiFunction<ExactlyOnceRoute, Runnable, Runnable> step) {
    this.environment = environment;
    this.partition = partition;
    this.owner = owner;
    this.calls = calls;
    this.step = step;
    this.logTime = new LogTime(environment);
    this.timer = new PipelineTimer(environment, () -> step.apply(this, this::ring));
    this.search = new LeaderSearch(environment, partition.id(), this::sawLeader);
    this.listener =
        new LeaderListener(
            environment, partition.id(), news -> step.apply(this, () -> elected(news)));
    this.transport = new WriteWay(environment, partition.id());
    this.pipeline =
        new ExactlyOncePipeline(
            environment.settings(), environment.maxBatchBytes(), environment.random(), calls, this);
  }

  /**
   * Sends a call at once if it is alone, else with those that come until a thread is free. If a
   * callback blocks after its call, the answer or the timer of an earlier call sends that call.
   */
  void add(ExactlyOnceCall call, Request<ExactlyOnceCall> request, long now) {
    boolean alone = calls.isEmpty();
    usedAt = now;
    pipeline.add(call, request, now);
    if (alone) {
      advance();
    } else if (!flushAsked) {
      flushAsked = true;
      environment.inbox().putAfterCallbacks(() -> step.apply(this, this::flush));
    }
  }

  private void flush() {
    flushAsked = false;
    advance();
  }

  /** Notes that its calls come from the former owner of their keys. */
  void inherited(long now) {
    pipeline.inherited(now);
  }

  /** Takes out all open requests, and waits for no answer any more. */
  List<Request<ExactlyOnceCall>> handOver() {
    List<Request<ExactlyOnceCall>> open = calls.handOver();
    advance();
    return open;
  }

  /** Time of the last call. */
  long usedAt() {
    return usedAt;
  }

  /** The lane; null if the sender is no session. */
  @Nullable Lane<ExactlyOnceCall> lane() {
    return calls.channel() instanceof Lane<ExactlyOnceCall> lane ? lane : null;
  }

  /** Asks once that the lane be forgotten. If that is lost, the lane expires. */
  void closeLane() {
    Lane<ExactlyOnceCall> lane = lane();
    LaneId id = lane == null ? null : lane.id();
    if (id != null) {
      List<Payload> close = List.of(Payload.of(new ExactlyOnceEntry.Close(id).encode()));
      replica(pipeline.target()).ifPresent(to -> to.tell(message(0, close, List.of(), () -> true)));
    }
  }

  private ProposeExactlyOnce message(
      long id, List<Payload> entries, List<Long> ends, BooleanSupplier isInTime) {
    return new ProposeExactlyOnce(
        id, entries, environment.replies().actorFor(id, isInTime), owner.fence(), ends);
  }

  /**
   * A leader of release 0.8.0 ignores the ends. So no copy leaves this process after its end has
   * passed by the wall clock, which shows both a pause and a suspension. Remoting asks on any
   * thread.
   */
  private BooleanSupplier isInTime(List<Until> ends) {
    long first = ends.stream().mapToLong(Until::wallMillis).min().orElse(Long.MAX_VALUE);
    return () -> environment.process().currentTimeMillis() < first;
  }

  private void expireByWallClock() {
    calls.expireByWallClock(environment.process().currentTimeMillis());
    advance();
  }

  void advance() {
    pipeline.advance(environment.now());
    afterInput();
  }

  private void afterInput() {
    if (!pipeline.isSureOfTarget()) {
      environment.leaders().forget(partition.id());
    }
    listener.listen(!calls.isEmpty());
    timer.arm(pipeline.nextDeadline());
  }

  private void ring() {
    timer.rang();
    advance();
  }

  private void later(Runnable input) {
    environment.inbox().put(() -> step.apply(this, input));
  }

  @Override
  public void send(ExactlyOnceBatch batch, List<Payload> entries) {
    ActorRef<RaftPartition.Command> replica = replica(batch.to).orElse(null);
    List<Until> ends = lane() == null ? batch.ends() : List.of();
    BooleanSupplier isInTime = isInTime(ends);
    boolean isLate = !isInTime.getAsBoolean();
    if (replica == null || isLate) {
      ProposalResult<byte[]> no = Rejections.withoutRoute(owner, environment.routes());
      answered(batch, 0, Collections.nCopies(entries.size(), no));
      if (isLate) {
        later(this::expireByWallClock);
      }
      return;
    }
    BatchReplies replies = environment.replies();
    batch.id =
        replies.await(0, entries.size(), some -> answered(batch, some.first(), some.results()));
    ProposeExactlyOnce message =
        message(
            batch.id,
            transport.traced(entries, batch::tracesAt),
            ends.stream().map(Until::millis).toList(),
            isInTime);
    // A copy that overtakes others is safe and costs only a retry, so no copy waits for a change of
    // way.
    if (pipeline.messagesInFlight() == 1
        || !replica.path().address().equals(way)
        || !transport.mayFollow(WriteWay.bytesOf(entries))) {
      way = replica.path().address();
      transport.choose(batch.to, replica, entries);
    }
    batch.sent = transport.send(replica, message, entries);
  }

  @Override
  public boolean hasRoom(ReplicaId to) {
    return environment.links().hasRoom(replica(to).orElse(null), this);
  }

  @Override
  public long timeWhenFull(ReplicaId to) {
    return environment.links().timeWhenFull(replica(to).orElse(null));
  }

  @Override
  public void wake(boolean isSilent) {
    later(
        () -> {
          advance();
          if (isSilent && pipeline.waitsOnlyForItsLink()) {
            look(true);
          }
        });
  }

  private void answered(ExactlyOnceBatch batch, int first, List<ProposalResult<byte[]>> results) {
    later(
        () -> {
          batch.sent.arrived().run();
          for (ProposalResult<byte[]> result : results) {
            Expired refusal = Expired.in(result);
            if (refusal != null) {
              logTime.refused(refusal, batch.sentAt);
            }
          }
          pipeline.answered(batch, first, results, environment.now());
          if (pipeline.isSureOfTarget()) {
            environment.leaders().served(partition.id(), pipeline.target());
          }
          ReplicaId standIn = pipeline.takeStandIn();
          if (standIn != null && !environment.routes().isHere(partition)) {
            environment.standIns().served(partition.id(), standIn);
          }
          afterInput();
        });
  }

  @Override
  public void forget(ExactlyOnceBatch batch) {
    batch.sent.settled().run();
    environment.replies().forget(batch.id);
  }

  @Override
  public void look(boolean everywhere) {
    // The nearest replica on another node may be the silent leader itself.
    if (everywhere
        || (pipeline.target().equals(nearest()) && !environment.routes().isHere(partition))) {
      search.askAll();
    } else {
      search.ask(nearest());
    }
  }

  private void elected(Elected news) {
    pipeline.elected(news.leader(), news.term(), environment.now());
    afterInput();
  }

  private void sawLeader(ReplicaId leader, PartitionStatus status) {
    later(
        () -> {
          pipeline.sawLeader(leader, status.term(), environment.now());
          afterInput();
        });
  }

  @Override
  public ReplicaId nearest() {
    return environment.standIns().nearest(mapped());
  }

  @Override
  public boolean isReshaping() {
    return environment.isReshaping(partition.id());
  }

  private MappedPartition mapped() {
    partition =
        Objects.requireNonNullElse(environment.routes().map().partition(partition.id()), partition);
    return partition;
  }

  private Optional<ActorRef<RaftPartition.Command>> replica(ReplicaId id) {
    return environment.routes().forRequests(partition.id(), id);
  }
}
