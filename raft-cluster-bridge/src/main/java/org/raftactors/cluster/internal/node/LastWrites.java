package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.Address;
import org.apache.pekko.actor.CoordinatedShutdown;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.pattern.Patterns;
import org.apache.pekko.util.Timeout;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the nodes serving until all members that stop together have made their last writes.
 * Otherwise the first nodes to finish would take the majority away from the slower members.
 *
 * <p>A process has a marker actor from the first phase of its shutdown until its application's
 * tasks are done. A node looks for these markers with Pekko's {@code Identify}, which every member
 * answers. A node removes its own marker before it waits, so no two nodes wait for each other.
 */
public final class LastWrites {

  private static final Logger LOG = LoggerFactory.getLogger(LastWrites.class);
  private static final String MARKER = "raft-last-writes";
  private static final Duration PAUSE = Duration.ofMillis(200);

  /** A member that does not answer within this time counts as ended. */
  private static final Duration SILENCE = Duration.ofSeconds(2);

  private final ActorSystem<?> system;
  private final ProcessEnvironment process;
  private volatile @Nullable ActorRef<Done> marker;
  private volatile Set<Address> others = Set.of();

  private LastWrites(ActorSystem<?> system) {
    this.system = system;
    this.process = ProcessEnvironment.of(system);
  }

  /**
   * Shows the marker once the shutdown begins.
   *
   * @param others lists the processes to wait for; called before the member leaves its cluster
   */
  public static LastWrites announce(ActorSystem<?> system, Supplier<Set<Address>> others) {
    LastWrites writes = new LastWrites(system);
    CoordinatedShutdown.get(system)
        .addTask(
            CoordinatedShutdown.PhaseBeforeServiceUnbind(), MARKER, () -> writes.begin(others));
    return writes;
  }

  private CompletionStage<Done> begin(Supplier<Set<Address>> list) {
    try {
      marker =
          system.systemActorOf(
              Behaviors.receiveMessage(done -> Behaviors.stopped()), MARKER, OwnActors.PROPS);
    } catch (IllegalStateException terminating) {
      // A typed actor system also runs the phases when it terminates without waiting for them.
      return CompletableFuture.completedStage(Done.getInstance());
    }
    others = list.get();
    return CompletableFuture.completedStage(Done.getInstance());
  }

  /** Removes the own marker, and waits until no other process has a marker or the time is over. */
  public CompletionStage<Done> awaitOthers(Duration within) {
    ActorRef<Done> own = marker;
    if (own != null) {
      own.tell(Done.getInstance());
    }
    long end = process.nanoTime() + within.toNanos();
    return CompletableFuture.allOf(
            others.stream()
                .map(other -> await(other, end).toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .thenApply(all -> Done.getInstance());
  }

  private CompletionStage<Done> await(Address other, long end) {
    if (end - process.nanoTime() <= 0) {
      LOG.warn("The node stops, although the member {} has not finished its shutdown", other);
      return CompletableFuture.completedStage(Done.getInstance());
    }
    // The stage of Pekko's Java method would run its callbacks in the common pool.
    CompletableFuture<Boolean> hasMarker = new CompletableFuture<>();
    system
        .classicSystem()
        .actorSelection(other + "/system/" + MARKER)
        .resolveOne(Timeout.create(SILENCE))
        .onComplete(found -> hasMarker.complete(found.isSuccess()), OwnActors.executor(system));
    return hasMarker
        .thenCompose(
            found ->
                found
                    ? Patterns.after(
                        PAUSE,
                        system.classicSystem().scheduler(),
                        OwnActors.executor(system),
                        () -> await(other, end))
                    : CompletableFuture.completedStage(Done.getInstance()))
        .exceptionally(terminated -> Done.getInstance());
  }
}
