package org.raftactors.internal.actor;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.LeaderWork;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.commands.stream.OpenStreams;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.BackOff;

/**
 * Parent of the actors of one {@link LeaderWork}. At each notice it compares a partition's worker
 * with the {@link Leaderships} of that moment, so late notices are harmless. A worker runs, drains
 * the streams of a partition that is gone, is stopping, waits for its back-off, or is done. Nothing
 * is durable.
 */
public final class LeaderWorkers {
  /**
   * Lets the actor of a partition that is gone finish its streams.
   *
   * @param isGone true of a partition that was merged away or removed
   * @param longest bound on the time for which its actor is kept
   */
  public record Draining(Predicate<PartitionId> isGone, Duration longest) {
    /** For partitions that never go. */
    public static final Draining NEVER = new Draining(partition -> false, Duration.ZERO);
  }

  private static final Duration DRAINING_POLL = Duration.ofMillis(250);

  private record Changed(PartitionId partition) {}

  private record BackedOff(PartitionId partition) {}

  private static final class Worker {
    final Leadership leadership;
    @Nullable ActorRef<?> actor;
    BackOff backoff;
    long startedAt;
    boolean due = true;
    boolean outdated;
    boolean stopping;
    OptionalLong drainingSince = OptionalLong.empty();

    Worker(Leadership leadership, BackOff backoff) {
      this.leadership = leadership;
      this.backoff = backoff;
    }
  }

  private final ActorContext<Object> context;
  private final ProcessEnvironment process;
  private final TimerScheduler<Object> timers;
  private final PartitionSettings settings;
  private final BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas;
  private final LeaderWork work;
  private final Draining draining;
  private final Leaderships leaderships;
  private final Map<PartitionId, Worker> workers = new HashMap<>();
  private final Map<ActorRef<?>, Worker> byActor = new HashMap<>();

  private LeaderWorkers(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      PartitionSettings settings,
      BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas,
      Draining draining,
      LeaderWork work) {
    this.context = context;
    this.process = ProcessEnvironment.of(context.getSystem());
    this.timers = timers;
    this.settings = settings;
    this.replicas = replicas;
    this.work = work;
    this.draining = draining;
    this.leaderships = Leaderships.get(context.getSystem());
  }

  /**
   * The behavior.
   *
   * @param settings give the back-off
   * @param replicas selects the replicas that count
   * @param draining names the partitions whose actors outlive their leadership
   * @param work makes the actors
   * @param <M> {@link PartitionId}, to have the actor of that partition made anew; or nothing
   * @return a behavior that can be spawned anywhere
   */
  public static <M> Behavior<M> create(
      PartitionSettings settings,
      BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas,
      Draining draining,
      LeaderWork work) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers ->
                        new LeaderWorkers(context, timers, settings, replicas, draining, work)
                            .begin()))
        .narrow();
  }

  private Behavior<Object> begin() {
    ActorRef<Object> self = context.getSelf();
    Consumer<PartitionId> listener = partition -> self.tell(new Changed(partition));
    leaderships.listen(listener);
    return Behaviors.receive(Object.class)
        .onMessage(Changed.class, changed -> reconcile(changed.partition()))
        .onMessage(PartitionId.class, this::renew)
        .onMessage(BackedOff.class, over -> onBackedOff(over.partition()))
        .onSignal(Terminated.class, this::onTerminated)
        .onSignal(
            PostStop.class,
            signal -> {
              leaderships.forget(listener);
              return Behaviors.same();
            })
        .build();
  }

  private Behavior<Object> renew(PartitionId partition) {
    Worker worker = workers.get(partition);
    if (worker != null) {
      worker.outdated = true;
    }
    return reconcile(partition);
  }

  private Behavior<Object> reconcile(PartitionId partition) {
    Leadership wanted =
        leaderships.of(partition).entrySet().stream()
            .filter(each -> replicas.test(partition, each.getKey()))
            .map(Map.Entry::getValue)
            .max(Comparator.comparingLong(Leadership::term))
            .orElse(null);
    Worker old = workers.get(partition);
    if (old != null && (old.outdated || !old.leadership.equals(wanted))) {
      if (old.actor != null) {
        if (!old.stopping && !drains(old)) {
          old.stopping = true;
          context.stop(old.actor);
        }
        return Behaviors.same(); // its successor waits for its termination
      }
      timers.cancel(partition);
      workers.remove(partition);
    }
    if (wanted != null) {
      Worker worker =
          workers.computeIfAbsent(
              partition,
              id ->
                  new Worker(
                      wanted,
                      BackOff.of(settings.restartBackoffMin(), settings.restartBackoffMax())));
      if (worker.due) {
        start(worker);
      }
    }
    return Behaviors.same();
  }

  /** Nobody can read the log of a partition that is gone again, so its streams must finish. */
  private boolean drains(Worker worker) {
    PartitionId partition = worker.leadership.partition();
    if (!draining.isGone().test(partition)
        || !OpenStreams.get(context.getSystem()).follow(partition)) {
      return false;
    }
    long now = process.nanoTime();
    long since = worker.drainingSince.orElse(now);
    worker.drainingSince = OptionalLong.of(since);
    if (now - since >= draining.longest().toNanos()) {
      context
          .getLog()
          .warn(
              "The work {} for {} is stopped {} ms after that partition has gone, although a stream"
                  + " of the partition has not finished. If the work has not reached the seal,"
                  + " rebuild its keys from the state, and raise"
                  + " raft-actors.reshaping.wait-for-readers",
              context.getSelf().path().name(),
              partition,
              draining.longest().toMillis());
      return false;
    }
    timers.startSingleTimer(new Changed(partition), DRAINING_POLL);
    return true;
  }

  private void start(Worker worker) {
    Leadership leadership = worker.leadership;
    ActorRef<Object> actor =
        context.spawn(
            WorkerGuard.around(work, leadership),
            leadership.partition() + "-term-" + leadership.term(),
            Props.empty()); // The work is the application's, and gets its defaults.
    context.watch(actor);
    byActor.put(actor, worker);
    worker.actor = actor;
    worker.due = false;
    worker.startedAt = process.nanoTime();
  }

  private Behavior<Object> onTerminated(Terminated signal) {
    Worker worker = Objects.requireNonNull(byActor.remove(signal.getRef()));
    PartitionId partition = worker.leadership.partition();
    worker.actor = null;
    if (signal instanceof ChildFailed) { // Pekko has logged the cause
      if (process.nanoTime() - worker.startedAt > worker.backoff.longest()) {
        worker.backoff = worker.backoff.reset();
      }
      timers.startSingleTimer(
          partition, new BackedOff(partition), TimerLimit.cut(worker.backoff.duration()));
      worker.backoff = worker.backoff.doubled();
    }
    return reconcile(partition);
  }

  private Behavior<Object> onBackedOff(PartitionId partition) {
    Objects.requireNonNull(workers.get(partition)).due = true;
    return reconcile(partition);
  }
}
