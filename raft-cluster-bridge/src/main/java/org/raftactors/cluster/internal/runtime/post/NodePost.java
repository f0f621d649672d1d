package org.raftactors.cluster.internal.runtime.post;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Semaphore;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.Codec;
import org.raftactors.PartitionId;
import org.raftactors.ReadResult;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.StalledPair;
import org.raftactors.cluster.internal.client.ApplicationRoutes;
import org.raftactors.cluster.internal.client.ClientEngine;
import org.raftactors.cluster.internal.client.ClientHost;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.commands.post.Carrier;
import org.raftactors.internal.commands.post.Post;
import org.raftactors.internal.commands.post.Posts;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives the relays and the audit of a node their ways to the partitions. Thread-safe. */
public final class NodePost {

  /** Converts between encoded packets and the encoded requests of an application with an outbox. */
  public record Wrapping(
      UnaryOperator<byte[]> query, UnaryOperator<byte[]> command, UnaryOperator<byte[]> answer) {}

  private static final Logger LOG = LoggerFactory.getLogger(NodePost.class);

  /** Each takes a thread and a few megabytes at a replica. */
  private static final int MOST_HISTORIES = 8;

  private final NodeState state;
  private final ClientHost host;
  private final Function<Routes, ClientEngine> engines;
  private final Audit audit;
  private final Histories histories;
  private final Semaphore openHistories = new Semaphore(MOST_HISTORIES);
  private final Map<Optional<String>, NodeCarrier> carriers = new ConcurrentHashMap<>();
  private final long heaviestQuery;

  /** By the names of the application and of the relay. */
  private final Map<Optional<String>, Map<String, Wrapping>> outboxes = new ConcurrentHashMap<>();

  /**
   * Connects to the relays.
   *
   * @param commands gives the codec of an application, and may throw if the node lacks it
   * @param hash gives the hash under which the log stores a key or a request id
   */
  public NodePost(
      ActorSystem<?> system,
      NodeState state,
      ClientHost host,
      Function<Routes, ClientEngine> engines,
      Function<Optional<String>, Codec<?>> commands,
      Function<String, Id> hash,
      Supplier<Optional<MapChanges>> changes) {
    this.histories = new Histories(system, state, hash);
    this.state = state;
    this.host = host;
    this.engines = engines;
    this.heaviestQuery =
        Math.min(
            Letter.MAX_WEIGHT,
            system.settings().config().getBytes("raft-actors.partition.max-entry-bytes"));
    this.audit = new Audit(system, state, this::audited, commands, changes);
    Posts.get(system).carryBy(this::carrierOf);
    Posts.get(system).holdBy(audit::holdOf);
    var unused = state.started().thenRun(audit::runIfUneven);
  }

  /** Lets audits and repairs reach the outbox of an application. */
  public void hasOutbox(Optional<String> application, String relay, Wrapping wrapping) {
    var byRelay = outboxes.computeIfAbsent(application, any -> new ConcurrentSkipListMap<>());
    if (byRelay.putIfAbsent(relay, wrapping) == null) {
      audit.runIfUneven();
    }
  }

  private @Nullable Carrier carrierOf(ReplicaSpec replica) {
    if (!replica.clusterId().equals(state.clusterId())) {
      return null;
    }
    PartitionId id = replica.partition();
    // After a start, a replica may run by another node's map. A partition in neither map has ended.
    return Optional.ofNullable(state.map().partition(id))
        .or(() -> Optional.ofNullable(state.routingMap().partition(id)))
        .map(this::carrierOf)
        .orElseGet(
            () -> carriers.computeIfAbsent(Optional.empty(), this::newCarrier).with(id, null));
  }

  /** Returns the greatest weight of a query or an entry with several letters. */
  long heaviest() {
    return heaviestQuery;
  }

  NodeCarrier carrierOf(MappedPartition partition) {
    boolean byName = partition.application().isEmpty() && partition.name().isPresent();
    return carriers
        .computeIfAbsent(partition.application(), this::newCarrier)
        .with(byName ? partition.id() : null, null);
  }

  private NodeCarrier newCarrier(Optional<String> application) {
    Routes own =
        application.<Routes>map(name -> new ApplicationRoutes(host, name)).orElse(host.routes());
    ClientEngine engine = engines.apply(own);
    return new NodeCarrier(
        engine, engine.sender(false), own, state::isEven, state::clusterId, null, null);
  }

  /** Returns the ways to the pairs of a partition. */
  private List<Pairs> pairsOf(MappedPartition partition) {
    NodeCarrier carrier = carrierOf(partition);
    return Stream.concat(
            Stream.of(carrier),
            outboxes.getOrDefault(partition.application(), Map.of()).values().stream()
                .map(outbox -> carrier.with(carrier.named(), outbox)))
        .map(each -> new Pairs(each, heaviestQuery))
        .toList();
  }

  /** Lists the partitions that can have messages, by the way to their pairs. */
  private Map<Pairs, List<MappedPartition>> audited() {
    Map<Pairs, List<MappedPartition>> all = new LinkedHashMap<>();
    for (MappedPartition each : state.routingMap().partitions().all()) {
      for (Pairs pairs : each.isRetired() ? List.<Pairs>of() : pairsOf(each)) {
        all.computeIfAbsent(pairs, any -> new ArrayList<>()).add(each);
      }
    }
    return all;
  }

  public Audit audit() {
    return audit;
  }

  /** See {@link Packet.Kind#ROWS}. */
  public CompletionStage<ReadResult.Answered<List<Letter>>> rows(
      String key, Optional<PartitionId> in, String page) {
    var partitions = state.routingMap().partitions();
    MappedPartition home = in.isPresent() ? partitions.get(in.get()) : partitions.at(0);
    if (home == null) {
      return CompletableFuture.failedStage(state.noSuchPartition(in.orElseThrow()));
    }
    return carrierOf(home).rows(key, page);
  }

  /** See {@link Histories#read}. */
  public CompletionStage<KeyHistory> history(
      String key, Optional<PartitionId> in, String id, String page) {
    var partitions = state.routingMap().partitions();
    MappedPartition home = in.isPresent() ? partitions.get(in.get()) : partitions.at(0);
    if (home == null) {
      return CompletableFuture.failedStage(state.noSuchPartition(in.orElseThrow()));
    } else if (!openHistories.tryAcquire()) {
      String text = "this node is already reading " + MOST_HISTORIES + " histories. Ask again";
      return CompletableFuture.failedStage(new IllegalStateException(text));
    }
    return completedStage(home)
        .thenCompose(any -> histories.read(carrierOf(home), key, id, page))
        .whenComplete((found, failure) -> openHistories.release());
  }

  /** Resumes the suspension that a key has now. Gives false if the key has no such record. */
  public CompletionStage<Boolean> resume(PartitionId partition, String key, Duration grant) {
    MappedPartition home = state.routingMap().partitions().get(partition);
    if (home == null) {
      return CompletableFuture.failedStage(state.noSuchPartition(partition));
    } else if (grant.isNegative() || grant.compareTo(Suspension.REMEMBERED) > 0) {
      String text = "the granted time is " + grant.toSeconds() + " s, but must be from 0 to 1 hour";
      return CompletableFuture.failedStage(new IllegalArgumentException(text));
    } else if (!state.isMapped()) {
      return nothingFound();
    }
    NodeCarrier carrier = carrierOf(home);
    return carrier
        .read(key, new Packet(Packet.Kind.SUSPENSION, List.of(Letter.none(key, ""))))
        .thenCompose(
            found -> {
              if (found.isEmpty()) {
                return completedStage(false);
              }
              var request =
                  Suspension.of(found.get(0)).request(Suspension.Stage.RESUMED, grant.toMillis());
              return carrier.propose(key, request).thenApply(verdict -> verdict == Post.DONE);
            });
  }

  /** A node that does not know its cluster yet cannot tell that there is nothing to change. */
  private CompletionStage<Boolean> nothingFound() {
    return state.isMapped()
        ? completedStage(false)
        : CompletableFuture.failedStage(new IllegalStateException("the node has not started"));
  }

  /** See {@link Pairs#redeliver}. */
  public CompletionStage<Boolean> redeliver(StalledPair pair, long confirmed) {
    return repair(pair, (pairs, it) -> pairs.redeliver(it, confirmed), "delivered again");
  }

  /** See {@link Pairs#drop}. */
  public CompletionStage<Boolean> drop(StalledPair pair) {
    return repair(pair, Pairs::drop, "dropped");
  }

  /** See {@link Pairs#hold}. */
  public CompletionStage<Boolean> hold(StalledPair pair) {
    return repair(pair, Pairs::hold, "held back");
  }

  private CompletionStage<Boolean> repair(
      StalledPair pair,
      BiFunction<Pairs, StalledPair, CompletionStage<Boolean>> step,
      String deed) {
    MappedPartition home = state.routingMap().partitions().get(pair.partition());
    if (home == null) {
      return CompletableFuture.failedStage(state.noSuchPartition(pair.partition()));
    }
    CompletionStage<Boolean> done = nothingFound();
    for (Pairs pairs : pairsOf(home)) {
      done = done.thenCompose(before -> before ? completedStage(true) : step.apply(pairs, pair));
    }
    return done.thenApply(
        repaired -> {
          if (repaired) {
            LOG.info(
                "an operator has had the next message from the key at position {} to the key at"
                    + " position {} {}",
                HexFormat.of().toHexDigits(state.keys().position(pair.from())),
                HexFormat.of().toHexDigits(state.keys().position(pair.to())),
                deed);
          }
          return repaired;
        });
  }
}
