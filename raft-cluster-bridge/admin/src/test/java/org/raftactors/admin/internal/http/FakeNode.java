package org.raftactors.admin.internal.http;

import java.io.InputStream;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.cluster.Member;
import org.apache.pekko.http.javadsl.Http;
import org.apache.pekko.http.javadsl.server.Directives;
import org.apache.pekko.http.javadsl.server.Route;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.SnapshotResult;
import org.raftactors.cluster.ClusterChange;
import org.raftactors.cluster.ClusterNode;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.operations.status.StorageStatus;
import org.raftactors.cluster.internal.runtime.explain.CallFacts;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Overview;
import org.raftactors.cluster.internal.runtime.explain.ServiceFacts;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.persistence.rocksdb.ScrubReport;
import org.raftactors.persistence.rocksdb.StorePressure;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/** A node with a replica of one partition that is as a test wants it. */
public final class FakeNode implements OperatedNode {

  volatile Map<NodeId, ServiceFacts> services = Map.of();
  volatile List<CallFacts> calls = List.of();
  volatile List<Member> members =
      List.of(new Member("pekko://kv@127.0.0.1:2551", "up", true, "0.0.0"));

  /** The cluster that it belongs to. */
  public volatile String clusterId = "c";

  /** Answers requests for an explanation. */
  public volatile Function<Optional<PartitionId>, CompletionStage<Explanation>> explanations =
      Explanations.troubled(2, "it threw");

  private static final ScrubReport SCRUB =
      new ScrubReport(true, 2, 30, 4_000, 4_000, Duration.ofSeconds(1), Map.of());

  /** A partition without a replica on this node. */
  public static final PartitionId ELSEWHERE = new PartitionId(2);

  /** The partitions of its cluster. */
  public volatile List<PartitionId> partitionIds = List.of(new PartitionId(1));

  /** The answer to the next requests for a snapshot. */
  public volatile CompletionStage<SnapshotResult> nextSnapshot =
      CompletableFuture.completedFuture(
          new SnapshotResult.Taken(new SnapshotResult.Stored("7-5", 7, 5, 1_000, "abc")));

  /** The next backup; null for a node that makes none. */
  public volatile @Nullable InputStream nextBackup;

  /** The nodes of its cluster. */
  public volatile List<ClusterNode> nodes = List.of();

  /** The outcome of the next requests to change them. */
  public volatile ClusterChange nextChange = new ClusterChange.Accepted();

  /** These requests. */
  public final List<String> changes = new CopyOnWriteArrayList<>();

  volatile List<ClusterPartition> layout = List.of();
  volatile Map<NodeId, String> zones = Map.of();
  volatile boolean ready = true;
  volatile boolean started = true;
  volatile boolean silent;

  /** A node that is as it should be. */
  public static ClusterNode up(String id) {
    return node(id, ClusterNode.State.UP, 4, Duration.ZERO, new ClusterNode.Report(4, 2, 4, 0));
  }

  /** One that gives its replicas to others. */
  public static ClusterNode leaving(String id, int replicas) {
    return node(
        id,
        ClusterNode.State.LEAVING,
        replicas,
        Duration.ZERO,
        new ClusterNode.Report(replicas, 0, replicas, 0));
  }

  /** One that was last heard two minutes ago. */
  public static ClusterNode silent(String id) {
    return node(id, ClusterNode.State.UP, 4, Duration.ofMinutes(2), null);
  }

  /** One that has left. */
  public static ClusterNode gone(String id) {
    return node(id, ClusterNode.State.GONE, 0, Duration.ofDays(2), null);
  }

  private static ClusterNode node(
      String id,
      ClusterNode.State state,
      int replicas,
      Duration silence,
      ClusterNode.@Nullable Report report) {
    return new ClusterNode(
        new NodeId(id),
        "10.0.0." + id.substring(1),
        2551,
        state,
        true,
        1,
        Optional.empty(),
        replicas,
        silence,
        Optional.ofNullable(report),
        Optional.empty());
  }

  /**
   * Serves the routes of this node.
   *
   * @param system with the server
   * @return its address
   */
  public String serve(ActorSystem<?> system) throws Exception {
    return serve(system, BasicRoutes.of(this));
  }

  /** Serves the routes below a path, and returns the address without that path. */
  public String serveBelow(ActorSystem<?> system, String path) throws Exception {
    return serve(system, Directives.pathPrefix(path, () -> BasicRoutes.of(this)));
  }

  private static String serve(ActorSystem<?> system, Route routes) throws Exception {
    int port =
        Http.get(system)
            .newServerAt("127.0.0.1", 0)
            .bind(routes)
            .toCompletableFuture()
            .get(60, TimeUnit.SECONDS)
            .localAddress()
            .getPort();
    return "http://127.0.0.1:" + port;
  }

  @Override
  public Optional<Instant> restorePoint() {
    return Optional.of(Instant.parse("2026-03-01T14:05:00Z"));
  }

  @Override
  public int level() {
    return 1;
  }

  @Override
  public CompletionStage<Overview> explain(Optional<PartitionId> partition) {
    return explanations.apply(partition).thenApply(each -> new Overview(each, services, calls));
  }

  @Override
  public String id() {
    return "n1";
  }

  @Override
  public Optional<String> clusterId() {
    return Optional.of(clusterId);
  }

  @Override
  public List<PartitionId> partitionIds() {
    return partitionIds;
  }

  @Override
  public CompletionStage<List<PartitionStatus>> partitions() {
    if (silent) {
      return CompletableFuture.failedFuture(new IllegalStateException("no answer"));
    }
    List<ReplicaId> voters = List.of(new ReplicaId(1), new ReplicaId(2), new ReplicaId(3));
    return CompletableFuture.completedFuture(
        List.of(
            new PartitionStatus(
                new PartitionId(1),
                voters.get(0),
                PartitionStatus.State.RUNNING,
                "",
                Role.LEADER,
                5,
                Optional.of(voters.get(0)),
                true,
                7,
                6,
                8,
                9,
                PartitionStatus.Snapshots.UNKNOWN,
                voters,
                List.of(),
                true,
                List.of(new PartitionStatus.Peer(voters.get(1), "REPLICATE", 7, 0)),
                0,
                Optional.empty(),
                false,
                0,
                false)));
  }

  @Override
  public String nodeOf(PartitionId partition, ReplicaId replica) {
    return "n" + replica.value();
  }

  @Override
  public CompletionStage<SnapshotResult> takeSnapshot(PartitionId partition) {
    return partition.equals(ELSEWHERE)
        ? CompletableFuture.completedFuture(
            new SnapshotResult.NotTaken(SnapshotResult.Reason.RESTORING, "none runs here"))
        : nextSnapshot;
  }

  @Override
  public InputStream backup() {
    InputStream stream = nextBackup;
    if (stream == null) {
      throw new IllegalStateException("node n1 has not started");
    }
    return stream;
  }

  @Override
  public List<Member> members() {
    return members;
  }

  @Override
  public Optional<StorageStatus> storage() {
    JournalDamage damage = new JournalDamage("c|1|2", 7, "the event 7 is damaged", Instant.EPOCH);
    return started
        ? Optional.of(
            new StorageStatus(
                Path.of("/data"),
                new StoreVerdict(StoreVerdict.Kind.SOUND, ""),
                StorePressure.NONE,
                List.of(damage),
                Optional.of(SCRUB)))
        : Optional.empty();
  }

  @Override
  public CompletionStage<ScrubReport> scrub() {
    return started
        ? CompletableFuture.completedFuture(SCRUB)
        : CompletableFuture.failedFuture(new IllegalStateException("not started"));
  }

  @Override
  public CompletionStage<NodeHealth> health(boolean ignoresLeaderless) {
    boolean isReady = ready || (ignoresLeaderless && started);
    return CompletableFuture.completedFuture(
        new NodeHealth(true, isReady, isReady ? List.of() : List.of("not yet")));
  }

  @Override
  public CompletionStage<List<ClusterNode>> nodes() {
    return started
        ? CompletableFuture.completedFuture(nodes)
        : CompletableFuture.failedFuture(new IllegalStateException("no cluster yet"));
  }

  @Override
  public CompletionStage<ClusterChange> leave(NodeId node, boolean force) {
    return changed("leave " + node + (force ? " anyway" : ""));
  }

  @Override
  public CompletionStage<ClusterChange> stay(NodeId node) {
    return changed("stay " + node);
  }

  @Override
  public CompletionStage<ClusterChange> drain(NodeId node) {
    return changed("drain " + node);
  }

  @Override
  public CompletionStage<ClusterChange> undrain(NodeId node) {
    return changed("undrain " + node);
  }

  @Override
  public CompletionStage<ClusterChange> replicate(int factor) {
    return changed("replicate " + factor);
  }

  @Override
  public CompletionStage<ClusterChange> raiseLevel(int level) {
    return changed("raise-level " + level);
  }

  @Override
  public CompletionStage<ClusterChange> resume() {
    return changed("resume");
  }

  private CompletionStage<ClusterChange> changed(String request) {
    changes.add(request);
    return CompletableFuture.completedFuture(nextChange);
  }

  @Override
  public List<ClusterPartition> layout() {
    return layout;
  }

  @Override
  public Map<NodeId, String> zones() {
    return zones;
  }
}
