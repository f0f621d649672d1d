package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.Leadership;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.internal.client.StatusQuestion;
import org.raftactors.cluster.internal.runtime.state.ReplicaFinder;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.requests.StartReplica;
import org.raftactors.internal.support.util.BackOff;

/**
 * One caller's wait for a leader: asks the partition's replicas in rounds, with growing pauses,
 * until its result is complete. Replicas of every release answer. Nothing outlives the wait.
 */
public final class LeaderWait {
  private static final Duration ANSWER_TIMEOUT = Duration.ofSeconds(5);

  private final ActorSystem<?> system;
  private final ProcessEnvironment process;

  private final ReplicaFinder replicas;
  private final PartitionId partition;
  private final Duration stableFor;
  private final Duration within;
  private final LeaderSightings sightings;
  private final long began;
  private final CompletableFuture<Leadership> result = new CompletableFuture<>();

  public LeaderWait(
      ActorSystem<?> system,
      ReplicaFinder replicas,
      PartitionId partition,
      Duration stableFor,
      Duration within) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
    this.began = process.nanoTime();
    this.replicas = replicas;
    this.partition = partition;
    this.stableFor = stableFor;
    this.within = within;
    this.sightings = new LeaderSightings(TimeUnit.NANOSECONDS.convert(stableFor));
  }

  public CompletableFuture<Leadership> begin() {
    round(BackOff.of(Duration.ofMillis(20), Duration.ofMillis(250)));
    return result;
  }

  public void abandon() {
    result.completeExceptionally(new IllegalStateException("the actor system has stopped"));
  }

  private void round(BackOff pause) {
    if (result.isDone()) {
      return;
    }
    long now = process.nanoTime();
    Duration left = within.minusNanos(now - began);
    if (left.isNegative()) {
      String wanted = stableFor.isZero() ? "leader" : "leader that lasted for " + stableFor;
      result.completeExceptionally(
          new TimeoutException(partition + " had no " + wanted + " within " + within));
      return;
    }
    try {
      replicas.all(partition).forEach(replica -> ask(replica, now));
      system
          .scheduler()
          .scheduleOnce(
              shorter(pause.duration(), left),
              () -> round(pause.doubled()),
              OwnActors.executor(system));
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  private void ask(ActorRef<RaftPartition.Command> replica, long now) {
    var unused =
        StatusQuestion.ask(replica, ANSWER_TIMEOUT, system)
            .thenAcceptAsync(
                status -> {
                  if (status.deferred()) {
                    replica.tell(StartReplica.now());
                  }
                  judge(status, now).ifPresent(result::complete);
                },
                OwnActors.executor(system));
  }

  private synchronized Optional<Leadership> judge(PartitionStatus status, long askedAt) {
    return sightings.add(status, askedAt, process.nanoTime());
  }

  private static Duration shorter(Duration one, Duration other) {
    return one.compareTo(other) < 0 ? one : other;
  }
}
