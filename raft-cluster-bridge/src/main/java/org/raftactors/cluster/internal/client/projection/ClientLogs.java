package org.raftactors.cluster.internal.client.projection;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.internal.client.ApplicationRoutes;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.group.GroupDirectory;
import org.raftactors.cluster.internal.client.group.GroupId;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.RestoreHold;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.map.system.SystemQuery;
import org.raftactors.internal.support.util.KeySpace;

/** The logs of the partitions that a client's requests can reach. Thread-safe. */
public final class ClientLogs implements ProjectedLogs {
  final ClientHost host;
  final ClientEngine engine;
  private final ClientHost cluster;
  private final Optional<String> application;
  private final Optional<MappedPartition> only;
  private final boolean ofRows;

  /** Stays true while a named application is removed, so that its logs are read to their end. */
  private volatile boolean started;

  /**
   * Selects the partitions of a client.
   *
   * @param ofRows leaves out the partitions that were created by name, unless the client is for
   *     one. Their keys may be the same as those of other partitions.
   */
  public ClientLogs(
      ClientHost host, ClientEngine engine, Optional<MappedPartition> only, boolean ofRows) {
    // The map of a named application's host lacks the closed plans, so the whole map is used.
    ApplicationRoutes named = host instanceof ApplicationRoutes own ? own : null;
    this.cluster = named == null ? host : named.process();
    this.application = Optional.ofNullable(named).map(ApplicationRoutes::application);
    this.engine = engine;
    this.only = only;
    this.host = host;
    this.ofRows = ofRows;
  }

  /** Returns the name of the client's application, unless that is the main application. */
  public Optional<String> application() {
    return application;
  }

  public KeySpace keys() {
    return host.keys();
  }

  /** Tells whether the cluster is known to lack a named application. The own map may be old. */
  public CompletionStage<Boolean> lacksApplication(String name) {
    var map = cluster.map();
    return map.partitions().applications().containsKey(name) || !engine.isStarted()
        ? completedStage(false)
        : isNewest(new Lineage(map, this::covers, false));
  }

  /** Returns the one partition whose leader runs a projection, by the node's own map. */
  public PartitionId homeOf(String projection) {
    return only.orElseGet(() -> host.map().partitions().at(host.keys().position(projection))).id();
  }

  /** Returns the name of the client's group, or nothing if it is a client of nodes. */
  List<String> group() {
    return cluster instanceof GroupDirectory ? cluster.clusterIds() : List.of();
  }

  MappedPartition ownerOf(long position) {
    return only.orElseGet(() -> host.routes().map().partitions().at(position));
  }

  MappedPartition find(PartitionId id) {
    return Optional.ofNullable(host.map().partition(id))
        .orElseThrow(() -> new PartitionGoneException(id));
  }

  private boolean covers(MappedPartition partition) {
    boolean isByName = application.isEmpty() && partition.name().isPresent();
    return only.isPresent()
        ? only.get().id().equals(partition.id())
        : partition.application().equals(application) && !(ofRows && isByName);
  }

  /** Returns what a restore or a recovery holds back, once the client knows its cluster. */
  public RestoreHold hold() {
    return new RestoreHold(cluster.restoredCluster().orElse(""), cluster.routes().map());
  }

  @Override
  public Optional<Lineage> lineage() {
    if (!started && (!engine.isStarted() || hold().holdsWork())) {
      return Optional.empty();
    }
    started = true;
    return Optional.of(
        new Lineage(
            cluster.map(), this::covers, application.isEmpty() && only.isEmpty() && !ofRows));
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> replicas(PartitionId partition) {
    return cluster.feeds(partition);
  }

  @Override
  public ClusterMarks marks() {
    return new ClusterMarks(cluster.clusterIds(), cluster.restoredCluster().isPresent());
  }

  @Override
  public long groupEpoch() {
    return cluster instanceof GroupDirectory group ? group.epoch() : 0;
  }

  @Override
  public CompletionStage<ClusterMarks> groupMarks() {
    return GroupId.read(cluster, engine.internal())
        .thenApply(id -> new ClusterMarks(List.of(cluster.clusterIds().get(0) + "#" + id), false));
  }

  @Override
  public Runnable watch(Runnable listener) {
    return engine.watchMap(listener);
  }

  @Override
  public CompletionStage<Boolean> isNewest(Lineage lineage) {
    if (cluster instanceof GroupDirectory) {
      return completedStage(true); // The map of a group never changes.
    }
    byte[] query = SystemMachine.CODECS.query().encode(new SystemQuery(lineage.map().version()));
    return engine
        .read(lineage.map().system(), query, ReadLevel.LINEARIZABLE, cluster.deadline())
        .thenApply(ReadResult::resultOrThrow)
        .thenApply(bytes -> SystemMachine.CODECS.result().decode(bytes, 0, bytes.length))
        .thenApply(answer -> !(answer instanceof SystemAnswer.Stale));
  }

  @Override
  public <T> T watchingWrites(Consumer<Token> watcher, Callable<T> work) throws Exception {
    return engine.watchingWrites(watcher, work);
  }
}
