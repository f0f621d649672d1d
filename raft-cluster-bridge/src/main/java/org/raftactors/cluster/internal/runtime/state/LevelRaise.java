package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.Done;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.monitoring.ThrottledLog;
import org.slf4j.LoggerFactory;

/**
 * Raises the map of an upgraded, restored or recovered cluster to {@link #LEVEL}. A node runs its
 * replicas only when it knows that all members read that level, so this merely records the fact: it
 * writes each member's level into the map, and then the cluster's level. {@link MapChanges} holds
 * back all other changes until then.
 *
 * <p>Every node does this, as part of its actor. Nothing here is durable. Each step follows from
 * the present map, so any node can go on after a crash.
 */
public final class LevelRaise {

  /** The format level that this release writes without asking. */
  public static final int LEVEL = 8;

  private static final Duration PATIENCE = Duration.ofSeconds(5);

  /** Intervals for which a running node may write its level, and with it its zone, by itself. */
  private static final int OWN_INTERVALS = 8;

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(LevelRaise.class));
  private final NodeState state;
  private final Addresses addresses;
  private final MapChanges changes;
  private final Function<ClusterMap, Optional<SystemCommand>> introduction;
  private CompletableFuture<?> step = CompletableFuture.completedFuture(Done.getInstance());
  private final AtomicLong intervals = new AtomicLong();

  /**
   * For one node.
   *
   * @param introduction gives the command that writes this node's address, zone and level, unless
   *     the map has them
   */
  public LevelRaise(
      NodeState state,
      Addresses addresses,
      MapChanges changes,
      Function<ClusterMap, Optional<SystemCommand>> introduction) {
    this.state = state;
    this.addresses = addresses;
    this.changes = changes;
    this.introduction = introduction;
  }

  /** Takes the steps that are possible now. To be called at each interval while replicas run. */
  public void tick() {
    ClusterMap map = state.map();
    if (map.version() < 1 || map.level() >= LEVEL) {
      return;
    }
    intervals.incrementAndGet();
    if (step.isDone()) {
      step = advance();
    }
  }

  private CompletableFuture<Done> advance() {
    ClusterMap map = state.map();
    if (next(map).isEmpty()) {
      return CompletableFuture.completedFuture(Done.getInstance());
    }
    return changes
        .changeAtAnyLevel(this::next, PATIENCE)
        .toCompletableFuture()
        .thenCompose(
            answer -> {
              report(answer);
              return state.map().version() > map.version()
                  ? advance()
                  : CompletableFuture.completedFuture(Done.getInstance());
            });
  }

  private void report(SystemAnswer answer) {
    if (answer instanceof SystemAnswer.Refused refused) {
      log.warn("the cluster cannot rise to format level {} yet: {}", LEVEL, refused.text());
    } else if (state.map().level() >= LEVEL) {
      log.info("the cluster has risen to format level {}", LEVEL);
    }
  }

  private Optional<SystemCommand> next(ClusterMap map) {
    if (map.level() >= LEVEL) {
      return Optional.empty();
    }
    List<MappedNode> lower =
        map.nodes().stream()
            .filter(node -> node.standing() != NodeStanding.GONE && node.level() < LEVEL)
            .toList();
    if (lower.isEmpty()) {
      return Optional.of(new SystemCommand.RaiseLevel(map.version(), LEVEL));
    }
    return introduction
        .apply(map)
        .or(
            () ->
                lower.stream()
                    .filter(
                        it ->
                            intervals.get() > OWN_INTERVALS || !state.presence().isPresent(it.id()))
                    .findFirst()
                    .map(addresses::withAddress)
                    .map(it -> it.at(it.host(), it.port(), LEVEL))
                    .map(it -> new SystemCommand.PutNode(map.version(), it)));
  }
}
