package org.raftactors.actor;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ChildFailed;
import org.apache.pekko.actor.typed.PostStop;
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
import org.raftactors.snapshot.TimerLimit;

/**
 * Parent of the actors of one {@link LeaderWork}. At each notice it compares a partition's worker
 * with the {@link Leaderships} of that moment, so late notices are harmless. A worker runs, is
 * stopping, waits for its back-off, or is done. Nothing is durable.
 */
public final class LeaderWorkers {
  private record Changed(PartitionId partition) {}

  private record BackedOff(PartitionId partition) {}

  private static final class Worker {
    final Leadership leadership;
    @Nullable ActorRef<?> actor;
    Duration backoff;
    long startedAt;
    boolean due = true;
    boolean outdated;

    Worker(Leadership leadership, Duration backoff) {
      this.leadership = leadership;
      this.backoff = backoff;
    }
  }

  private final ActorContext<Object> context;
  private final TimerScheduler<Object> timers;
  private final PartitionSettings settings;
  private final BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas;
  private final LeaderWork work;
  private final Leaderships leaderships;
  private final Map<PartitionId, Worker> workers = new HashMap<>();
  private final Map<ActorRef<?>, Worker> byActor = new HashMap<>();

  private LeaderWorkers(
      ActorContext<Object> context,
      TimerScheduler<Object> timers,
      PartitionSettings settings,
      BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas,
      LeaderWork work) {
    this.context = context;
    this.timers = timers;
    this.settings = settings;
    this.replicas = replicas;
    this.work = work;
    this.leaderships = Leaderships.get(context.getSystem());
  }

  /**
   * The behavior.
   *
   * @param settings give the back-off
   * @param replicas selects the replicas that count
   * @param work makes the actors
   * @param <M> {@link PartitionId}, to have the actor of that partition made anew; or nothing
   * @return a behavior that can be spawned anywhere
   */
  public static <M> Behavior<M> create(
      PartitionSettings settings,
      BiPredicate<PartitionId, ActorRef<RaftPartition.Command>> replicas,
      LeaderWork work) {
    return Behaviors.<Object>setup(
            context ->
                Behaviors.withTimers(
                    timers -> new LeaderWorkers(context, timers, settings, replicas, work).begin()))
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
        context.stop(old.actor);
        return Behaviors.same(); // its successor waits for its termination
      }
      timers.cancel(partition);
      workers.remove(partition);
    }
    if (wanted != null) {
      Worker worker =
          workers.computeIfAbsent(
              partition, id -> new Worker(wanted, settings.restartBackoffMin()));
      if (worker.due) {
        start(worker);
      }
    }
    return Behaviors.same();
  }

  private void start(Worker worker) {
    Leadership leadership = worker.leadership;
    ActorRef<Object> actor =
        context.spawn(
            WorkerGuard.around(work, leadership),
            leadership.partition() + "-term-" + leadership.term());
    context.watch(actor);
    byActor.put(actor, worker);
    worker.actor = actor;
    worker.due = false;
    worker.startedAt = System.nanoTime();
  }

  private Behavior<Object> onTerminated(Terminated signal) {
    Worker worker = Objects.requireNonNull(byActor.remove(signal.getRef()));
    PartitionId partition = worker.leadership.partition();
    worker.actor = null;
    if (signal instanceof ChildFailed) { // Pekko has logged the cause
      Duration max = settings.restartBackoffMax();
      if (System.nanoTime() - worker.startedAt > max.toNanos()) {
        worker.backoff = settings.restartBackoffMin();
      }
      timers.startSingleTimer(partition, new BackedOff(partition), TimerLimit.cut(worker.backoff));
      Duration doubled = worker.backoff.multipliedBy(2);
      worker.backoff = doubled.compareTo(max) < 0 ? doubled : max;
    }
    return reconcile(partition);
  }

  private Behavior<Object> onBackedOff(PartitionId partition) {
    Objects.requireNonNull(workers.get(partition)).due = true;
    return reconcile(partition);
  }
}
