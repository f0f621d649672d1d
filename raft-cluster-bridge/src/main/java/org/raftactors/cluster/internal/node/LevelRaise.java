package org.raftactors.cluster.internal.node;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Raises the map of an upgraded, restored or recovered cluster to {@link FormatLevel#BASE}. The
 * {@link UpgradeWait} has shown that all nodes read that level, so this only records the fact. Each
 * node writes its level into the map, and then any node raises the cluster's level. All other
 * changes of the map wait for that.
 *
 * <p>Every node does this, as part of its actor. Nothing here is durable. Each step follows from
 * the present map, so any node can go on after a crash.
 */
final class LevelRaise {

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /**
   * Intervals in which each node may write its level by itself, and with it its zone. Replicas move
   * after the raise, so the zones should be in the map by then.
   */
  private static final int OWN_INTERVALS = 8;

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(LevelRaise.class));
  private final NodeState state;
  private final MapChanges changes;
  private final Function<ClusterMap, Optional<SystemCommand>> introduction;
  private CompletableFuture<?> step = CompletableFuture.completedFuture(Done.getInstance());
  private int intervals;
  private volatile boolean writesForOthers;

  /**
   * Makes the part of one node.
   *
   * @param introduction gives the command that writes this node's address, zone and level, unless
   *     the map has them
   */
  LevelRaise(
      NodeState state,
      MapChanges changes,
      Function<ClusterMap, Optional<SystemCommand>> introduction) {
    this.state = state;
    this.changes = changes;
    this.introduction = introduction;
  }

  /** An interval is over. */
  void tick() {
    if (state.map().version() > 0 && !writesForOthers) {
      writesForOthers = ++intervals > OWN_INTERVALS;
    }
    advance();
  }

  /** Takes the steps that are possible now. */
  void advance() {
    if (step.isDone()) {
      step = steps();
    }
  }

  private CompletableFuture<Done> steps() {
    ClusterMap before = state.map();
    if (next(before).isEmpty()) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    return changes
        .changeAtAnyLevel(this::next, PATIENCE)
        .toCompletableFuture()
        .thenCompose(
            answer -> {
              if (answer instanceof SystemAnswer.Refused refused) {
                log.warn("the cluster cannot raise its format level yet: {}", refused.text());
              } else if (state.map().isCurrent()) {
                log.info("the cluster has risen to format level {}", state.map().level());
              }
              return state.map().version() > before.version()
                  ? steps()
                  : CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  private Optional<SystemCommand> next(ClusterMap map) {
    if (map.version() < 1 || map.isCurrent()) {
      return Optional.empty();
    }
    Optional<SystemCommand> towardsLevel =
        state
            .levels()
            .next(map, FormatLevel.BASE)
            .filter(command -> writesForOthers || command instanceof SystemCommand.RaiseLevel);
    return introduction.apply(map).or(() -> towardsLevel);
  }
}
