package org.raftactors.internal.commands.post;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Extension;
import org.apache.pekko.actor.typed.ExtensionId;
import org.jspecify.annotations.Nullable;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.commands.recording.Suspension;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.process.ProcessEnvironment;

/** What the relays of an actor system share. Thread-safe; nothing is durable. */
public final class Posts implements Extension {

  private static final ExtensionId<Posts> ID =
      new ExtensionId<>() {
        @Override
        public Posts createExtension(ActorSystem<?> system) {
          ProcessEnvironment process = ProcessEnvironment.of(system);
          return new Posts(MemoryPlan.share(system, HeapUse.MESSAGES), process::nanoTime);
        }
      };

  /** A message or a scheduled command is late once it has waited so long. */
  public static final long LATE_MILLIS = 10_000;

  private static final int MOST_LATE_PAIRS = 16;

  final Map<Relay, Post.Backlog> backlogs = new ConcurrentHashMap<>();
  private final Map<Relay.Host, Post.Overdue> overdue = new ConcurrentHashMap<>();
  private final Map<Relay.Host, Suspension.Summary> suspended = new ConcurrentHashMap<>();

  /** The weight of the letters that relays hold on the heap, and of the leaders' timetables. */
  public final HeapShare held;

  /** Each pass of a {@link PairSweep} needs a permit, which bounds the node's work and memory. */
  final Semaphore sweeps = new Semaphore(4);

  private final Forwarding forwarding;
  private final AtomicLong misfitPairs = new AtomicLong();
  private final AtomicBoolean unaudited = new AtomicBoolean();
  private volatile Function<ReplicaSpec, @Nullable Carrier> carriers = replica -> null;

  private volatile Function<ReplicaSpec, Hold> holds = replica -> Hold.NONE;

  Posts(HeapShare held, LongSupplier nanos) {
    this.forwarding = new Forwarding(nanos);
    this.held = held;
  }

  public static Posts get(ActorSystem<?> system) {
    return ID.apply(system);
  }

  boolean isNearlyFull() {
    return held.used() > held.size() * 3 / 4;
  }

  boolean isFull() {
    return held.used() >= held.size();
  }

  /** Lets a node carry the letters of its replicas. It gives null for any other replica. */
  public void carryBy(Function<ReplicaSpec, @Nullable Carrier> node) {
    carriers = node;
  }

  /** Tells the node that a replica has letters or marks. Returns null if it is not the node's. */
  public @Nullable Carrier carrierOf(ReplicaSpec replica) {
    return carriers.apply(replica);
  }

  /** Lets a node's audit hold keys. */
  public void holdBy(Function<ReplicaSpec, Hold> audit) {
    holds = audit;
  }

  public Hold holdOf(ReplicaSpec replica) {
    return holds.apply(replica);
  }

  /** Sums up the backlogs of the partitions that are led from here. */
  public Post.Backlog backlog() {
    return backlogs.entrySet().stream()
        .filter(each -> each.getKey().leads())
        .map(Map.Entry::getValue)
        .reduce(
            Post.Backlog.NONE,
            (one, other) ->
                new Post.Backlog(
                    one.messages() + other.messages(),
                    one.stalledPairs() + other.stalledPairs(),
                    Math.min(one.oldestMillis(), other.oldestMillis())));
  }

  /** Notes the scheduled command that has waited longest at a leader, or that none waits. */
  public void noteOverdue(Relay.Host leader, Post.@Nullable Overdue oldest) {
    overdue.compute(leader, (same, before) -> oldest);
  }

  /** Returns the longest delay of a due command in the partitions that are led from here, or 0. */
  public long scheduledDelayMillis(long now) {
    return overdueSince(now).mapToLong(each -> now - each.getValue().sinceMillis()).max().orElse(0);
  }

  private Stream<Map.Entry<Relay.Host, Post.Overdue>> overdueSince(long millis) {
    return overdue.entrySet().stream()
        .filter(each -> each.getKey().leads() && each.getValue().sinceMillis() <= millis);
  }

  /** Lists some pairs with late messages. A key with a late scheduled command is its own target. */
  public List<Forwarding.Pair> latePairs(long now) {
    Stream<Forwarding.Pair> scheduled =
        overdueSince(now - LATE_MILLIS)
            .map(each -> each.getValue().pairIn(each.getKey().partition()));
    Stream<Forwarding.Pair> sent =
        backlogs.keySet().stream()
            .filter(Relay::leads)
            .flatMap(relay -> relay.pairWaitingSince(now - LATE_MILLIS).stream());
    return Stream.concat(scheduled, sent)
        .sorted(Comparator.comparingLong(Forwarding.Pair::partition))
        .limit(MOST_LATE_PAIRS)
        .toList();
  }

  public void noteSuspensions(Relay.Host replica, Suspension.Summary summary) {
    suspended.compute(replica, (same, before) -> summary.keys() == 0 ? null : summary);
  }

  /**
   * Returns the suspended keys of the partitions that are led from here, by the partitions' ids.
   */
  public Map<Long, Suspension.Summary> suspensions() {
    Map<Long, Suspension.Summary> led = new TreeMap<>();
    suspended.entrySet().stream()
        .filter(each -> each.getKey().leads())
        .forEach(each -> led.put(each.getKey().partition(), each.getValue()));
    return led;
  }

  /** Returns the number of pairs whose numbers do not fit, which the node's audit sets. */
  public AtomicLong misfitPairs() {
    return misfitPairs;
  }

  /** Returns whether the node has yet to finish the audit that follows a restore or a recovery. */
  public AtomicBoolean unaudited() {
    return unaudited;
  }

  public Forwarding forwarding() {
    return forwarding;
  }
}
