package org.raftactors.cluster.internal.client.waiting;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.Read;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.RejectReason;
import org.raftactors.Rejection;
import org.raftactors.WrongGeneration;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.DirectAsk;
import org.raftactors.cluster.internal.client.routing.Owner;
import org.raftactors.cluster.internal.client.routing.Routes;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.post.WatchAnswer;
import org.raftactors.internal.core.post.WatchRequest;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.util.BackOff;

/**
 * Keeps a watch on some keys of one {@link Owner} at one of its replicas. It prefers the leader,
 * which learns of a change first, but stays with any replica that keeps up. A new watch reports all
 * its keys as changed, so no change is lost between two watches.
 *
 * <p>Only tasks of the {@link WaitingReads} use this.
 */
final class Watcher {

  /** The side of the waiting reads. */
  interface Client {
    /** Returns the hashes of all keys to watch. */
    Set<Long> keys();

    Optional<ReplicaId> leader();

    void changed(long key);

    /** Called when {@link #isBlind} has become true. */
    void blinded();

    /** Called if the map has another owner. */
    void moved();

    void run(Runnable task);
  }

  /** A replica that lags by more than this rejects the next request, so the watch moves on. */
  private static final ReadLevel CURRENT = ReadLevel.stale(Duration.ofSeconds(3));

  private static final long RENEW_AFTER = Duration.ofSeconds(5).toNanos();
  private static final long LOOK_EVERY = Duration.ofMillis(500).toNanos();
  private static final long LEAST_PATIENCE = Duration.ofSeconds(2).toNanos();
  private static final long BLIND_AFTER = Duration.ofSeconds(5).toNanos();
  private static final long PAUSE_AFTER_REFUSAL = Duration.ofSeconds(30).toNanos();

  /** A lost message costs no new watch, but so many in a row do. */
  private static final int MOST_MISSES = 2;

  private record Place(
      ReplicaId id, ActorRef<RaftPartition.Command> replica, PartitionWatch watch) {}

  private final ClientEnvironment environment;
  private final Owner owner;
  private final Client client;
  private final long patience;

  private @Nullable Place place;
  private @Nullable ReplicaId failed;
  private @Nullable Cancellable timer;
  private BackOff pause = BackOff.of(Duration.ofMillis(50), Duration.ofSeconds(2));
  private int misses;
  private long openAt;

  /** The last time at which the replica has shown that it keeps up. */
  private long confirmedAt;

  /** The end of the last watch, or else the beginning. */
  private long lostAt;

  private long openedAt;
  private boolean isBlind;
  private boolean isClosed;

  Watcher(ClientEnvironment environment, Owner owner, Client client) {
    this.environment = environment;
    this.owner = owner;
    this.client = client;
    this.patience = Math.max(LEAST_PATIENCE, environment.settings().readAttemptTimeout().toNanos());
    this.lostAt = environment.now();
  }

  /** Tells whether no replica reports changes for the time being, so that the reads must poll. */
  boolean isBlind() {
    return isBlind;
  }

  /** Begins or ends to watch a key. The edits of several tasks leave together. */
  void edit(long key, boolean isWatched) {
    if (place != null) {
      boolean wasQuiet = !place.watch().needsRequest();
      place.watch().edit(key, isWatched);
      if (wasQuiet && place.watch().needsRequest()) {
        client.run(this::proceed);
      }
    } else if (timer == null) {
      lookAfter(LOOK_EVERY);
      client.run(this::open);
    }
  }

  void close() {
    isClosed = true;
    leave();
    if (timer != null) {
      timer.cancel();
    }
  }

  private void lookAfter(long nanos) {
    if (timer != null) {
      timer.cancel();
    }
    Duration delay = Duration.ofNanos(nanos);
    Runnable look = () -> client.run(this::look);
    TestClock clock = environment.testClock();
    timer =
        clock == null
            ? environment.scheduler().scheduleOnce(delay, look, environment.executor())
            : clock.realTimer(delay, look, environment.executor());
  }

  private void look() {
    if (isClosed) {
      return;
    }
    lookAfter(LOOK_EVERY);
    long now = environment.now();
    Place at = place;
    if (!owner.isIn(environment.routes().map())) {
      client.moved();
    }
    if (isClosed) {
      return;
    } else if (at == null) {
      open();
    } else if (!isSound(at.id()) && replicas().stream().anyMatch(this::isSound)) {
      fail(at.id());
    } else if (!at.watch().awaitsAnswer() && now - confirmedAt >= RENEW_AFTER) {
      send(at, true);
    }
    if ((place == null || place.watch().id() == 0) && now - lostAt >= BLIND_AFTER) {
      blind();
    }
  }

  private void blind() {
    if (!isBlind) {
      isBlind = true;
      client.blinded();
    }
  }

  private List<ReplicaId> replicas() {
    MappedPartition partition = environment.routes().map().partition(owner.id());
    return partition == null
        ? List.of()
        : partition.replicas().stream().map(MappedReplica::id).toList();
  }

  private boolean isSound(ReplicaId id) {
    Routes routes = environment.routes();
    MappedPartition partition = routes.map().partition(owner.id());
    return partition != null
        && environment.standIns().isWell(partition, id)
        && !routes.hasLostLink(owner.id(), id);
  }

  private void open() {
    Routes routes = environment.routes();
    MappedPartition partition = routes.map().partition(owner.id());
    if (isClosed || place != null || partition == null || environment.now() < openAt) {
      return;
    }
    ReplicaId id = choose(partition);
    ActorRef<RaftPartition.Command> replica = owner.replica(routes, id);
    if (replica == null) {
      fail(id);
    } else {
      place = new Place(id, replica, new PartitionWatch(client.keys()));
      openedAt = environment.now();
      misses = 0;
      proceed();
    }
  }

  /** After a failure, the replicas take turns. */
  private ReplicaId choose(MappedPartition partition) {
    ReplicaId nearest = environment.standIns().nearestCurrent(partition);
    if (failed == null) {
      return client.leader().filter(this::isSound).orElse(nearest);
    }
    List<ReplicaId> all = replicas();
    int first = all.indexOf(failed) + 1;
    for (int i = 0; i < all.size(); i++) {
      ReplicaId next = all.get((first + i) % all.size());
      if (isSound(next)) {
        return next;
      }
    }
    return all.isEmpty() ? nearest : all.get(first % all.size());
  }

  private void proceed() {
    if (place != null && place.watch().needsRequest()) {
      send(place, false);
    }
  }

  private void send(Place at, boolean renews) {
    WatchRequest request = at.watch().next(renews);
    ask(at, request, reply -> client.run(() -> answered(at, request, reply)));
  }

  /** The receiver gets null if no answer comes. */
  private void ask(Place at, WatchRequest request, Consumer<@Nullable Object> receiver) {
    Payload query = Payload.of(request.encode());
    long fence = owner.fence();
    DirectAsk.<RaftPartition.Command, Object>ask(
        at.replica(),
        at.replica()::tell,
        replyTo -> new Read(query, CURRENT, true, replyTo, fence),
        Duration.ofNanos(request.waits() ? RENEW_AFTER + LOOK_EVERY + patience : patience),
        environment,
        receiver,
        () -> receiver.accept(null));
  }

  private void answered(Place at, WatchRequest request, @Nullable Object reply) {
    WatchAnswer answer = answerIn(reply);
    boolean isOpen = answer != null && answer.state() == WatchAnswer.State.OPEN;
    if (!at.equals(place)) {
      if (answer != null && isOpen && request.watch() == 0) {
        ask(at, WatchRequest.closing(answer.watch()), unheard -> {});
      }
    } else if (!at.watch().isLatest(request)) {
      return;
    } else if (answer != null && isOpen) {
      confirmed(at, request, answer);
    } else if (WatchAnswer.REFUSED.equals(answer)) {
      fail(at.id());
      openAt = environment.now() + PAUSE_AFTER_REFUSAL;
      blind();
    } else if (isMiss(reply) && at.watch().id() != 0 && ++misses < MOST_MISSES) {
      send(at, true);
    } else {
      if (reply instanceof WrongGeneration wrong) {
        environment.replies().refused(wrong);
      }
      fail(at.id());
    }
  }

  private static boolean isMiss(@Nullable Object reply) {
    return reply == null
        || (reply instanceof Rejection rejection && rejection.reason() == RejectReason.OVERLOADED);
  }

  /** An answer that cannot be read counts as a refusal. */
  private static @Nullable WatchAnswer answerIn(@Nullable Object reply) {
    if (reply instanceof ReadResult.Answered<?> answered) {
      try {
        return WatchAnswer.decode((byte[]) answered.result());
      } catch (IllegalArgumentException e) {
        return WatchAnswer.REFUSED;
      }
    }
    return reply instanceof Rejection rejection
            && (rejection.cause().equals(RejectCause.QUERY_UNREADABLE)
                || rejection.cause().equals(RejectCause.QUERY_FAILED))
        ? WatchAnswer.REFUSED
        : null;
  }

  private void confirmed(Place at, WatchRequest request, WatchAnswer answer) {
    at.watch().answered(answer);
    misses = 0;
    isBlind = false;
    if (!request.waits()) {
      confirmedAt = environment.now();
    }
    if (confirmedAt - openedAt >= RENEW_AFTER) {
      failed = null;
      pause = pause.reset();
    }
    answer.changed().forEach(client::changed);
    proceed();
  }

  private void fail(ReplicaId id) {
    leave();
    failed = id;
    openAt = environment.now() + pause.pause();
    lookAfter(Math.min(pause.pause(), LOOK_EVERY));
    pause = pause.doubled();
  }

  private void leave() {
    Place left = place;
    place = null;
    if (left != null && left.watch().id() != 0) {
      lostAt = environment.now();
      ask(left, WatchRequest.closing(left.watch().id()), unheard -> {});
    }
  }
}
