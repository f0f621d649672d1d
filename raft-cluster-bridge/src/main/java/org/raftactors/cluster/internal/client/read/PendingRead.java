package org.raftactors.cluster.internal.client.read;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.WrongGeneration;
import org.raftactors.cluster.internal.client.plain.Routing;
import org.raftactors.cluster.internal.client.routing.Addressed;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.Inbox;
import org.raftactors.cluster.internal.client.routing.LeaderListener;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.client.routing.Retries;
import org.raftactors.cluster.internal.client.routing.RetryPauses;
import org.raftactors.cluster.internal.client.routing.StandIns;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.network.clientlink.ClientLink;
import org.raftactors.internal.network.clientlink.LeaderNews.Elected;
import org.raftactors.internal.support.requests.LocalReader;
import org.raftactors.internal.support.requests.ReadInquiry;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Carries out one read, by a {@link ReadPlan} for the present owner of its key. A map with another
 * owner or other replicas begins a new plan. Guarded by its own lock; completed without it. The
 * first answer to any attempt ends the read, since every attempt was sent after the read had begun.
 *
 * <p>A read that names its partition asks about the keys that the node listed for that partition at
 * the call. It is rejected once the partition has other keys, since the answer would mean something
 * else.
 */
public final class PendingRead extends Addressed {

  /** The parts of a client that its reads use. */
  public record Client(
      ClientEnvironment environment,
      Routing routing,
      LeaseHolders holders,
      OwnReplicas own,
      ReadLink.Table links) {}

  private record Course(Owner owner, List<MappedReplica> replicas, ReadPlan plan) {}

  public final Payload query;
  public final CompletableFuture<ReadResult<byte[]>> answer = new CompletableFuture<>();
  private final Client client;
  private final ClientEnvironment environment;
  private final ReadLevel level;
  private final long began;
  private final long deadline;

  /** The partition that the caller named, as its node listed it; null for a read by key. */
  private final @Nullable MappedPartition listed;

  /** Set before the start if the caller takes a value of this codec in place of its bytes. */
  public @Nullable Codec<?> results;

  private @Nullable Course course;
  private @Nullable LeaderListener listener;

  /** The end of the latest pause, or of the wait for late answers. */
  private @Nullable Cancellable timer;

  /** The latest attempt, and the earlier attempts that may still be answered. */
  private final List<ReadAttempt> attempts = new ArrayList<>(1);

  /** The first replica that has cost this read time, by its silence or by a trouble of its own. */
  private volatile @Nullable ReplicaId failed;

  private volatile boolean hasFailedHere;

  public PendingRead(
      Client client,
      KeySpace keys,
      long position,
      @Nullable MappedPartition listed,
      byte[] query,
      ReadLevel level,
      Duration within) {
    super(keys, position, listed == null ? null : listed.id());
    this.listed = listed;
    this.client = client;
    this.environment = client.environment();
    this.query = Payload.of(query);
    this.level = level;
    this.began = environment.now();
    this.deadline = began + within.toNanos();
  }

  /** Begins a plan unless the present one fits the map. Returns the completion, if there is one. */
  public synchronized Runnable follow() {
    ClusterMap map = environment.routes().map();
    MappedPartition to = destination(map);
    if (to == null) {
      return rejection(Rejections.withoutPartition(environment.routes()));
    } else if (listed != null && !listed.range().equals(to.range())) {
      return rejection(Rejections.of(RejectCause.RANGE_CHANGED));
    } else if (course != null
        && course.owner().isIn(map)
        && course.replicas().equals(to.replicas())) {
      return PendingRead::nothing;
    }

    RetryPauses pauses =
        new RetryPauses(
            environment.settings(), environment.random(), () -> environment.isReshaping(to.id()));
    ReadPlan plan =
        new ReadPlan(
            environment.settings(),
            to.replicas(),
            firstOf(to),
            replica -> environment.standIns().rank(to.id(), replica),
            pauses,
            began,
            deadline);
    stopListening();
    course = new Course(Owner.of(to, map), to.replicas(), plan);
    ReplicaId own =
        level.equals(ReadLevel.LINEARIZABLE)
            ? client.own().toTry(to, environment.leaders().of(to.id()))
            : null;
    if (own == null) {
      return perform(course, plan.proceed(environment.now()));
    }
    listen(course); // Otherwise the next attempt could go to a leader that was just replaced.
    return perform(course, plan.tryBriefly(own, client.own().patience(to.id()), environment.now()));
  }

  private ReplicaId firstOf(MappedPartition to) {
    StandIns standIns = environment.standIns();
    if (level instanceof ReadLevel.Stale stale) {
      return stale.token().isEmpty() ? standIns.nearest(to) : standIns.nearestCurrent(to);
    }
    return client
        .holders()
        .of(to.id(), level)
        .or(() -> environment.leaders().of(to.id()))
        .filter(leader -> standIns.isWell(to, leader))
        .orElseGet(() -> standIns.nearestCurrent(to));
  }

  /**
   * Called once the read has its outcome, so that neither unanswered attempts nor a timer keep it
   * on the heap.
   */
  public synchronized void ended() {
    stopListening();
    attempts.forEach(ReadAttempt::abandon);
    cancelTimer();
  }

  /** A read that stays on this node needs no news, since the replica here rejects it in time. */
  private void listen(Course on) {
    if (listener == null) {
      listener =
          new LeaderListener(environment, on.owner().id(), news -> elected(on.owner(), news));
      listener.listen(true);
    }
  }

  private void stopListening() {
    if (listener != null) {
      listener.listen(false);
      listener = null;
    }
  }

  /**
   * Asks a new leader at once, even if it was asked last: its rejection from before the election
   * may be under way. Earlier attempts may still succeed.
   */
  private synchronized Runnable elected(Owner of, Elected news) {
    Course old = course;
    if (old == null || !old.owner().equals(of)) {
      return PendingRead::nothing;
    }
    cancelTimer();
    course = new Course(of, old.replicas(), old.plan());
    return proceed(course, now -> old.plan().elected(news.leader(), now));
  }

  private void after(long nanos, Inbox.Task task) {
    cancelTimer();
    timer = environment.schedule(nanos, task);
  }

  private void cancelTimer() {
    if (timer != null) {
      timer.cancel();
    }
  }

  private Runnable rejection(Rejection rejection) {
    course = null;
    return () -> answer.complete(rejection.asReadResult());
  }

  private static void nothing() {}

  /** Takes the next step of a plan, unless another has replaced it. */
  @SuppressWarnings("ReferenceEquality") // each course is made once
  private synchronized Runnable proceed(Course on, LongFunction<ReadPlan.Step> step) {
    Runnable followed = follow();
    return on == course ? perform(on, step.apply(environment.now())) : followed;
  }

  private Runnable perform(Course on, ReadPlan.Step step) {
    if (answer.isDone()) {
      return PendingRead::nothing;
    }
    if (step instanceof ReadPlan.Step.Ask ask) {
      ask(on, ask.replica(), ask.timeout(), on.plan().queueTime(ask));
      return PendingRead::nothing;
    }
    if (step instanceof ReadPlan.Step.Pause pause) {
      listen(on);
      after(pause.nanos(), () -> proceed(on, on.plan()::proceed));
      return PendingRead::nothing;
    }
    ReadPlan.Step.Finish finish = (ReadPlan.Step.Finish) step;
    Runnable rejection = () -> answer.complete(finish.result());
    long left = deadline - environment.now();
    if (left > 0
        && Retries.isWorthwhile(finish.result())
        && attempts.stream().anyMatch(ReadAttempt::mayBeAnswered)) {
      after(left, () -> rejection);
      return PendingRead::nothing;
    }
    return rejection;
  }

  private void ask(Course on, ReplicaId to, long patience, long queueTime) {
    Owner owner = on.owner();
    ActorRef<RaftPartition.Command> replica = owner.replica(environment.routes(), to);
    if (replica == null) {
      Rejection none = Rejections.withoutRoute(owner, environment.routes());
      environment.inbox().put(() -> rejected(on, none.asReadResult()));
      return;
    }
    if (replica.path().address().hasGlobalScope()) {
      listen(on);
    }
    ReadAttempt attempt = new ReadAttempt(client, replica, query.length(), patience, deadline);
    for (Iterator<ReadAttempt> all = attempts.iterator(); all.hasNext(); ) {
      ReadAttempt earlier = all.next();
      if (!earlier.mayBeAnswered()) {
        earlier.abandon(); // It may still wait for its turn at the link.
        all.remove();
      }
    }
    attempts.add(attempt);
    attempt.start(new Asked(on, to, replica, queueTime));
  }

  /** The side of this read in one attempt. */
  private final class Asked implements ReadAttempt.Reader {
    private final Course on;
    private final ReplicaId to;
    private final ActorRef<RaftPartition.Command> replica;
    private final long queueTime;
    private final long askedAt = environment.now();

    Asked(Course on, ReplicaId to, ActorRef<RaftPartition.Command> replica, long queueTime) {
      this.on = on;
      this.to = to;
      this.replica = replica;
      this.queueTime = queueTime;
    }

    @Override
    public Read message(ActorRef<Object> replyTo) {
      long fence = on.owner().fence();
      Codec<?> local = replica.path().address().hasLocalScope() ? results : null;
      ActorRef<?> reader = local == null ? replyTo : LocalReader.of(replyTo, local);
      Duration left = Duration.ofNanos(Math.max(0, deadline - environment.now()));
      return new Read(query, level, true, reader, fence, left, Duration.ofNanos(queueTime));
    }

    @Override
    public Read inquiry(ActorRef<Object> replyTo) {
      return ReadInquiry.about(query, replyTo);
    }

    @Override
    public void send(RaftPartition.Command message) {
      int bytes = ((Read) message).query().length();
      ClientLink.Way link =
          bytes < ClientLink.PENDING_BYTES
              ? environment.linkTo(on.owner().id(), to, replica)
              : null;
      if (link == null || !link.offer(replica, message)) {
        replica.tell(environment.large().fit(replica, message, bytes));
      }
    }

    @Override
    public Runnable answered(Object reply, boolean isLate) {
      ReadResult<byte[]> result = outcome(reply);
      boolean isHere = replica.path().address().hasLocalScope();
      boolean isAsSlowAsOwn = false;
      if (result instanceof ReadResult.Answered && level.equals(ReadLevel.LINEARIZABLE)) {
        isAsSlowAsOwn = client.own().served(on.owner().id(), isHere, askedAt);
      } else if (result instanceof ReadResult.Rejected<byte[]> no && isHere) {
        if (no.cause().equals(RejectCause.OVERLOADED)) {
          client.own().delayed(on.owner().id(), askedAt);
        } else {
          client.own().failed(on.owner().id());
        }
      }
      if (result instanceof ReadResult.Rejected<byte[]> no) {
        if (isLate && Retries.isWorthwhile(no)) {
          return PendingRead::nothing; // The plan has moved on.
        } else if (!isHere
            && (Retries.isOfOneReplica(no) || no.reason() == RejectReason.NOT_LEADER)) {
          hasFailed();
        }
        return rejected(on, no);
      }
      if (result instanceof ReadResult.Answered<?> done && level.equals(ReadLevel.LEASE)) {
        client.holders().answered(on.owner().id(), replica, done.token().term());
      }
      if (failed != null && !to.equals(failed) && !(isAsSlowAsOwn && hasFailedHere)) {
        environment.standIns().served(on.owner().id(), to);
      }
      return () -> answer.complete(result);
    }

    @Override
    public Runnable overdue() {
      if (replica.path().address().hasLocalScope()) {
        client.own().delayed(on.owner().id(), askedAt);
      }
      hasFailed();
      client.holders().forget(on.owner().id());
      return proceed(on, on.plan()::lost);
    }

    private void hasFailed() {
      if (failed == null) {
        failed = to;
        hasFailedHere = replica.path().address().hasLocalScope();
      }
      environment.leaders().doubt(on.owner().id(), to);
      client.routing().doubt(on.owner().id(), to);
    }
  }

  @SuppressWarnings("unchecked") // the result was asked for as bytes
  private ReadResult<byte[]> outcome(Object reply) {
    if (reply instanceof WrongGeneration wrong) {
      environment.replies().refused(wrong);
      return Rejections.RESHAPING.asReadResult();
    }
    return Rejections.isForOldMap(reply)
        ? Rejections.RESHAPING.asReadResult()
        : (ReadResult<byte[]>) reply;
  }

  private Runnable rejected(Course on, ReadResult.Rejected<byte[]> rejected) {
    if (rejected.reason() != RejectReason.OVERLOADED) {
      client.holders().forget(on.owner().id());
    }
    return proceed(on, now -> on.plan().rejected(rejected, now));
  }
}
