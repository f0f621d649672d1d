package org.raftactors.metrics;

import io.micrometer.core.instrument.Tags;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.NodeId;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.MachineCondition;
import org.raftactors.internal.core.Vitals;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;

/**
 * Meters of each replica, of each follower of a leader, and their sums over the node. In a large
 * cluster only the first partitions have meters of their own, and the sums are made when they are
 * read.
 */
final class ReplicaMeters {

  private static final long IDLE_AFTER = Duration.ofMinutes(1).toNanos();

  /** Most partitions of a cluster in which each has its own meters. */
  private static final int ALL_METERED = 1_024;

  /** Highest id with its own meters in a larger one. Alerts need the same choice on all nodes. */
  private static final int LAST_METERED = 64;

  private record Follower(long lagEntries, long silenceNanos) {
    Follower worse(Follower other) {
      return new Follower(
          Math.max(lagEntries, other.lagEntries), Math.max(silenceNanos, other.silenceNanos));
    }
  }

  private final BiFunction<PartitionId, ReplicaId, Optional<NodeId>> nodeOf;
  private final MeterFamily<ReplicaSample> replicas;
  private final MeterFamily<Follower> followers;
  private Supplier<List<ReplicaSample>> source = List::of;

  /** Null until a sum is read after an update. Guarded by this, as is its source. */
  private @Nullable List<ReplicaSample> samples;

  ReplicaMeters(Meters meters, BiFunction<PartitionId, ReplicaId, Optional<NodeId>> nodeOf) {
    this.nodeOf = nodeOf;
    this.replicas = new MeterFamily<>(meters, ReplicaMeters::registerReplica);
    this.followers = new MeterFamily<>(meters, ReplicaMeters::registerFollower);
    registerConditions(meters);
    registerSums(meters);
  }

  void update(Monitor monitor, int partitions) {
    if (partitions <= ALL_METERED) {
      update(monitor.replicas());
    } else {
      update(
          LongStream.rangeClosed(0, LAST_METERED)
              .mapToObj(PartitionId::new)
              .flatMap(id -> monitor.replica(id).stream())
              .toList(),
          monitor::replicas);
    }
  }

  void update(List<ReplicaSample> all) {
    update(all, () -> all);
  }

  private void update(List<ReplicaSample> present, Supplier<List<ReplicaSample>> all) {
    Map<Tags, ReplicaSample> byPartition = new HashMap<>();
    Map<Tags, Follower> byFollower = new HashMap<>();
    for (ReplicaSample sample : present) {
      PartitionStatus status = sample.status();
      if (status.deferred()) {
        continue; // it would look like one that finds no leader
      }
      Tags tags = Tags.of("partition", Long.toString(status.partition().value()));
      byPartition.put(tags, sample);
      for (PartitionStatus.Peer peer : status.peers()) {
        String node =
            nodeOf
                .apply(status.partition(), peer.replica())
                .map(NodeId::value)
                .orElseGet(peer.replica()::toString);
        long silence = sample.vitals().followerSilenceNanos().getOrDefault(peer.replica(), 0L);
        // A damaged replica and its successor may be on the same node.
        byFollower.merge(
            tags.and("follower", node),
            new Follower(status.lastIndex() - peer.matchIndex(), silence),
            Follower::worse);
      }
    }
    synchronized (this) {
      source = all;
      samples = null;
    }
    replicas.update(byPartition);
    followers.update(byFollower);
  }

  void remove() {
    replicas.remove();
    followers.remove();
  }

  private static void registerReplica(Meters meters, Supplier<ReplicaSample> sample) {
    for (Role role : List.of(Role.LEADER, Role.FOLLOWER, Role.CANDIDATE)) {
      meters.flag(
          "raft.state",
          "1 for the replica's current role, and 0 for the other roles. A learner counts"
              + " as follower, and a replica in a pre-vote counts as candidate",
          () -> hasRole(sample.get(), role),
          "state",
          Meters.label(role));
    }
    meters.flag(
        "raft.has.leader",
        "1 if the replica knows a leader",
        () -> sample.get().status().leader().isPresent());
    meters.time(
        "raft.election.timeout",
        "Election timeout that the replica has drawn last",
        () -> sample.get().hasLog() ? sample.get().vitals().electionTimeoutNanos() : Double.NaN);
    meters.counter(
        "raft.elections.started",
        "Terms in which the replica was a candidate. Pre-votes do not count",
        () -> sample.get().elections());
    meters.counter(
        "raft.leader.changes",
        "Terms whose leader the replica has come to know",
        () -> sample.get().leaderChanges());
    meters.gauge(
        "raft.executor.client.queue.depth",
        "Commands that wait for a batch, and reads that wait",
        () -> queued(sample.get().vitals()));
    registerLog(meters, sample);
  }

  private static void registerLog(Meters meters, Supplier<ReplicaSample> sample) {
    meters.gauge(
        "raft.current.term",
        "Term of the replica",
        () -> known(sample.get(), PartitionStatus::term));
    meters.gauge(
        "raft.commit.index",
        "Highest index known to be committed",
        () -> known(sample.get(), PartitionStatus::commitIndex));
    meters.gauge(
        "raft.applied.index",
        "Highest index that the state machine has applied",
        () -> known(sample.get(), PartitionStatus::appliedIndex));
    meters.gauge(
        "raft.apply.lag.entries",
        "Entries committed and not applied",
        () -> of(sample.get(), status -> status.commitIndex() - status.appliedIndex()));
    meters.gauge(
        "raft.wal.queue.depth",
        "Entries appended and not durable",
        () -> of(sample.get(), status -> status.lastIndex() - status.durableIndex()));
    meters.gauge(
        "raft.log.entries",
        "Entries that no snapshot has replaced",
        () -> of(sample.get(), status -> status.lastIndex() - status.snapshots().baseIndex()));
  }

  private static void registerFollower(Meters meters, Supplier<Follower> follower) {
    meters.gauge(
        "raft.replication.lag.entries",
        "Entries of the leader that the follower has not acknowledged. Only the leader"
            + " has this series",
        () -> follower.get().lagEntries());
    meters.time(
        "raft.follower.silence",
        "Time since the follower last answered its leader. Only the leader has this" + " series",
        () -> follower.get().silenceNanos());
  }

  private void registerConditions(Meters meters) {
    for (PartitionStatus.State state : PartitionStatus.State.values()) {
      meters.gauge(
          "raft.replicas",
          "Replicas on the node. Replicas that have not been needed yet do not count",
          () ->
              count(
                  each ->
                      each.status().state() == state
                          && !each.status().removed()
                          && !each.status().deferred()),
          "state",
          Meters.label(state));
    }
    for (MachineCondition condition : MachineCondition.values()) {
      meters.gauge(
          "raft.state.machines",
          "State machines of the replicas that have read their logs. A state machine is"
              + " installing a snapshot, missing its state, stalled in a call, or blocked by a"
              + " command that it cannot read",
          () -> count(each -> each.hasLog() && each.vitals().machine() == condition),
          "condition",
          Meters.label(condition));
    }
  }

  private void registerSums(Meters meters) {
    meters.gauge(
        "raft.deferred.replicas",
        "Replicas that have not started because nothing has needed them yet",
        () -> count(each -> each.status().deferred()));
    meters.time(
        "raft.leaderless",
        "Longest time for which a running replica has known no leader",
        () -> all(each -> each.hasLog() ? each.leaderlessNanos() : 0).max().orElse(0));
    meters.gauge(
        "raft.leaders",
        "Partitions that the node leads",
        () -> count(each -> hasRole(each, Role.LEADER)));
    meters.gauge(
        "raft.idle.partitions",
        "Replicas whose log has not grown for a minute",
        () -> count(each -> each.hasLog() && each.idleNanos() >= IDLE_AFTER));
    meters.gauge(
        "raft.sleeping.partitions",
        "Replicas that sleep",
        () -> count(each -> each.status().asleep()));
    meters.gauge(
        "raft.uncommitted.bytes",
        "Bytes admitted or appended, and not committed",
        () -> all(each -> each.vitals().uncommittedBytes()).sum());
    meters.gauge(
        "raft.snapshot.pending.bytes",
        "Bytes still to come of the snapshots being received",
        () -> all(each -> pendingBytes(each.status().snapshots())).sum());
    meters.time(
        "raft.commit.wait",
        "Age of the oldest batch that a leader has not committed",
        () -> all(each -> each.vitals().commitWaitNanos()).max().orElse(0));
    meters.time(
        "raft.sample.age",
        "Longest time for which a replica has not published its figures. More than a"
            + " few seconds means that the replica's actor hangs or gets no thread",
        () -> all(ReplicaSample::ageNanos).max().orElse(0));
  }

  private synchronized List<ReplicaSample> samples() {
    if (samples == null) {
      samples = source.get();
    }
    return samples;
  }

  private long count(Predicate<ReplicaSample> condition) {
    return samples().stream().filter(condition).count();
  }

  private LongStream all(ToLongFunction<ReplicaSample> figure) {
    return samples().stream().mapToLong(figure);
  }

  private static boolean hasRole(ReplicaSample sample, Role role) {
    Role own = sample.status().role();
    return sample.hasLog() && role == (own == Role.PRE_CANDIDATE ? Role.CANDIDATE : own);
  }

  /** A term or an index that fell to 0 would look like lost data. */
  private static double known(ReplicaSample sample, ToLongFunction<PartitionStatus> figure) {
    return sample.hasLog() ? of(sample, figure) : Double.NaN;
  }

  private static double of(ReplicaSample sample, ToLongFunction<PartitionStatus> figure) {
    return figure.applyAsLong(sample.status());
  }

  private static int queued(Vitals vitals) {
    return vitals.queuedProposals() + vitals.pendingReads();
  }

  private static long pendingBytes(PartitionStatus.Snapshots snapshots) {
    return snapshots.receivingBytes() - snapshots.receivedBytes();
  }
}
