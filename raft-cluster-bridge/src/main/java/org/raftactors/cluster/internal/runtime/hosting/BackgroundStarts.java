package org.raftactors.cluster.internal.runtime.hosting;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.actor.lookup.DeferredStart;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.requests.StartReplica;

/**
 * Decides which replicas wait with their start, and starts each of these once, a few per interval:
 * so copies that lag catch up, timers fire, and damage is found. Part of the node's actor; nothing
 * is durable.
 *
 * <p>The replicas of partition 1, of the system partition and of moving partitions never wait, and
 * neither does a replica that has lost its journal. The partitions that have data start first, and
 * the starts slow down while elections take long. All partitions start ten times as fast once
 * leader work is registered, or if the store may have lost its last write. Partitions with data do
 * so once the cluster's format level allows timers, as it always does where calls are made.
 */
final class BackgroundStarts {

  /** Factor of the pace while timers or leader work may wait. */
  private static final int HASTE = 10;

  /** Divisor of the least pace: some partitions may never find a leader. */
  private static final int SLOWEST = 10;

  private record Waiting(PartitionId partition, boolean isNew, boolean isFirstElsewhere) {}

  /** Data first. Each node begins with those that it is to lead, so no two do the same. */
  private static final Comparator<Waiting> ORDER =
      Comparator.comparing(Waiting::isNew)
          .thenComparing(Waiting::isFirstElsewhere)
          .thenComparing(Waiting::partition);

  private final NodeSettings settings;
  private final NodeState state;
  private final TreeSet<Waiting> waiting = new TreeSet<>(ORDER);
  private final BiConsumer<Duration, ActorRef<RaftPartition.Command>> starter;
  private double credit;

  /** The last argument sends a replica {@link StartReplica#now} after a delay. */
  BackgroundStarts(
      NodeSettings settings,
      NodeState state,
      BiConsumer<Duration, ActorRef<RaftPartition.Command>> starter) {
    this.starter = starter;
    this.settings = settings;
    this.state = state;
  }

  /** Tells whether the cluster needs a partition, asked or not. Its formation goes by the first. */
  static boolean isNeeded(MappedPartition partition) {
    return partition.id().value() <= 1 || partition.eager() || partition.isBusy();
  }

  /**
   * Defers a replica that is about to be spawned, if it can wait. One that has lost its journal
   * cannot: it is to be reported.
   *
   * @param hasJournal true if it has run here before
   */
  Optional<DeferredStart> defer(MappedPartition partition, ReplicaSpec spec, boolean hasJournal) {
    if (!state.isLarge() || isNeeded(partition) || state.lost(spec.persistenceId()).isPresent()) {
      return Optional.empty();
    }
    List<MappedReplica> candidates = state.deferred().candidatesOf(partition);
    boolean isFirst = !candidates.isEmpty() && candidates.get(0).id().equals(spec.self());
    boolean isNew = !hasJournal && spec.beginning().equals(LogPosition.ZERO);
    waiting.add(new Waiting(partition.id(), isNew, !isFirst));
    return Optional.of(state.deferred().add(partition.id(), hasJournal));
  }

  /** Starts a replica. Returns false if that was done before. */
  boolean start(PartitionId partition, Duration delay) {
    boolean waits = state.deferred().isWaiting(partition);
    if (waits) {
      state.replica(partition).ifPresent(replica -> starter.accept(delay, replica));
    }
    return waits;
  }

  /**
   * Starts the share of one interval, less one for each replica that starts or elects already.
   *
   * @param active gives the replicas that are not at rest
   */
  void tick(Supplier<List<PartitionStatus>> active) {
    if (waiting.isEmpty()) {
      return;
    }
    boolean mayHoldTimers = !waiting.first().isNew();
    int factor = mayHoldTimers || state.deferred().areAllNeeded() ? HASTE : 1;
    double seconds = settings.helloInterval().toNanos() / 1e9;
    double share = seconds * settings.backgroundStartsPerSecond();
    long unsettled = active.get().stream().filter(BackgroundStarts::isUnsettled).count();
    credit = credit % 1 + Math.max(Math.min(1, share / SLOWEST), share * factor - unsettled);
    // Spread over the interval: a start for a request would queue behind a burst.
    Duration gap = settings.helloInterval().dividedBy(Math.max(1, (long) credit));
    Duration delay = Duration.ZERO;
    while (credit >= 1 && !waiting.isEmpty()) {
      if (start(Objects.requireNonNull(waiting.pollFirst()).partition(), delay)) {
        credit--;
        delay = delay.plus(gap);
      }
    }
  }

  private static boolean isUnsettled(PartitionStatus status) {
    return status.state() == PartitionStatus.State.RESTORING
        || (status.state() == PartitionStatus.State.RUNNING && status.leader().isEmpty());
  }
}
