package org.raftactors.cluster.internal.operations.partitions;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.runtime.state.MapListeners;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One listener of the application. It begins with a map that the system partition has confirmed,
 * since a node goes through older ones after its start. It keeps the map of its last event and no
 * queue. Nothing of it is durable.
 */
public final class PartitionFeed implements ClusterPartitions.Subscription {

  private static final Logger logger = LoggerFactory.getLogger(PartitionFeed.class);
  private static final Duration PAUSE = Duration.ofMillis(250);

  private final ProcessEnvironment process;
  private final Executor executor;
  private final Consumer<PartitionEvent> listener;
  private final CompletableFuture<Done> closed = new CompletableFuture<>();
  private @Nullable ClusterMap told;

  /** Makes a feed that has not begun. */
  public PartitionFeed(
      ProcessEnvironment process, Executor executor, Consumer<PartitionEvent> listener) {
    this.process = process;
    this.executor = executor;
    this.listener = listener;
  }

  /**
   * Asks for the latest map until there is one or the node stops, and follows the maps from it on.
   */
  public void begin(
      NodeState state, Supplier<CompletionStage<ClusterMap>> latest, MapListeners maps) {
    if (!closed.isDone() && !state.stopped().isDone()) {
      var unused =
          latest
              .get()
              .whenComplete(
                  (first, notYet) -> {
                    if (notYet == null) {
                      maps.follow(
                          this::execute,
                          map -> tell(map.version() < first.version() ? first : map),
                          closed);
                    } else {
                      process.delayed(PAUSE).execute(() -> begin(state, latest, maps));
                    }
                  });
    }
  }

  /** An executor that refuses must not keep the map from other listeners. */
  private void execute(Runnable call) {
    try {
      executor.execute(call);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      close();
      logger.warn("A subscription to the partitions ends, since its executor refuses it", e);
    }
  }

  private void tell(ClusterMap map) {
    Optional<PartitionEvent> event =
        told == null ? Optional.of(PartitionViews.first(map)) : PartitionViews.between(told, map);
    told = map;
    if (!closed.isDone()) {
      event.ifPresent(listener);
    }
  }

  @Override
  public void close() {
    closed.complete(Done.getInstance());
  }
}
