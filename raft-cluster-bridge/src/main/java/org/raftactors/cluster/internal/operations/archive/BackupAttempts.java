package org.raftactors.cluster.internal.operations.archive;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.cluster.internal.operations.backup.BackupFailure;
import org.raftactors.cluster.internal.operations.backup.NodeBackup;
import org.raftactors.cluster.internal.operations.backup.SnapshotSet;
import org.raftactors.cluster.internal.runtime.state.RollCall;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.format.FormatLevel;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.FullDisk;

/**
 * Repeats a {@link BackupCut} until it succeeds or patience ends, and avoids the replicas that have
 * failed. It has a thread of its own, and nothing is durable.
 */
final class BackupAttempts {

  /** The nodes refuse a pause that comes much sooner after the last pause. */
  private static final Duration SPACING = Duration.ofSeconds(1);

  /** The time for which attempts may fail for one reason. */
  private static final Duration PATIENCE = Duration.ofMinutes(1);

  /** The time after which a call that stalls a replica counts as hanging. */
  private static final Duration LONGEST_CALL = Duration.ofMinutes(2);

  /** The time for which no attempt is made while a split, merge or removal is open. */
  private static final Duration FOR_A_PLAN = Duration.ofSeconds(10);

  private static final Duration LOOK_EVERY = Duration.ofMillis(20);

  /** So many attempts are made even if each of them takes longer than the patience. */
  private static final int LEAST_ATTEMPTS = 3;

  /** Attempts at a replica without room. The deletion of an older snapshot may still free some. */
  private static final int MOST_WITHOUT_ROOM = 2;

  private static final String NO_INSTANT = "the pause has given no instant: ";

  /** The reason why an attempt has failed. */
  static final class Obstacle extends Exception {
    private static final long serialVersionUID = 1;

    private final transient @Nullable PartitionId partition;
    private final transient @Nullable NodeId node;
    private final boolean isLasting;

    private Obstacle(
        String text, @Nullable PartitionId partition, @Nullable NodeId node, boolean isLasting) {
      super(text, null, false, false);
      this.partition = partition;
      this.node = node;
      this.isLasting = isLasting;
    }

    static Obstacle lasting(String text) {
      return new Obstacle(text, null, null, true);
    }

    /** The objections of a {@link Cut} begin with their partition, if they have one. */
    static Obstacle ofPause(String objection, Map<PartitionId, NodeId> takers) {
      PartitionId partition =
          takers.keySet().stream()
              .filter(id -> objection.startsWith(id + " "))
              .findAny()
              .orElse(null);
      NodeId taker = partition == null ? null : takers.get(partition);
      return new Obstacle(NO_INSTANT + objection, partition, taker, false);
    }

    static Obstacle ofReplica(PartitionId partition, NodeId node, String text, boolean isLasting) {
      return new Obstacle("no snapshot on node " + node + ": " + text, partition, node, isLasting);
    }

    String text() {
      return Objects.requireNonNull(getMessage());
    }
  }

  private record Failures(int count, String last) {

    boolean ruleOut() {
      return BackupFailure.STUCK.isIn(last)
          || (count >= MOST_WITHOUT_ROOM && FullDisk.isNamedIn(last));
    }
  }

  private final Surroundings node;
  private final ProcessEnvironment process;
  private final BackupKeeper keeper;
  private final Supplier<CompletionStage<ClusterMap>> confirmed;
  private final Duration within;
  private final BooleanSupplier cancelled;
  private final Map<PartitionId, Map<NodeId, Failures>> failures = new HashMap<>();
  private final Map<NodeId, Integer> failuresOfNodes = new HashMap<>();
  private int failedPauses;

  BackupAttempts(
      Surroundings node,
      BackupKeeper keeper,
      Supplier<CompletionStage<ClusterMap>> confirmed,
      Duration within,
      BooleanSupplier cancelled) {
    this.node = node;
    this.process = node.process();
    this.keeper = keeper;
    this.confirmed = confirmed;
    this.within = within;
    this.cancelled = cancelled;
  }

  CompletionStage<SnapshotSet> begin() {
    CompletableFuture<SnapshotSet> result = new CompletableFuture<>();
    var unused =
        process.startThread(
            "raft-backup",
            () -> {
              try {
                result.complete(repeat());
              } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                result.completeExceptionally(e);
              } catch (IOException | RuntimeException | Error e) {
                result.completeExceptionally(e);
              }
            });
    return result;
  }

  private SnapshotSet repeat() throws IOException, InterruptedException {
    Map<Optional<PartitionId>, Long> failingSince = new HashMap<>();
    for (int attempts = 1; ; attempts++) {
      long began = process.nanoTime();
      while (hasPlan() && !isOver(began, FOR_A_PLAN) && !cancelled.getAsBoolean()) {
        process.sleep(LOOK_EVERY);
      }
      try {
        return attempt(node.join(confirmed.get()));
      } catch (Obstacle obstacle) {
        note(obstacle);
        long since =
            failingSince.computeIfAbsent(
                Optional.ofNullable(obstacle.partition), any -> process.nanoTime());
        if (obstacle.isLasting
            || cancelled.getAsBoolean()
            || (attempts >= LEAST_ATTEMPTS && isOver(since, patienceFor(obstacle)))) {
          throw new IOException(describe(obstacle), obstacle);
        }
      }
      // The random part separates two backups that have begun together.
      process.sleep(SPACING.plusMillis(process.random().nextInt(250)));
    }
  }

  private boolean hasPlan() {
    return node.state().map().partitions().all().stream().anyMatch(it -> it.plan().isPresent());
  }

  /** Tells whether a time has passed, or else the longest time that the caller allows. */
  private boolean isOver(long since, Duration time) {
    Duration passed = Duration.ofNanos(process.nanoTime() - since);
    return passed.compareTo(time) >= 0 || passed.compareTo(within) >= 0;
  }

  private Duration patienceFor(Obstacle obstacle) {
    if (hasPlan() || obstacle.text().endsWith(BackupKeeper.BUSY)) {
      return within;
    }
    return BackupFailure.STALLED.isIn(obstacle.text()) ? LONGEST_CALL : PATIENCE;
  }

  private void note(Obstacle obstacle) {
    boolean isOfPause = obstacle.text().startsWith(NO_INSTANT);
    failedPauses += isOfPause ? 1 : 0;
    if (obstacle.partition != null
        && obstacle.node != null
        && !obstacle.text().endsWith(BackupKeeper.BUSY)) {
      failuresOfNodes.merge(obstacle.node, isOfPause ? 0 : 1, Integer::sum);
      failures
          .computeIfAbsent(obstacle.partition, any -> new TreeMap<>())
          .merge(
              obstacle.node,
              new Failures(1, obstacle.text()),
              (old, next) -> new Failures(old.count + 1, next.last));
    }
  }

  private String describe(Obstacle obstacle) {
    PartitionId id = obstacle.partition;
    String plan = hasPlan() ? ". A split, merge or removal has not ended: 'explain' tells why" : "";
    if (id == null) {
      return obstacle.text() + plan;
    }
    List<String> texts = new ArrayList<>();
    failures.getOrDefault(id, Map.of()).values().forEach(each -> texts.add(each.last));
    long stuck =
        texts.stream()
            .filter(it -> BackupFailure.STUCK.isIn(it) || BackupFailure.STALLED.isIn(it))
            .count();
    if (!texts.contains(obstacle.text())) {
      texts.addFirst(obstacle.text());
    }
    MappedPartition partition = node.state().map().partition(id);
    boolean isHopeless = partition != null && 2 * stuck > partition.replicas().size();
    String verdict = isHopeless ? BackupFailure.HOPELESS.marker() : "";
    return id + ": " + verdict + String.join("; ", texts) + plan;
  }

  private SnapshotSet attempt(ClusterMap map) throws Obstacle, InterruptedException {
    NodeBackup.Cluster cluster = node.snapshots().get().cluster();
    List<NodeId> paused =
        RollCall.ofPresent(node.state(), map).nodes().stream()
            .filter(each -> node.state().levels().level(each) >= FormatLevel.NEWEST)
            .map(MappedNode::id)
            .toList();
    Map<PartitionId, NodeId> takers = new TreeMap<>();
    for (MappedPartition partition : map.partitions().all()) {
      if (!partition.isRetired()) {
        takers.put(partition.id(), takerOf(partition, cluster.holders(partition.id()), paused));
      }
    }
    Duration limit = node.settings().pauseLimit(failedPauses > 0);
    // Distant nodes need most of the pause to answer. Busy nodes need half of it to resume in time.
    int percent = failedPauses > 0 && failedPauses % 2 == 0 ? 90 : 50;
    BackupCut cut = new BackupCut(node, keeper, map, takers, within, cancelled);
    try {
      cut.take(paused, limit, limit.multipliedBy(percent).dividedBy(100), confirmed);
      return cut;
    } catch (Obstacle | InterruptedException | RuntimeException e) {
      cut.release();
      throw e;
    }
  }

  private NodeId takerOf(MappedPartition partition, List<NodeId> holders, List<NodeId> paused)
      throws Obstacle {
    if (!NodeBackup.hasMajority(partition, paused::contains)) {
      String text = "NO_LEADER: most nodes with its voters cannot be reached";
      throw new Obstacle(text, partition.id(), null, false);
    }
    Map<NodeId, Failures> failed = failures.getOrDefault(partition.id(), Map.of());
    Failures none = new Failures(0, "");
    return holders.stream()
        .filter(at -> paused.contains(at) && !failed.getOrDefault(at, none).ruleOut())
        .min(
            Comparator.comparingInt((NodeId at) -> failed.getOrDefault(at, none).count)
                .thenComparingInt(at -> failuresOfNodes.getOrDefault(at, 0)))
        .orElseThrow(
            () ->
                new Obstacle(
                    "no replica can take a snapshot", partition.id(), null, !failed.isEmpty()));
  }

  /** Returns the voters and the fence that a partition has by the map. */
  static Configuration configurationOf(MappedPartition partition) {
    List<ReplicaId> voters =
        partition.replicas().stream()
            .filter(replica -> replica.role() == ReplicaRole.VOTER)
            .map(MappedReplica::id)
            .toList();
    return Configuration.ofVoters(voters).withFence(new Fence(partition.generation(), false));
  }
}
