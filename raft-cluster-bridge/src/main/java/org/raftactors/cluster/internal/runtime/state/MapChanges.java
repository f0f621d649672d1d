package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectReason;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.map.system.SystemQuery;
import org.raftactors.cluster.internal.runtime.state.NotChangedException.Obstacle;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Changes of the cluster's map, from any node. Each is a function of the present map, and asked
 * again for every attempt: so one whose outcome was lost is found to be done, or is made again.
 */
public final class MapChanges {

  /** Between two attempts, and between two looks at the map of this node. */
  private static final Duration PAUSE = Duration.ofMillis(50);

  /** Least time for a retry after a rejection for lack of room: one that is cut off is in doubt. */
  private static final Duration LAST_ATTEMPT = Duration.ofSeconds(2);

  /** Time for leaders with full disks to hand over, after which no further leader is awaited. */
  private static final Duration HAND_OVERS = Duration.ofSeconds(10);

  /** Enough for a node to fetch the map from another node, which {@link MapLag} delays. */
  private static final Duration TO_BORROW = Duration.ofSeconds(15);

  private final ProcessEnvironment process;
  private final NodeState state;
  private final ClientEngine client;
  private final Executor later;

  /**
   * Changes made by one node.
   *
   * @param state knows the map
   * @param client of that node
   */
  public MapChanges(NodeState state, ClientEngine client, ActorSystem<?> system) {
    this.process = ProcessEnvironment.of(system);
    this.state = state;
    this.client = client;
    this.later = process.delayed(PAUSE, OwnActors.executor(system));
  }

  /**
   * Changes the map. This waits until the map {@linkplain ClusterMap#isCurrent is current}.
   *
   * @param change gives the command for a map; empty if that is as it should be
   * @param within time for all attempts
   * @return the decision, which this node's map has taken in by then, as a rule; fails with a
   *     {@link TimeoutException} if it is not known, and then the change may still happen, unless
   *     that is a {@link NotChangedException}
   */
  public CompletionStage<SystemAnswer> change(
      Function<ClusterMap, Optional<SystemCommand>> change, Duration within) {
    return new Request(change, within, true, FormatLevel.BASE).attempt();
  }

  /** The same for the steps that make the map current. */
  public CompletionStage<SystemAnswer> changeAtAnyLevel(
      Function<ClusterMap, Optional<SystemCommand>> change, Duration within) {
    return new Request(change, within, true, 0).attempt();
  }

  /**
   * The same for a command that must not take effect twice, as it would behind somebody else's: it
   * is not proposed again once its outcome is unknown.
   */
  public CompletionStage<SystemAnswer> changeOnce(
      Function<ClusterMap, SystemCommand> change, Duration within) {
    return new Request(change.andThen(Optional::of), within, false, FormatLevel.BASE).attempt();
  }

  /** A map with all changes that were decided before this call. Fails as {@link #change} does. */
  public CompletionStage<ClusterMap> latest(Duration within) {
    return change(map -> Optional.empty(), within).thenApply(confirmed -> state.map());
  }

  /**
   * Waits until the {@linkplain NodeState#routingMap map for requests} lacks no partition, or
   * fails. While the system partition does not answer, any decided map must do.
   */
  public CompletionStage<?> awaitRoutingMap() {
    long end = process.nanoTime() + TO_BORROW.toNanos();
    return compare(state.routingMap(), LAST_ATTEMPT)
        .thenCompose(
            it -> {
              long version = it.orElse(null) instanceof SystemAnswer.Stale old ? old.version() : 1;
              return known(state::routingMap, Math.max(1, version), end);
            })
        .thenAccept(
            isKnown -> {
              if (!isKnown) {
                throw new IllegalStateException("this node lacks the present cluster map");
              }
            });
  }

  /** Asks once whether a map is the present one, as a {@link SystemQuery} does. */
  public CompletionStage<Optional<SystemAnswer>> compare(ClusterMap map, Duration left) {
    byte[] query = SystemMachine.CODECS.query().encode(new SystemQuery(map.version()));
    return client
        .read(map.system(), query, ReadLevel.LINEARIZABLE, left)
        .thenApply(
            outcome ->
                outcome instanceof ReadResult.Answered<byte[]> answered
                    ? Optional.of(decode(answered.result()))
                    : Optional.empty());
  }

  private static SystemAnswer decode(byte[] bytes) {
    return SystemMachine.CODECS.result().decode(bytes, 0, bytes.length);
  }

  /** Raises the level of the cluster, unless it is that high. Fails as {@link #change} does. */
  public CompletionStage<SystemAnswer> raise(int level, Duration within) {
    ClusterMap map = state.map();
    Optional<String> refusal = state.levels().refusal(map, level).filter(any -> map.version() > 0);
    if (map.level() >= level) {
      return CompletableFuture.completedStage(new SystemAnswer.Done(map.version(), 0));
    } else if (refusal.isPresent()) {
      return CompletableFuture.completedStage(
          new SystemAnswer.Refused(SystemAnswer.Reason.LEVEL_TOO_LOW, refusal.get()));
    }
    long began = process.nanoTime();
    return change(present -> state.levels().next(present, level), within)
        .thenCompose(
            step ->
                step instanceof SystemAnswer.Done
                    ? raise(level, within.minusNanos(process.nanoTime() - began))
                    : CompletableFuture.completedStage(step));
  }

  /** A command, and the version of the map for which it was made. */
  private record Proposal(long version, SystemCommand command) {}

  /** One change, with one attempt at a time. */
  private final class Request {
    private final Function<ClusterMap, Optional<SystemCommand>> change;
    private final long began = process.nanoTime();
    private final long end;
    private final boolean repeatable;
    private final int lowestLevel;
    private boolean mayBeDone;

    /** The last proposal with an unknown outcome. It can take effect until the map has changed. */
    private @Nullable Proposal doubtful;

    /** True if the last attempt met a full disk. Retries make its leader hand over. */
    private boolean lacksRoom;

    /** The newest version of the map that the leader has named in a refusal, if any. */
    private long neededVersion = Long.MIN_VALUE;

    Request(
        Function<ClusterMap, Optional<SystemCommand>> change,
        Duration within,
        boolean repeatable,
        int lowestLevel) {
      this.change = change;
      this.end = began + within.toNanos();
      this.repeatable = repeatable;
      this.lowestLevel = lowestLevel;
    }

    CompletionStage<SystemAnswer> attempt() {
      ClusterMap map = state.map();
      Duration left = Duration.ofNanos(end - process.nanoTime());
      if (left.compareTo(lacksRoom ? LAST_ATTEMPT : Duration.ZERO) <= 0
          || (lacksRoom && process.nanoTime() - began > HAND_OVERS.toNanos())
          || (mayBeDone && !repeatable)) {
        return CompletableFuture.failedStage(
            mayBeDone ? inDoubt() : new NotChangedException(obstacle()));
      } else if (map.version() < 1 || map.level() < lowestLevel) {
        return again();
      } else if (doubtful != null && doubtful.version() == map.version()) {
        // The function might now want no change, and its caller would report a false refusal.
        return propose(doubtful, left);
      }
      return change
          .apply(map)
          .map(command -> propose(new Proposal(map.version(), command), left))
          .orElseGet(() -> confirm(map, left));
    }

    private Obstacle obstacle() {
      if (state.map().version() < Math.max(neededVersion, state.routingMap().version())) {
        return Obstacle.OLD_MAP;
      }
      return lacksRoom ? Obstacle.NO_ROOM : Obstacle.NO_LEADER;
    }

    private CompletionStage<SystemAnswer> propose(Proposal proposal, Duration left) {
      SystemCommand command = proposal.command();
      return client
          .propose(ClusterMap.SYSTEM, SystemMachine.CODECS.command().encode(command), left)
          .thenCompose(
              outcome -> {
                if (outcome instanceof ProposalResult.Committed<byte[]> committed) {
                  return decided(decode(committed.result()));
                } else if (outcome instanceof ProposalResult.Rejected<byte[]> rejected
                    && rejected.reason() == RejectReason.TOO_LARGE) {
                  return CompletableFuture.completedStage(
                      new SystemAnswer.Refused(
                          SystemAnswer.Reason.INVALID,
                          "the system partition cannot take the change. " + rejected.detail()));
                }
                mayBeDone |= outcome instanceof ProposalResult.Unknown;
                doubtful = outcome instanceof ProposalResult.Unknown ? proposal : doubtful;
                lacksRoom =
                    outcome instanceof ProposalResult.Rejected<byte[]> refusal
                        && refusal.reason() == RejectReason.NO_SPACE;
                return again();
              });
    }

    /** A map that needs no change may be an old one: this node may be cut off. */
    private CompletionStage<SystemAnswer> confirm(ClusterMap map, Duration left) {
      return compare(map, left).thenCompose(it -> it.map(this::decided).orElseGet(this::again));
    }

    private CompletionStage<SystemAnswer> decided(SystemAnswer answer) {
      if (answer instanceof SystemAnswer.Done done) {
        return known(state::map, done.version(), end).thenApply(known -> answer);
      } else if (answer instanceof SystemAnswer.Stale stale) {
        neededVersion = stale.version();
        return known(state::map, stale.version(), end).thenCompose(known -> attempt());
      }
      return CompletableFuture.completedStage(answer);
    }

    private CompletionStage<SystemAnswer> again() {
      return CompletableFuture.completedFuture(this).thenComposeAsync(Request::attempt, later);
    }
  }

  /** Gives true when a map of this node has that version, or false when the time is over. */
  private CompletionStage<Boolean> known(Supplier<ClusterMap> map, long version, long end) {
    boolean isKnown = map.get().version() >= version;
    return isKnown || process.nanoTime() - end >= 0
        ? CompletableFuture.completedStage(isKnown)
        : CompletableFuture.completedFuture(version)
            .thenComposeAsync(wanted -> known(map, wanted, end), later);
  }

  private static TimeoutException inDoubt() {
    return new TimeoutException(
        "the leader of the system partition has not answered in time: the change may have been"
            + " made, or may still be. Look at the nodes, and ask again if it was not");
  }
}
