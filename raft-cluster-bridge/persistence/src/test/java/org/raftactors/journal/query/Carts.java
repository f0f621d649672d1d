package org.raftactors.journal.query;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.cluster.sharding.typed.ShardingEnvelope;
import org.apache.pekko.cluster.sharding.typed.javadsl.ClusterSharding;
import org.apache.pekko.cluster.sharding.typed.javadsl.Entity;
import org.apache.pekko.cluster.sharding.typed.javadsl.EntityTypeKey;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;
import org.raftactors.journal.internal.reading.ModelPartitions;

/**
 * Sharded carts that keep adding items, two in each atomic write. Each cart also has a twin, which
 * is a second instance outside of Cluster Sharding. So the two instances keep fencing each other.
 */
final class Carts {

  static final String TAG = "carts";

  /** The ids, which are spread over the slices and over both partitions. */
  static final List<String> IDS =
      IntStream.range(0, 8).mapToObj(i -> ModelPartitions.idIn("Cart", 137 * i + 32, 0)).toList();

  /** Lets the Pekko cluster react quickly. No member is downed unless the test does it. */
  static final String SETTINGS =
      """
      pekko.cluster {
        gossip-interval = 200ms
        leader-actions-interval = 200ms
        retry-unsuccessful-join-after = 1s
        failure-detector { heartbeat-interval = 300ms, acceptable-heartbeat-pause = 2s }
        sharding { number-of-shards = 6, retry-interval = 500ms, rebalance-interval = 1s }
        sharding { waiting-for-state-timeout = 1s, updating-state-timeout = 2s }
      }
      """;

  private static final EntityTypeKey<String> TYPE = EntityTypeKey.create(String.class, "Cart");
  private static final String ADD = "add";
  private static final Duration SHARDED_PAUSE = Duration.ofMillis(200);
  private static final Duration TWIN_PAUSE = Duration.ofSeconds(1);

  private final AtomicInteger items = new AtomicInteger();
  private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
  private final Map<String, Long> highest = new ConcurrentHashMap<>();
  private final Map<String, Long> highestOfSharded = new ConcurrentHashMap<>();
  private volatile boolean isWriting = true;

  /** Lets a member host carts, and keeps asking Cluster Sharding to start every cart. */
  void shardOn(ActorSystem<?> system) {
    var region =
        ClusterSharding.get(system).init(Entity.of(TYPE, at -> cart(at.getEntityId(), true)));
    var unused =
        system
            .scheduler()
            .scheduleWithFixedDelay(
                Duration.ZERO,
                Duration.ofMillis(500),
                () -> IDS.forEach(id -> region.tell(new ShardingEnvelope<>(id, "start"))),
                system.executionContext());
  }

  /** Starts the twin of every cart. */
  void startTwinsOn(ActorSystem<?> system) {
    for (int i = 0; i < IDS.size(); i++) {
      system.systemActorOf(cart(IDS.get(i), false), "twin" + i, Props.empty());
    }
  }

  /** Lets no instance begin another write. */
  void stopWriting() {
    isWriting = false;
  }

  /** Gives each acknowledged event as its id, number and item, with spaces between them. */
  Set<String> acknowledged() {
    return Set.copyOf(acknowledged);
  }

  /** Gives the highest acknowledged number of a cart. */
  long highest(String id) {
    return highest.getOrDefault(id, 0L);
  }

  /** Gives the highest number that was acknowledged to a sharded instance of a cart. */
  long highestOfSharded(String id) {
    return highestOfSharded.getOrDefault(id, 0L);
  }

  private Behavior<String> cart(String id, boolean isSharded) {
    return Behaviors.withTimers(timers -> new Cart(id, isSharded, timers));
  }

  private final class Cart extends EventSourcedBehavior<String, String, Long> {
    private final boolean isSharded;
    private final TimerScheduler<String> timers;

    Cart(String id, boolean isSharded, TimerScheduler<String> timers) {
      super(
          PersistenceId.ofUniqueId(id),
          SupervisorStrategy.restartWithBackoff(Duration.ofMillis(200), Duration.ofMillis(400), 0.9)
              .withLoggingEnabled(false));
      this.isSharded = isSharded;
      this.timers = timers;
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Set<String> tagsFor(String item) {
      return Set.of(TAG);
    }

    @Override
    public SignalHandler<Long> signalHandler() {
      return newSignalHandlerBuilder()
          .onSignal(
              RecoveryCompleted.instance(), count -> timers.startSingleTimer(ADD, Duration.ZERO))
          .build();
    }

    @Override
    public CommandHandler<String, String, Long> commandHandler() {
      return (count, command) -> {
        if (!command.equals(ADD) || !isWriting) {
          return Effect().none();
        }
        String writer = isSharded ? "sharded" : "twin";
        var two = List.of(writer + items.incrementAndGet(), writer + items.incrementAndGet());
        return Effect().persist(two).thenRun(after -> acknowledge(two, after));
      };
    }

    private void acknowledge(List<String> two, long count) {
      String id = persistenceId().id();
      acknowledged.add(id + " " + (count - 1) + " " + two.get(0));
      acknowledged.add(id + " " + count + " " + two.get(1));
      highest.merge(id, count, Math::max);
      if (isSharded) {
        highestOfSharded.merge(id, count, Math::max);
      }
      timers.startSingleTimer(ADD, isSharded ? SHARDED_PAUSE : TWIN_PAUSE);
    }

    @Override
    public EventHandler<Long, String> eventHandler() {
      return (count, item) -> count + 1;
    }
  }
}
