package org.raftactors.admin.internal.http;

import java.io.InputStream;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.StreamSupport;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.ClusterEvent.CurrentClusterState;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.cluster.typed.Cluster;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.operations.archive.ArchiveWatch;
import org.raftactors.cluster.internal.operations.status.StorageStatus;
import org.raftactors.cluster.internal.runtime.explain.Overview;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.persistence.rocksdb.ScrubReport;

/** The node of an actor system. */
final class RunningNode implements OperatedNode {

  /** Longest wait for a snapshot before the answer is "unknown". */
  private static final Duration SNAPSHOT = Duration.ofSeconds(25);

  /** Longest time for one partition to write a snapshot for a backup, however large it is. */
  private static final Duration BACKUP = Duration.ofMinutes(30);

  private final ActorSystem<?> system;
  private final RaftNode node;

  RunningNode(ActorSystem<?> system) {
    this.system = system;
    this.node = RaftNode.get(system);
  }

  @Override
  public int level() {
    return node.cluster().level();
  }

  @Override
  public Optional<Instant> restorePoint() {
    return ArchiveWatch.get(system).newestPoint();
  }

  @Override
  public String id() {
    return node.id().value();
  }

  @Override
  public Optional<String> clusterId() {
    return node.cluster().id();
  }

  @Override
  public List<PartitionId> partitionIds() {
    return node.cluster().partitions().ids();
  }

  @Override
  public List<ClusterPartition> layout() {
    return node.cluster().partitions().list();
  }

  @Override
  public Map<NodeId, String> zones() {
    return node.cluster().zones();
  }

  @Override
  public CompletionStage<List<PartitionStatus>> partitions() {
    return node.partitions();
  }

  @Override
  public String nodeOf(PartitionId partition, ReplicaId replica) {
    return node.nodeOf(partition, replica).map(NodeId::value).orElse(replica.toString());
  }

  @Override
  public CompletionStage<SnapshotResult> takeSnapshot(PartitionId partition) {
    return node.takeSnapshot(partition, SNAPSHOT);
  }

  @Override
  public CompletionStage<Overview> explain(Optional<PartitionId> partition) {
    return node.cluster().overview(partition);
  }

  @Override
  public InputStream backup() {
    return node.backup(BACKUP);
  }

  @Override
  public List<Member> members() {
    CurrentClusterState state = Cluster.get(system).state();
    Set<org.apache.pekko.cluster.Member> unreachable = state.getUnreachable();
    return StreamSupport.stream(state.getMembers().spliterator(), false)
        .map(
            member ->
                new Member(
                    member.address().toString(),
                    member.status().toString().toLowerCase(Locale.ROOT),
                    !unreachable.contains(member),
                    member.appVersion().version()))
        .toList();
  }

  @Override
  public Optional<StorageStatus> storage() {
    return node.storage();
  }

  @Override
  public CompletionStage<ScrubReport> scrub() {
    return node.scrub();
  }

  @Override
  public CompletionStage<NodeHealth> health(boolean ignoresLeaderless) {
    return ignoresLeaderless ? node.healthIgnoringLeaderless() : node.health();
  }

  @Override
  public CompletionStage<List<ClusterNode>> nodes() {
    return node.cluster().nodes();
  }

  @Override
  public CompletionStage<ClusterChange> leave(NodeId id, boolean force) {
    return force ? node.cluster().leaveAnyway(id) : node.cluster().leave(id);
  }

  @Override
  public CompletionStage<ClusterChange> stay(NodeId id) {
    return node.cluster().stay(id);
  }

  @Override
  public CompletionStage<ClusterChange> drain(NodeId id) {
    return node.cluster().drain(id);
  }

  @Override
  public CompletionStage<ClusterChange> undrain(NodeId id) {
    return node.cluster().undrain(id);
  }

  @Override
  public CompletionStage<ClusterChange> replicate(int factor) {
    return node.cluster().replicate(factor);
  }

  @Override
  public CompletionStage<ClusterChange> raiseLevel(int level) {
    return node.cluster().raiseLevel(level);
  }

  @Override
  public CompletionStage<ClusterChange> resume() {
    return node.cluster().resume();
  }
}
