package org.raftactors.cluster.internal.runtime.state;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.Done;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.client.once.ExactlyOnceGate;
import org.raftactors.cluster.internal.map.bootstrap.RestoredAt;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.internal.support.format.Feature;

/**
 * Raises the cluster to the level of {@link Feature#HOSTED_ENTRIES} when a request or this node's
 * data needs it, to that of {@link Feature#ID_RENEWAL} for request ids and timers, and to any level
 * that a feature {@linkplain #request asks for}. The level is durable in the system partition and
 * in each node's notes; nothing here is. Each step follows from the present map, so any node can go
 * on after a crash. For any thread.
 *
 * <p>A request id or timer that raises the level waits for that. If the system partition does not
 * answer within three seconds, the request is served in the older format. Below level 4, an id or
 * timer belongs to the 64-bit hash of its key instead of the key, so two keys with the same hash
 * share it until it expires, fires or is replaced. From level 4 on, a pending timer can also be
 * cancelled while its partition is at the limit for request ids.
 */
public final class LevelGate implements ExactlyOnceGate {

  /** Time for one step, and for the first hello of a node whose level is not known. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  /** Time for which requests wait for a level that they can do without. */
  private static final Duration BRIEF_PATIENCE = Duration.ofSeconds(3);

  /** Makes one change of the map, as {@link MapChanges#change} does. */
  public interface Changes {
    CompletionStage<?> change(Function<ClusterMap, Optional<SystemCommand>> step, Duration within);
  }

  private record Node(Supplier<ClusterMap> map, Changes changes, long since) {}

  private final Releases releases;
  private final Owners owners = new Owners();
  private volatile @Nullable Node node;
  private final LongSupplier nanos;
  private final AtomicInteger neededByData = new AtomicInteger();
  private volatile Map<Long, RestoredAt> restored = Map.of();
  private CompletableFuture<?> step = CompletableFuture.completedFuture(Done.getInstance());
  private OptionalLong firstAsked = OptionalLong.empty();

  LevelGate(Releases releases, LongSupplier nanos) {
    this.releases = releases;
    this.nanos = nanos;
  }

  /** Called when the node starts. Requests wait until then. */
  public void connect(Supplier<ClusterMap> map, Changes changes) {
    node = new Node(map, changes, nanos.getAsLong());
  }

  /** Notes that a replica holds data of a feature, as after a restore into a new cluster. */
  public void dataNeeds(Feature feature) {
    if (feature.isIn(Feature.LAST_AUTOMATIC_LEVEL)) {
      neededByData.accumulateAndGet(feature.level(), Math::max);
    }
  }

  /** Notes the states that a backup has brought. Called at each start, before any replica runs. */
  public void restored(Map<Long, RestoredAt> positions) {
    restored = Map.copyOf(positions);
    if (positions.values().stream().anyMatch(RestoredAt::hosted)) {
      dataNeeds(Feature.HOSTED_ENTRIES);
    }
  }

  boolean wasRestoredWithExactlyOnceState(PartitionId partition) {
    RestoredAt at = restored.get(partition.value());
    return at != null && at.hosted();
  }

  /** Tells why a node cannot join that could not read the data, whatever the map says so far. */
  public Optional<String> keepsOut(String joiner, int level) {
    int needed = neededByData.get();
    return level < needed
        ? Optional.of(
            "the cluster's data needs level %d, and node %s reads up to %d: upgrade it first"
                .formatted(needed, joiner, level))
        : Optional.empty();
  }

  /** Takes the next step if the data is ahead of the cluster's level. */
  public void followData() {
    Node started = node;
    int needed = neededByData.get();
    if (started != null && started.map().get().level() < needed) {
      stepTowards(started, needed);
    }
  }

  @Override
  public boolean isOpen() {
    Node started = node;
    return started != null && started.map().get().allows(Feature.HOSTED_ENTRIES);
  }

  @Override
  public synchronized Optional<String> ask() {
    Node started = node;
    if (started == null || isOpen()) {
      return Optional.empty();
    }
    ClusterMap map = started.map().get();
    if (firstAsked.isEmpty() && map.version() > 0) {
      firstAsked = OptionalLong.of(nanos.getAsLong());
    }
    stepTowards(started, Feature.HOSTED_ENTRIES.level());
    return refusal(
        map,
        firstAsked.isPresent() && nanos.getAsLong() - firstAsked.getAsLong() > PATIENCE.toNanos());
  }

  /**
   * Takes the next step towards the level of a feature, without blocking. The feature calls this
   * again and again until the map has the level, and uses its older form until then.
   *
   * @return false if waiting is of no use, because a node is not known to read the level or only an
   *     operator may raise it
   */
  public boolean request(Feature feature) {
    return askFor(feature.level());
  }

  /** The same for a level that a client names. */
  public boolean askFor(int level) {
    Node started = node;
    if (started == null) {
      return true;
    } else if (level > Feature.LAST_AUTOMATIC_LEVEL) {
      return started.map().get().level() >= level;
    }
    stepTowards(started, level);
    return reachable(started.map().get()) >= level;
  }

  /** Returns the highest level that all nodes are known to read. */
  int reachable(ClusterMap map) {
    return Math.max(map.level(), members(map).mapToInt(releases::level).min().orElse(0));
  }

  private synchronized void stepTowards(Node started, int level) {
    if (step.isDone() && next(started.map().get(), level).isPresent()) {
      step = started.changes().change(map -> next(map, level), PATIENCE).toCompletableFuture();
    }
  }

  /** Returns the gate for request ids and timers. */
  public ExactlyOnceGate forOwners() {
    return owners;
  }

  /**
   * Request ids and timers name their key from {@link Feature#KEY_OWNERS} on, and retries renew
   * their ids from {@link Feature#ID_RENEWAL} on. If all nodes read such a level, the requests wait
   * until it is raised. If a node does not, or the system partition does not answer soon, they go
   * on in an older format.
   */
  private final class Owners implements ExactlyOnceGate {
    private OptionalLong raisingSince = OptionalLong.empty();

    @Override
    public boolean admitsOwners() {
      Node started = node;
      return started != null && started.map().get().allows(Feature.KEY_OWNERS);
    }

    @Override
    public boolean isOpen() {
      Node started = node;
      return (started != null && started.map().get().allows(Feature.ID_RENEWAL))
          || (LevelGate.this.isOpen() && !isWorthWaiting());
    }

    private synchronized boolean isWorthWaiting() {
      if (!raise()) {
        raisingSince = OptionalLong.empty();
        return false;
      } else if (raisingSince.isEmpty()) {
        raisingSince = OptionalLong.of(nanos.getAsLong());
      }
      return nanos.getAsLong() - raisingSince.getAsLong() < BRIEF_PATIENCE.toNanos();
    }

    /** Takes the next step, and returns false if a node stands in the way. */
    private boolean raise() {
      return node != null
          && (request(Feature.ID_RENEWAL) || (!admitsOwners() && request(Feature.KEY_OWNERS)));
    }

    @Override
    public Optional<String> ask() {
      return raise() ? Optional.empty() : LevelGate.this.ask();
    }
  }

  /**
   * The next command towards the level; empty if it is reached, or a node stands in the way. The
   * level of a node that said hello and went down before it wrote to the map is written for it.
   */
  public Optional<SystemCommand> next(ClusterMap map, int level) {
    if (map.level() >= level || older(map, level).findAny().isPresent()) {
      return Optional.empty();
    }
    return members(map)
        .filter(each -> each.level() < level)
        .findFirst()
        .map(each -> each.at(each.host(), each.port(), levelOf(map, each)))
        .<SystemCommand>map(each -> new SystemCommand.PutNode(map.version(), each))
        .or(() -> Optional.of(new SystemCommand.RaiseLevel(map.version(), level)));
  }

  /** The step of {@link #next} if it writes the level of a node that this process has not heard. */
  public Optional<SystemCommand> introductionOfUnheard(ClusterMap map, int level) {
    return next(map, level)
        .filter(
            it -> it instanceof SystemCommand.PutNode put && !releases.wasHeard(put.node().id()));
  }

  /**
   * Names the nodes that stand in the way.
   *
   * @param waited true if those that have not said hello count too
   */
  Optional<String> refusal(ClusterMap map, boolean waited) {
    return refusal(
        map,
        waited,
        Feature.HOSTED_ENTRIES.level(),
        "sessions, request ids, tickets, timers and typed entries");
  }

  /** The same for any level, and the features that need it. */
  public Optional<String> refusal(ClusterMap map, boolean waited, int level, String features) {
    List<String> reasons =
        older(map, level)
            .filter(each -> waited || releases.wasHeard(each.id()))
            .map(this::reason)
            .toList();
    return reasons.isEmpty() || map.level() >= level
        ? Optional.empty()
        : Optional.of(
            "%s need level %d on all nodes, and %s"
                .formatted(features, level, String.join("; ", reasons)));
  }

  /** Names the nodes because of which a replica here cannot record. */
  public Optional<String> obstacleToRecording(ClusterMap map) {
    return refusal(map, true, Feature.RECORDING.level(), "recorded outcomes")
        .filter(any -> Feature.RECORDING.isIn(neededByData.get()));
  }

  private String reason(MappedNode older) {
    return releases.wasHeard(older.id())
        ? "node %s reads up to %d: upgrade it first".formatted(older.id(), releases.level(older))
        : "node %s is silent and not known to have it: start it with this release, or replace it"
            .formatted(older.id());
  }

  private Stream<MappedNode> older(ClusterMap map, int level) {
    return members(map).filter(each -> levelOf(map, each) < level);
  }

  /**
   * A hello from before this process may be outdated, and a level never falls. So such a hello
   * counts only once its sender has had time to say hello again. A level that the sender has
   * written into the map wins, because the sender may have gone back to an earlier release. But the
   * first map of a restored cluster gives each node the level of the backup, which says nothing
   * about its release.
   */
  private int levelOf(ClusterMap map, MappedNode member) {
    Node started = node;
    boolean hasWaited = started != null && nanos.getAsLong() - started.since() > PATIENCE.toNanos();
    return hasWaited
        ? releases.lastKnownLevel(member, restored.isEmpty() ? 0 : map.level())
        : releases.level(member);
  }

  private static Stream<MappedNode> members(ClusterMap map) {
    return map.nodes().stream().filter(each -> each.standing() != NodeStanding.GONE);
  }
}
