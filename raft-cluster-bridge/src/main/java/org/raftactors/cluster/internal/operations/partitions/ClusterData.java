package org.raftactors.cluster.internal.operations.partitions;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.runtime.state.MapChanges;

/**
 * Small texts of the application that concern the whole cluster, such as a feature switch. They are
 * kept in the system partition, so they are not part of a backup. There is room for 1,000 keys of
 * 251 characters, with values of 4,096. Obtained from {@link
 * org.raftactors.cluster.RaftCluster#data()}.
 */
public final class ClusterData {

  private final Supplier<Optional<MapChanges>> changes;

  public ClusterData(Supplier<Optional<MapChanges>> changes) {
    this.changes = changes;
  }

  /**
   * Reads a key, linearizably.
   *
   * @param key any text
   * @return its value; fails with a {@link java.util.concurrent.TimeoutException} while the system
   *     partition has no leader, and with an {@link IllegalStateException} before this node's start
   */
  public CompletionStage<Optional<String>> get(String key) {
    return changes
        .get()
        .map(started -> started.latest(ChangeOutcomes.PATIENCE))
        .orElseGet(
            () ->
                CompletableFuture.failedStage(
                    new IllegalStateException(ChangeOutcomes.NOT_STARTED)))
        .thenApply(map -> Optional.ofNullable(map.settings().get(ClusterMap.APPLICATION + key)));
  }

  /**
   * Sets a key, at most once.
   *
   * @param key any text
   * @param value an empty one removes the key
   * @return the decision
   */
  public CompletionStage<ClusterChange> put(String key, String value) {
    return ChangeOutcomes.of(
        changes.get(),
        started ->
            started.changeOnce(
                map ->
                    new SystemCommand.PutSetting(
                        map.version(), ClusterMap.APPLICATION + key, value),
                ChangeOutcomes.PATIENCE));
  }
}
