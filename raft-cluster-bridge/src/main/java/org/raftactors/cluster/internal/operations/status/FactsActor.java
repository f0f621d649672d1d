package org.raftactors.cluster.internal.operations.status;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeHealth;
import org.raftactors.cluster.internal.operations.status.FactsMessage.Part;
import org.raftactors.cluster.internal.operations.status.FactsMessage.Request;
import org.raftactors.cluster.internal.runtime.explain.FactsFormat;
import org.raftactors.cluster.internal.runtime.explain.NodeFacts;
import org.raftactors.cluster.internal.runtime.explain.PlacementFacts;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.slf4j.LoggerFactory;

/**
 * Tells the facts of this node to whoever asks. It runs from before the store opens until the actor
 * system ends, so a node that waits or has stopped says so. Requests that arrive during a look
 * share it, and those beyond a limit get no answer. Nothing of it is durable.
 *
 * <p>Hellos make a node watch its connections, but a node that waits for its disk sends none. So
 * this actor has them watched until the node has started. Otherwise its answers could be lost on a
 * silent connection.
 */
public final class FactsActor extends AbstractBehavior<FactsActor.Command> {

  /** Message to this actor. */
  public interface Command {}

  private record Looked(
      Optional<PartitionId> partition, @Nullable List<byte[]> parts, @Nullable Throwable failure)
      implements Command {}

  private record Tick() implements Command {}

  private record Measure() implements Command {}

  /** Its name below {@code /system}. */
  public static final String NAME = "raft-facts";

  private static final int MOST_WAITING = 256;

  /** Looks of several parts that can still be fetched. */
  private static final int KEPT = 8;

  /** Readings of the count of rejections, which cover about half a minute. */
  private static final int READINGS = 3;

  private static final Duration READ_EVERY = Duration.ofSeconds(10);

  private final ThrottledLog log = new ThrottledLog(LoggerFactory.getLogger(FactsActor.class));
  private final OwnFacts own;
  private final Addresses addresses;
  private final OwnReports reports;
  private final RecentRequests requests;
  private final List<Request> waiting = new ArrayList<>();
  private final NavigableMap<Long, List<byte[]>> kept = new TreeMap<>();
  private final Deque<Long> overloaded = new ArrayDeque<>();
  private long lastLook;

  private FactsActor(ActorContext<Command> context, OwnFacts own, Addresses addresses) {
    super(context);
    this.own = own;
    this.addresses = addresses;
    this.reports = new OwnReports(own);
    this.requests = new RecentRequests(own.requests());
    overloaded.add(own.overloaded());
  }

  /**
   * Starts the actor of a node.
   *
   * @param store gives null until the node tries to open it
   * @param placement gives the reasons why moves and plans wait
   * @param reportInterval time between two measurements of the load
   */
  public static void start(
      ActorSystem<?> system,
      NodeState state,
      Addresses addresses,
      Supplier<@Nullable RocksDbStore> store,
      Supplier<PlacementFacts> placement,
      Supplier<CompletionStage<NodeHealth>> health,
      Duration reportInterval) {
    Behavior<Command> behavior =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> {
                      timers.startTimerWithFixedDelay(new Tick(), READ_EVERY);
                      timers.startTimerWithFixedDelay(new Measure(), reportInterval);
                      return new FactsActor(
                          context,
                          new OwnFacts(system, state, store, placement, health),
                          addresses);
                    }));
    system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()),
        NAME,
        OwnActors.PROPS);
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessage(Request.class, this::onRequest)
        .onMessage(Looked.class, this::onLooked)
        .onMessage(Tick.class, tick -> onTick())
        .onMessage(Measure.class, measure -> onMeasure())
        .onMessage(FactsMessage.Poll.class, this::onPoll)
        .build();
  }

  private Behavior<Command> onRequest(Request request) {
    String cluster = own.state().clusterId();
    if (!cluster.isEmpty() && !request.cluster().orElse(cluster).equals(cluster)) {
      NodeFacts identity = NodeFacts.ofStranger(own.state().presence().self(), cluster);
      answer(request, 0, FactsFormat.write(identity));
    } else if (request.look() != 0) {
      answer(request, request.look(), kept.getOrDefault(request.look(), List.of()));
    } else if (waiting.size() < MOST_WAITING) {
      Optional<PartitionId> partition = request.partition();
      if (waiting.stream().noneMatch(other -> other.partition().equals(partition))) {
        getContext()
            .pipeToSelf(
                own.look(partition, overloaded.getFirst(), requests.newestFirst())
                    .thenApply(FactsFormat::write),
                (parts, failure) -> new Looked(partition, parts, failure));
      }
      waiting.add(request);
    }
    return this;
  }

  private Behavior<Command> onLooked(Looked looked) {
    Predicate<Request> served = request -> request.partition().equals(looked.partition());
    List<byte[]> parts = looked.parts();
    if (parts == null) {
      log.warn("this node cannot tell its state for an explanation", looked.failure());
    } else {
      long look = ++lastLook;
      if (parts.size() > 1) {
        kept.put(look, parts);
      }
      if (kept.size() > KEPT) {
        kept.pollFirstEntry();
      }
      waiting.stream().filter(served).forEach(request -> answer(request, look, parts));
    }
    waiting.removeIf(served);
    return this;
  }

  private void answer(Request request, long look, List<byte[]> parts) {
    if (request.part() >= 0 && request.part() < parts.size()) {
      request
          .replyTo()
          .tell(
              new Part(
                  look,
                  parts.size(),
                  ProcessEnvironment.of(getContext().getSystem()).currentTimeMillis(),
                  parts.get(request.part())));
    }
  }

  private Behavior<Command> onPoll(FactsMessage.Poll poll) {
    var unused =
        reports.report(poll).thenApply(FactsMessage.Polled::new).thenAccept(poll.replyTo()::tell);
    return this;
  }

  private Behavior<Command> onMeasure() {
    reports.measure();
    return this;
  }

  private Behavior<Command> onTick() {
    requests.add(own.requests());
    overloaded.addLast(own.overloaded());
    if (overloaded.size() > READINGS) {
      overloaded.removeFirst();
    }
    if (!own.state().started().isDone()) {
      addresses.nodes(own.state().map()).stream()
          .filter(node -> !node.id().equals(own.state().presence().self()))
          .forEach(node -> addresses.watchConnections(addresses.actor(node)));
    }
    return this;
  }
}
