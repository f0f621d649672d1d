package org.raftactors.cluster.projection;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorRef;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.cluster.client.ApplicationRoutes;
import org.raftactors.cluster.client.ClientEngine;
import org.raftactors.cluster.client.ClientHost;
import org.raftactors.cluster.group.GroupDirectory;
import org.raftactors.cluster.system.SystemAnswer;
import org.raftactors.cluster.system.SystemMachine;
import org.raftactors.cluster.system.SystemQuery;

/** The logs of the partitions that a client's requests can reach. Thread-safe. */
public final class ClientLogs implements ProjectedLogs {
  private final ClientHost cluster;
  private final ClientEngine engine;
  private final Optional<String> application;
  private final Optional<PartitionId> only;

  /** Stays true while a named application is removed, so that its logs are read to their end. */
  private volatile boolean started;

  public ClientLogs(ClientHost host, ClientEngine engine, Optional<PartitionId> only) {
    // The map of a named application's host lacks the closed plans, so the whole map is used.
    ApplicationRoutes named = host instanceof ApplicationRoutes own ? own : null;
    this.cluster = named == null ? host : named.process();
    this.application = Optional.ofNullable(named).map(ApplicationRoutes::application);
    this.engine = engine;
    this.only = only;
  }

  @Override
  public Optional<Lineage> lineage() {
    if (!started && !engine.isStarted()) {
      return Optional.empty();
    }
    started = true;
    return Optional.of(
        new Lineage(
            cluster.map(),
            partition ->
                only.map(partition.id()::equals)
                    .orElseGet(() -> partition.application().equals(application)),
            application.isEmpty() && only.isEmpty()));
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
}
