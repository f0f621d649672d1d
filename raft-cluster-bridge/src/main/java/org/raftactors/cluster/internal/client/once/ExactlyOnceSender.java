package org.raftactors.cluster.internal.client.once;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.RejectCause;
import org.raftactors.UnknownReason;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.Id;
import org.raftactors.internal.core.once.client.Channel;
import org.raftactors.internal.core.once.client.Lane;
import org.raftactors.internal.core.once.client.Listener;
import org.raftactors.internal.core.once.client.Repeater;
import org.raftactors.internal.core.once.client.Request;
import org.raftactors.internal.support.util.KeySpace;

/**
 * Brings exactly-once calls to the partitions of their keys: those of one session, or all of a
 * client that carry their own ids. Calls wait here, in their order, until the client knows its
 * cluster. Everything is guarded by this object's lock; ends are handed out without it. Nothing is
 * durable.
 *
 * <p>When the map has other owners, all their open requests move in one step and in their order. So
 * those for one key are always in one route.
 */
public final class ExactlyOnceSender {

  /** Time between two looks at a cluster that is not known yet. */
  private static final long LOOK_INTERVAL = Duration.ofMillis(20).toNanos();

  private final ClientEnvironment environment;
  private final LogTime.Clocks clocks;
  private final LongConsumer traffic;
  private final boolean session;
  private final Duration timeToLive;
  private final List<ExactlyOnceCall> held = new ArrayList<>();
  private final Map<PartitionId, ExactlyOnceRoute> routes = new HashMap<>();
  private List<Runnable> completions = new ArrayList<>();

  /** Null until the cluster is known. */
  private @Nullable KeySpace keys;

  /** The map that all routes fit. */
  private ClusterMap map;

  private boolean stopped;
  private boolean closed;

  public ExactlyOnceSender(
      ClientEnvironment environment, LongConsumer traffic, boolean session, Duration timeToLive) {
    this.environment = environment;
    this.clocks = LogTime.Clocks.of(environment.process());
    this.traffic = traffic;
    this.map = environment.routes().map();
    this.session = session;
    this.timeToLive = timeToLive;
  }

  /** Takes no more calls, and gives up each lane once its calls have ended. */
  public synchronized void close() {
    closed = true;
    dropIdleRoutes();
  }

  /** Ends all calls, and those that come later: the node stops. */
  public void stop() {
    step(() -> {
          stopped = true;
          endHeld(call -> true, new ExactlyOnceEnd.Unanswered(Rejections.NODE_STOPPED));
          for (ExactlyOnceRoute route : routes.values()) {
            route.calls.stop();
            route.advance();
          }
        })
        .run();
  }

  public void submit(ExactlyOnceCall call) {
    step(() -> {
          if (!session) { // A partition refuses the calls of an expired session itself.
            call.until.begin(clocks.read(environment));
          }
          if (stopped) {
            end(call, new ExactlyOnceEnd.Unanswered(Rejections.NODE_STOPPED));
          } else if (closed) {
            end(call, new ExactlyOnceEnd.Unanswered(Rejections.of(RejectCause.SESSION_CLOSED)));
          } else if (keys != null && held.isEmpty() && environment.routes().isStarted()) {
            route(call, keys);
          } else {
            held.add(call);
            if (held.size() == 1) {
              sendHeld();
            }
          }
        })
        .run();
  }

  private void sendHeld() {
    if (stopped) {
      return;
    } else if (environment.routes().isStarted()) {
      KeySpace known = new KeySpace(environment.routes().map().initialPartitions());
      keys = known;
      followMap();
      held.forEach(call -> route(call, known));
      held.clear();
      return;
    }
    long now = environment.now();
    endHeld(
        call -> call.deadline <= now,
        new ExactlyOnceEnd.Unanswered(Rejections.of(environment.routes().whyNotStarted())));
    if (!held.isEmpty()) {
      var unused = environment.schedule(LOOK_INTERVAL, () -> step(this::sendHeld));
    }
  }

  private void endHeld(Predicate<ExactlyOnceCall> which, ExactlyOnceEnd end) {
    held.stream().filter(which).forEach(call -> end(call, end));
    held.removeIf(which);
  }

  private void route(ExactlyOnceCall call, KeySpace known) {
    long now = environment.now();
    ExactlyOnceEntry entry = call.entry.apply(known);
    if (call.scope.partition() == null) {
      traffic.accept(entry.position());
    }
    // The owner must not make a request too large whose first attempt may have been applied.
    boolean owned = Envelope.hasRoomForOwner(entry, environment.maxRequestBytes());
    Id owner = owned ? call.scope.owner() : Envelope.NO_OWNER;
    boolean renews = entry instanceof ExactlyOnceEntry.Once;
    route(Request.of(call, entry, owner, renews), known, now);
  }

  private void route(Request<ExactlyOnceCall> request, KeySpace known, long now) {
    ExactlyOnceCall call = Objects.requireNonNull(request.tag());
    MappedPartition partition = call.scope.destination(request.position(), map);
    if (partition == null) {
      endWithoutPartition(request);
      return;
    }
    ExactlyOnceEnd.Apart apart = call.scope.apart(partition.id(), known, map);
    if (apart != null) {
      call.apart = apart;
      request.withdraw();
    }
    ExactlyOnceRoute route = routes.computeIfAbsent(partition.id(), id -> newRoute(partition));
    Lane<ExactlyOnceCall> lane = route.lane();
    // A command that is sent in an expired lane would end in doubt if its answer were lost.
    if (lane != null && now - route.usedAt() >= timeToLive.toNanos() / 2) {
      lane.renew();
    }
    if (request.keepMillis() > 0) {
      call.until.choose(call.deadline, request.keepMillis(), route.logTime);
    }
    route.add(call, request, now);
  }

  private void endWithoutPartition(Request<ExactlyOnceCall> request) {
    end(
        Objects.requireNonNull(request.tag()),
        new ExactlyOnceEnd.Unanswered(
            request.isInDoubt()
                ? new ProposalResult.Unknown<>(UnknownReason.STOPPED)
                : Rejections.withoutPartition(environment.routes())));
  }

  /** Looks at the map. Returns the ends that this brings. */
  public Runnable follow() {
    return step(() -> {});
  }

  @SuppressWarnings("ReferenceEquality") // each change of the partitions makes a new table
  private void followMap() {
    ClusterMap present = environment.routes().map();
    if (present.partitions() == map.partitions()) {
      return;
    }
    boolean hasOtherKeys = present.initialPartitions() != map.initialPartitions();
    map = present;
    List<Request<ExactlyOnceCall>> open = new ArrayList<>();
    for (Iterator<ExactlyOnceRoute> each = routes.values().iterator(); each.hasNext(); ) {
      ExactlyOnceRoute route = each.next();
      if (!route.owner.isIn(map)) {
        each.remove();
        open.addAll(route.handOver());
      }
    }
    if (hasOtherKeys && keys != null) {
      // A named application was removed, and its positions mean nothing in the new key space.
      keys = new KeySpace(map.initialPartitions());
      open.forEach(this::endWithoutPartition);
      return;
    }
    long now = environment.now();
    open.forEach(request -> route(request, Objects.requireNonNull(keys), now));
    if (!open.isEmpty()) {
      routes.values().stream()
          .filter(route -> route.usedAt() == now)
          .forEach(route -> route.inherited(now));
    }
  }

  private ExactlyOnceRoute newRoute(MappedPartition partition) {
    Function<Listener<ExactlyOnceCall>, Channel<ExactlyOnceCall>> channel =
        session
            ? listener -> new Lane<>(partition.id().value(), timeToLive.toMillis(), listener)
            : Repeater::new;
    return new ExactlyOnceRoute(
        environment,
        partition,
        Owner.of(partition, map),
        new ExactlyOnceCalls(channel, this::end),
        this::stepOf);
  }

  private Runnable stepOf(ExactlyOnceRoute route, Runnable input) {
    return step(
        () -> {
          input.run();
          if (closed && route.calls.isEmpty()) {
            dropIdleRoutes();
          }
        });
  }

  private void dropIdleRoutes() {
    for (Iterator<ExactlyOnceRoute> each = routes.values().iterator(); each.hasNext(); ) {
      ExactlyOnceRoute route = each.next();
      if (route.calls.isEmpty() && !stopped) {
        route.closeLane();
        each.remove();
      }
    }
  }

  private void end(ExactlyOnceCall call, ExactlyOnceEnd end) {
    completions.add(() -> call.receiver.accept(end));
  }

  /** Runs one input. Returns the ends that it brought, to be run without the lock. */
  private synchronized Runnable step(Runnable input) {

    followMap();
    input.run();
    if (completions.isEmpty()) {
      return () -> {};
    }
    List<Runnable> done = completions;
    completions = new ArrayList<>();
    return () -> done.forEach(Runnable::run);
  }
}
