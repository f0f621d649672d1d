package org.raftactors.cluster.post;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.client.ApplicationRoutes;
import org.raftactors.cluster.client.ClientEngine;
import org.raftactors.cluster.client.Routes;
import org.raftactors.cluster.state.LevelGate;
import org.raftactors.cluster.state.NodeState;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;
import org.raftactors.core.post.Letter;
import org.raftactors.post.Carrier;
import org.raftactors.post.Posts;

/** Gives the relays and the audit of a node their ways to the partitions. Thread-safe. */
public final class NodePost {

  /** Converts between encoded packets and the encoded requests of an application with an outbox. */
  public record Wrapping(
      UnaryOperator<byte[]> query, UnaryOperator<byte[]> command, UnaryOperator<byte[]> answer) {}

  private static final int LEVEL = ClusterMap.FOURTH_RELEASE_LEVEL;

  private final NodeState state;
  private final Routes routes;
  private final Function<Routes, ClientEngine> engines;
  private final Audit audit;
  private final Map<Optional<String>, NodeCarrier> carriers = new ConcurrentHashMap<>();
  private final Map<Optional<String>, Wrapping> outboxes = new ConcurrentHashMap<>();

  /**
   * Connects to the relays.
   *
   * @param commands gives the codec of an application, and may throw if the node lacks it
   */
  public NodePost(
      ActorSystem<?> system,
      NodeState state,
      Routes routes,
      Function<Routes, ClientEngine> engines,
      Function<Optional<String>, Codec<?>> commands) {
    this.state = state;
    this.routes = routes;
    this.engines = engines;
    this.audit = new Audit(system, state, this::audited, commands);
    Posts.get(system).carryBy(this::carrierOf);
    var unused = state.started().thenRun(audit::runIfUneven);
    state.listen(
        system.executionContext(),
        (before, after) -> {
          if (before.level() < LEVEL && after.level() >= LEVEL) {
            audit.runIfUneven();
          }
        });
  }

  /** Lets audits and repairs reach the outbox of an application. */
  public void hasOutbox(Optional<String> application, Wrapping wrapping) {
    if (outboxes.putIfAbsent(application, wrapping) == null) {
      audit.runIfUneven();
    }
  }

  private @Nullable Carrier carrierOf(ReplicaSpec replica) {
    if (!replica.clusterId().equals(state.clusterId())) {
      return null;
    }
    state.releases().gate().dataNeeds(LEVEL);
    return carrierOf(state.map().partition(replica.partition()), false);
  }

  /** The child of a split may run before the map has it. It belongs to the main application. */
  private NodeCarrier carrierOf(@Nullable MappedPartition partition, boolean ofOutbox) {
    Optional<String> application = partition == null ? Optional.empty() : partition.application();
    return carriers
        .computeIfAbsent(application, this::newCarrier)
        .with(
            partition != null && application.isEmpty() && partition.name().isPresent()
                ? partition.id()
                : null,
            ofOutbox ? outboxes.get(application) : null);
  }

  private NodeCarrier newCarrier(Optional<String> application) {
    Routes own =
        application.<Routes>map(name -> new ApplicationRoutes(routes, name)).orElse(routes);
    ClientEngine engine = engines.apply(own);
    LevelGate gate = state.releases().gate();
    return new NodeCarrier(
        engine,
        engine.sender(gate, false),
        own,
        () -> state.map().level() >= LEVEL || (gate.askFor(LEVEL) && state.map().level() >= LEVEL),
        null,
        null);
  }

  /** Lists the partitions that can have messages, by the way to their pairs. */
  private Map<Pairs, List<MappedPartition>> audited() {
    Map<Pairs, List<MappedPartition>> all = new LinkedHashMap<>();
    ClusterMap map = state.map();
    for (MappedPartition each : map.partitions().all()) {
      if (!each.isRetired() && (map.level() >= LEVEL || outboxes.containsKey(each.application()))) {
        all.computeIfAbsent(new Pairs(carrierOf(each, true)), any -> new ArrayList<>()).add(each);
      }
    }
    return all;
  }

  public Audit audit() {
    return audit;
  }

  /** See {@link Pairs#resume}. */
  public CompletionStage<Boolean> resume(StalledPair pair, long dropped) {
    MappedPartition home = state.map().partitions().get(pair.partition());
    return home == null
        ? CompletableFuture.failedStage(state.noSuchPartition(pair.partition()))
        : new Pairs(carrierOf(home, true)).resume(Letter.none(pair.from(), pair.to()), dropped);
  }
}
