package org.raftactors.cluster.internal.runtime.remote;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeoutException;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.routing.BatchReplies;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.map.system.SystemQuery;
import org.raftactors.cluster.internal.runtime.remote.Prober.Signal;
import org.raftactors.cluster.internal.support.settings.RemoteSettings;
import org.raftactors.internal.network.clientlink.ClientLinks;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.security.NodeSecurity;

/** A cluster as a process without replicas sees it, with that process's clients. Thread-safe. */
public final class RemoteCluster {

  /** The time between two looks at the map while a version is awaited. */
  private static final Duration PAUSE = Duration.ofMillis(25);

  /** The time for finding out whether a partition that a stream names exists. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private record End(RejectCause cause, String reason) {}

  private final ActorSystem<?> system;
  private final RemoteSettings settings;
  private final ProcessEnvironment process;
  private final Executor later;
  private final RemoteRoutes routes;
  private final Set<ClientEngine> engines;
  private final ClientEngine ownEngine;
  private final ActorRef<Object> prober;
  private final CompletableFuture<String> replaced = new CompletableFuture<>();

  /** Questions for the newest map, by the unknown partition that a stream has named. */
  private final Map<PartitionId, CompletableFuture<?>> doubts = new ConcurrentHashMap<>();

  private volatile @Nullable End end;
  volatile Optional<String> restored = Optional.empty();

  /** Begins to look for the cluster. */
  public RemoteCluster(ActorSystem<?> system, RemoteSettings settings) {
    this.system = system;
    this.settings = settings;
    this.process = ProcessEnvironment.of(system);
    this.later = process.delayed(PAUSE, OwnActors.executor(system));
    this.routes = new RemoteRoutes(system, settings.nodes());
    this.engines = process.newWeakSet();
    this.ownEngine = newEngine(routes);
    NodeSecurity.get(system).tls().ifPresent(tls -> tls.expect(routes));
    var unusedLinks = ClientLinks.get(system).open();
    this.prober =
        system.systemActorOf(
            Prober.create(settings, routes, new Findings()), "raft-remote", OwnActors.PROPS);
    BatchReplies.get(system)
        .tellRefusalsTo(
            refusal -> {
              if (!refusal.isBehind()) {
                prober.tell(Signal.HURRY);
              }
            });
  }

  public RemoteRoutes routes() {
    return routes;
  }

  /** Completes with the reason after the clients have stopped because of another cluster. */
  public CompletionStage<String> replaced() {
    return replaced;
  }

  /** Makes the engine of a client, which follows the map and is closed with this object. */
  public ClientEngine newEngine(Routes ways) {
    ClientEngine engine =
        new ClientEngine(system, settings.client(), ways, settings.maxEntryBytes());
    engines.add(engine);
    End ended = end;
    if (ended != null) {
      engine.close(ended.cause());
    }
    return engine;
  }

  /** Answers all open requests, and rejects later requests. */
  public void close() {
    close(new End(RejectCause.NODE_STOPPED, "the actor system of this client has stopped"));
  }

  private boolean close(End why) {
    synchronized (this) {
      if (end != null) {
        return false;
      }
      end = why;
    }
    prober.tell(Signal.STOP);
    List.copyOf(engines).forEach(engine -> engine.close(why.cause()));
    return true;
  }

  /** Returns a map with all changes that were decided before this call. */
  public CompletionStage<ClusterMap> latest(Duration within) {
    var request = new Latest(within);
    request.look();
    return request.result;
  }

  /** Reads the version from the system partition, and then waits for a map of that version. */
  private final class Latest {
    private final CompletableFuture<ClusterMap> result = new CompletableFuture<>();
    private final Duration within;
    private final long began = process.nanoTime();
    private long wanted = Long.MAX_VALUE;

    Latest(Duration within) {
      this.within = within;
    }

    void look() {
      ClusterMap map = routes.map();
      Duration left = within.minusNanos(process.nanoTime() - began);
      End ended = end;
      if (ended != null) {
        result.completeExceptionally(new IllegalStateException(ended.reason()));
      } else if (map.version() >= wanted) {
        result.complete(map);
      } else if (left.isNegative() || left.isZero()) {
        result.completeExceptionally(
            new TimeoutException(
                (routes.isStarted()
                        ? "the system partition has not confirmed the cluster's map within "
                        : "no node in raft-actors.remote.nodes has sent the cluster's map within ")
                    + within));
      } else if (routes.isStarted() && wanted == Long.MAX_VALUE) {
        byte[] query = SystemMachine.CODECS.query().encode(new SystemQuery(map.version()));
        var unused =
            ownEngine
                .read(map.system(), query, ReadLevel.LINEARIZABLE, left)
                .thenAccept(this::answered)
                .exceptionally(
                    failure -> {
                      result.completeExceptionally(failure);
                      return null;
                    });
      } else {
        prober.tell(Signal.HURRY);
        later.execute(this::look);
      }
    }

    private void answered(ReadResult<byte[]> outcome) {
      if (outcome instanceof ReadResult.Answered<byte[]> answered) {
        byte[] bytes = answered.result();
        SystemAnswer answer = SystemMachine.CODECS.result().decode(bytes, 0, bytes.length);
        wanted =
            answer instanceof SystemAnswer.Stale stale
                ? stale.version()
                : ((SystemAnswer.Done) answer).version();
        look();
      } else {
        later.execute(this::look);
      }
    }
  }

  /** Returns the replicas for a stream, those on nodes that answer first. */
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId id) {
    End ended = end;
    if (ended != null) {
      throw new IllegalStateException(ended.reason());
    }
    CompletableFuture<?> doubt = doubts.get(id);
    boolean confirmed = doubt != null && doubt.isDone() && !doubt.isCompletedExceptionally();
    ClusterMap map = routes.map(); // read after the confirmation
    MappedPartition partition = map.partitions().get(id);
    if (!routes.isStarted()) {
      return List.of();
    } else if (partition != null) {
      return partition.replicas().stream()
          .sorted(Comparator.comparingInt(replica -> routes.rank(partition, replica)))
          .flatMap(replica -> routes.replica(id, replica.id()).stream())
          .toList();
    } else if (map.isGone(id)) {
      throw new PartitionGoneException(id);
    } else if (id.equals(ClusterMap.SYSTEM) || (confirmed && id.value() > map.lastPartition())) {
      doubts.remove(id);
      throw noSuchPartition(id);
    } else if (doubt == null) {
      confirm(id);
    }
    return List.of();
  }

  /** A stream learns of a child before the map has it, and a partition may be new by name, too. */
  private void confirm(PartitionId id) {
    CompletableFuture<?> question = latest(PATIENCE).toCompletableFuture();
    doubts.put(id, question);
    var unused =
        question.whenCompleteAsync(
            (map, failure) -> doubts.remove(id, question),
            process.delayed(Duration.ofSeconds(2), OwnActors.executor(system)));
  }

  /** Returns the error for an id that the client's map does not have. */
  public IllegalArgumentException noSuchPartition(PartitionId id) {
    return new IllegalArgumentException(
        routes.isStarted()
            ? "this client knows no partition %s: RaftRemote.partitions lists the present partitions"
                .formatted(id)
            : "this client does not know the partitions yet: wait for RaftRemote.partitions before"
                + " you name "
                + id);
  }

  private final class Findings implements Prober.Listener {
    @Override
    public void mapChanged() {
      List.copyOf(engines).forEach(ClientEngine::mapChanged);
    }

    @Override
    public void wasRestored(String cluster) {
      restored = Optional.of(cluster);
    }

    @Override
    public void replaced(String reason) {
      if (close(new End(RejectCause.OTHER_CLUSTER, reason))) {
        RemoteCluster.this.replaced.complete(reason);
      }
    }
  }
}
