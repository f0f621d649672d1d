package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.map.placement.Intent;
import org.raftactors.cluster.internal.map.placement.Outlook;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.operations.moves.ReportPolls;
import org.raftactors.cluster.internal.operations.partitions.ChangeOutcomes;
import org.raftactors.cluster.internal.operations.partitions.MoveCancellation;
import org.raftactors.cluster.internal.operations.partitions.PartitionRequest;
import org.raftactors.cluster.internal.operations.partitions.PartitionViews;
import org.raftactors.cluster.internal.operations.partitions.Placement;
import org.raftactors.cluster.internal.operations.partitions.PlanViews;
import org.raftactors.cluster.internal.operations.partitions.PlanWatch;
import org.raftactors.cluster.internal.operations.partitions.Preflight;
import org.raftactors.cluster.internal.operations.partitions.ReplicaQuestions;
import org.raftactors.cluster.internal.operations.partitions.Wish;
import org.raftactors.cluster.internal.operations.partitions.Wishes;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.MapListeners;
import org.raftactors.cluster.internal.runtime.state.NodeRoutes;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.KeySpace;

/**
 * The partitions of the cluster, and requests to change them, which any node takes. Obtained from
 * {@link RaftCluster#partitions()}. Thread-safe.
 *
 * <p>A request is answered as soon as the cluster has decided on it, within half a minute. The plan
 * goes on by itself, also if the node that took the request stops; {@link #whenDone} follows it.
 * Each request but {@link #split(PartitionId)} may be repeated without a further effect. The first
 * one that is granted raises the {@linkplain RaftCluster#level level} of the cluster.
 *
 * <p>This code splits the partition that owns a busy key, and logs each stage of the plan:
 *
 * <pre>{@code
 * ClusterPartitions partitions = node.cluster().partitions();
 * partitions
 *     .split(partitions.ownerOf("article-7").id())
 *     .thenCompose(answer -> partitions.whenDone(answer, plan -> log.info("{}", plan)));
 * }</pre>
 *
 * <p>A partition takes part in only one plan at a time. A split or merge begins only when all
 * replicas of its partitions answer, and is given up if it is not decided within {@code
 * raft-actors.reshaping.give-up-after}. Only the main application's key ranges are split and
 * merged. The partitions of a named application can only move.
 *
 * <p>The cluster remembers the outcomes of its last 128 splits, merges and removals. Each node
 * remembers the outcomes of the last 256 moves that it has seen. The outcome of an older plan is
 * {@code Unknown}.
 *
 * <p><b>Disk space.</b> A plan is refused unless every node that takes part has room for it. The
 * size of a partition is its last snapshot plus the log after that snapshot.
 *
 * <ul>
 *   <li>A split needs the partition's size on each of its nodes. It copies no rows.
 *   <li>A merge needs the size of the partition that ends on each of that partition's nodes. In
 *       addition, each node of the survivor needs twice that size, the survivor's size, and room
 *       for the rows of the partition that ends.
 *   <li>The target of a move needs twice the size of all partitions that are moving to it, and room
 *       for their rows.
 * </ul>
 *
 * <p>Only the free space above {@code min-free-disk} in the store, and above {@code
 * snapshot-min-free-disk} in the snapshot directory, counts as room. The smaller of the two
 * remainders applies. Each node checks its room again just before a split or merge becomes
 * irreversible, and the plan is given up if the room is not enough. The checks know neither the
 * space that a state machine needs for storage of its own, nor the free space of a custom {@code
 * snapshot-store}.
 *
 * <p>If a state machine's {@code split} or {@code merge} throws, all replicas of the partition stop
 * until you deploy one that works. So test both in a simulation first.
 */
public final class ClusterPartitions {

  private static final String NOT_RUNNING =
      "the node that was asked has not started, or has stopped: ask another one";

  private final ProcessEnvironment process;
  private final NodeState state;
  private final Supplier<Optional<MapChanges>> changes;
  private final ReportPolls reports;

  private final PlanWatch plans;
  private final Preflight preflight;

  ClusterPartitions(
      ActorSystem<?> system,
      NodeSettings settings,
      NodeState state,
      NodeRoutes routes,
      ReportPolls reports,
      Supplier<Optional<MapChanges>> changes) {
    ReplicaQuestions replicas = new ReplicaQuestions(system, routes);
    this.process = ProcessEnvironment.of(system);
    this.state = state;
    this.changes = changes;
    this.reports = reports;

    this.plans = new PlanWatch(state, replicas);
    this.preflight =
        new Preflight(process, state, replicas, reports, settings.reshape().mergeMaxBytes());
    MapListeners.of(state).follow(Runnable::run, plans::note, state.stopped());
  }

  /**
   * Lists the partitions as this node knows them. Asks no other node, so the list is an old one
   * while this node starts or is cut off, and empty until it knows its cluster.
   *
   * @return the ranges by position, so that neighbours follow each other; then the named partitions
   */
  public List<ClusterPartition> list() {
    return state.isMapped() ? PartitionViews.all(state.map()) : List.of();
  }

  /**
   * Lists the partitions of a named application as this node knows them.
   *
   * @param application any named application
   * @return in the order of their indexes; empty until the cluster has created them
   */
  public List<ClusterPartition> list(NamedApplication<?, ?, ?> application) {
    return PartitionViews.all(state.map(), application.name());
  }

  /**
   * Returns {@link #list()} with all changes that were decided before this call.
   *
   * @return fails with a {@link java.util.concurrent.TimeoutException} while the system partition
   *     has no leader, and with an {@link IllegalStateException} before this node's start
   */
  public CompletionStage<List<ClusterPartition>> latest() {
    return latestMap().thenApply(PartitionViews::all);
  }

  /** {@return the ids of {@link #list()}, ascending} Before that has any, those of the settings. */
  public List<PartitionId> ids() {
    return state.map().partitions().all().stream()
        .filter(each -> !each.isRetired())
        .map(MappedPartition::id)
        .toList();
  }

  /**
   * {@return the partition of an id, if {@link #list()} has it}
   *
   * @param id any id
   */
  public Optional<ClusterPartition> get(PartitionId id) {
    if (!state.isMapped()) {
      return Optional.empty();
    }
    ClusterMap map = state.map();
    return PartitionViews.find(map, id).map(found -> PartitionViews.of(map, found));
  }

  /**
   * {@return the partition of a name, if {@link #list()} has it}
   *
   * @param name any text
   */
  public Optional<ClusterPartition> named(String name) {
    ClusterMap map = state.map();
    return PartitionViews.find(map, name).map(found -> PartitionViews.of(map, found));
  }

  /**
   * {@return the partition of {@link #list()} that holds a key} Until this node knows its cluster,
   * the answer follows from its settings, and may be wrong.
   *
   * @param key any text
   */
  public ClusterPartition ownerOf(String key) {
    ClusterMap map = state.map();
    return PartitionViews.of(
        map, map.partitions().at(new KeySpace(map.initialPartitions()).position(key)));
  }

  /**
   * {@return the partition of a named application that holds a key; empty until it is created}
   *
   * @param application any named application
   * @param key any text
   */
  public Optional<ClusterPartition> ownerOf(NamedApplication<?, ?, ?> application, String key) {
    return PartitionViews.ownerOf(state.map(), application.name(), key);
  }

  /**
   * Asks the nodes for load and size of the partitions.
   *
   * @return within seconds; wakes no partition
   */
  public CompletionStage<Map<PartitionId, PartitionUsage>> usage() {
    return reports
        .usage(state.map().partitions().all())
        .thenApply(
            all -> {
              Map<PartitionId, PartitionUsage> usage = new TreeMap<>();
              all.forEach(
                  (id, each) ->
                      usage.put(id, new PartitionUsage(each.requestsPerSecond(), each.bytes())));
              return usage;
            });
  }

  /**
   * Splits a range in the middle. The upper half becomes a new partition on the same nodes. Asking
   * again afterwards splits the lower half.
   *
   * @param partition one with a range, whose state machine is divisible
   * @return the decision
   */
  public CompletionStage<PartitionChange> split(PartitionId partition) {
    return request(wishes -> wishes.split(partition));
  }

  /**
   * Splits a range at a position.
   *
   * @param partition one with a range, whose state machine is divisible
   * @param boundary first position of the new partition, unsigned
   * @return the decision
   */
  public CompletionStage<PartitionChange> split(PartitionId partition, long boundary) {
    return request(wishes -> wishes.split(partition, boundary));
  }

  /**
   * Splits the range of a key at that key's position.
   *
   * @param key becomes the first one of the new partition
   * @return the decision
   */
  public CompletionStage<PartitionChange> splitAt(String key) {
    return request(wishes -> wishes.splitAt(key));
  }

  /**
   * Merges two neighbours, wherever their replicas are. The one with the lower id survives.
   * Requests for keys of the other one wait while its state is copied. A survivor with fewer voters
   * first gets the other partition's replication factor, and its new voters. If that takes longer
   * than a request may, the answer is {@code BUSY}: the factor stays, so ask again later.
   *
   * <p>The merge deletes the learners of the partition that ends, so add them to the survivor first
   * if you need them. The only way to undo a merge is a new split. A partition above {@code
   * raft-actors.reshaping.merge-max-bytes} can be split, and its parts merged one by one.
   *
   * @param one a partition with a range
   * @param other the one before or behind it in {@link #list()}
   * @return the decision
   */
  public CompletionStage<PartitionChange> merge(PartitionId one, PartitionId other) {
    return request(wishes -> wishes.merge(one, other));
  }

  /**
   * Moves a replica. The old one serves until the new one has caught up. Balancing then leaves the
   * partition alone for {@code raft-actors.placement.manual-move-hold}.
   *
   * <p>A move needs only a majority of the partition's voters. The cluster gives it up if the
   * target node leaves or has a full disk. It also gives up if the target has been silent or short
   * of disk space, or has made no progress, for {@code raft-actors.node.repair-after}. If the
   * partition loses another voter while a healthy replica is moving, the move is given up so that
   * the repair can go first.
   *
   * @param partition any partition of the application
   * @param from a node with a replica of it, which need not run
   * @param to a node without one
   * @return the decision
   */
  public CompletionStage<PartitionChange> move(PartitionId partition, NodeId from, NodeId to) {
    return request(wishes -> wishes.move(partition, from, to));
  }

  /**
   * Creates an empty partition that holds no range of keys. Requests reach it by its id.
   *
   * <p>The partition belongs to the main application.
   *
   * @param name 1 to 255 characters; the prefix {@code raft-actors.app/} is reserved
   * @return the decision, with the id of the new partition or of the one that has the name already
   */
  public CompletionStage<PartitionChange> create(String name) {
    return create(name, 0);
  }

  /**
   * The same with a replication factor of its own.
   *
   * @param name 1 to 255 characters
   * @param factor number of voters; 0 for that of the cluster
   * @return the decision
   */
  public CompletionStage<PartitionChange> create(String name, int factor) {
    CompletionStage<?> polled =
        running().isPresent()
            ? reports.refresh()
            : CompletableFuture.completedStage(Done.getInstance());
    return polled.thenCompose(
        fresh ->
            request(
                wishes ->
                    wishes.create(
                        name,
                        factor,
                        map -> reports.placement().place(map, 1, Math.max(0, factor)).get(0))));
  }

  /**
   * Removes a named partition and deletes its data on all nodes.
   *
   * <p>The partition needs no leader. If a move or a cancelled removal is open, the request watches
   * that plan for up to 10 s. It is refused with {@code BUSY} if the plan advances, or a replica of
   * the moving partition works on a snapshot. If the plan stands still, the partition is deleted at
   * once, without waiting for the readers of its log.
   *
   * @param name as it was created; or {@code raft-actors.app/NAME} for all partitions of a named
   *     application, which no node may run any more
   * @return the decision
   */
  public CompletionStage<PartitionChange> remove(String name) {
    return request(wishes -> wishes.remove(name));
  }

  /**
   * Gives a partition a replication factor of its own. Replicas are added or removed afterwards, as
   * {@link #placement} shows.
   *
   * @param partition any partition of the application
   * @param factor number of voters; 0 for that of the cluster, see {@link RaftCluster#replicate}
   * @return the decision
   */
  public CompletionStage<PartitionChange> replicate(PartitionId partition, int factor) {
    return request(wishes -> wishes.replicate(partition, factor));
  }

  /**
   * Has the cluster give up a split, merge, removal or move, if it still can. A move can be given
   * up until its new replica votes. Balancing then leaves the partition alone as after {@link
   * #move}, but a repair or a leaving node begins another move.
   *
   * <p>A move that only removes a replica cannot be cancelled.
   *
   * @param plan its id
   * @return the state of the plan then, or a refusal; {@link #whenDone} tells how it ends
   */
  public CompletionStage<PartitionChange> cancel(long plan) {
    long end = process.nanoTime() + ChangeOutcomes.PATIENCE.toNanos();
    return request(wishes -> wishes.cancel(plan))
        .thenCompose(
            answer ->
                answer instanceof PartitionChange.Begun open
                        && open.plan().kind() == PartitionPlan.Kind.MOVE
                    ? new MoveCancellation(
                            state,
                            reports.placement(),
                            changes.get().orElseThrow(),
                            preflight.replicas(),
                            plans,
                            open.plan(),
                            Duration.ofNanos(end - process.nanoTime()))
                        .run()
                    : CompletableFuture.completedStage(answer));
  }

  /**
   * Tells how far a plan is, as this node knows it.
   *
   * @param plan its id
   * @return empty if this node has not heard of it; {@code Unknown} if it has ended long ago
   */
  public CompletionStage<Optional<PartitionChange>> progress(long plan) {
    return plan < 1 ? CompletableFuture.completedStage(Optional.empty()) : plans.look(plan);
  }

  /**
   * Waits for the end of a change, without a deadline.
   *
   * @param change the answer to a request, of any node
   * @return that answer itself unless it is {@code Begun}; else {@code Done}, {@code GivenUp}, or
   *     {@code Unknown} if this node stops before. Cancelling it ends only the wait
   */
  public CompletionStage<PartitionChange> whenDone(PartitionChange change) {
    return whenDone(change, stage -> {});
  }

  /**
   * The same with progress.
   *
   * @param change the answer to a request, of any node
   * @param progress gets the open plan at once and then as it changes, one call at a time; must not
   *     block
   * @return as {@link #whenDone(PartitionChange)}
   */
  public CompletionStage<PartitionChange> whenDone(
      PartitionChange change, Consumer<PartitionPlan> progress) {
    return change instanceof PartitionChange.Begun begun
        ? plans.follow(begun.plan(), progress)
        : CompletableFuture.completedStage(change);
  }

  /**
   * Tells which replicas are to move, and why. Changes nothing.
   *
   * @return fails as {@link #latest} does
   * @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag.
  @InternalApi
  public CompletionStage<Placement> placement() {
    return latestMap()
        .thenCompose(confirmed -> reports.refresh())
        .thenApplyAsync(fresh -> placement(state.map()), process.executor());
  }

  private Placement placement(ClusterMap map) {
    Outlook outlook = reports.placement().outlook(map);
    return new Placement(
        map.isBalancing(),
        PlanViews.open(map),
        outlook.steps().stream()
            .map(
                each -> new Placement.Step(each.partition(), each.from(), each.to(), each.reason()))
            .toList(),
        outlook.more(),
        outlook.waits().stream()
            .map(
                each ->
                    new Placement.Wait(
                        each.partition(),
                        each.text(),
                        each.obstacle() == Intent.Obstacle.TURN
                            || each.obstacle() == Intent.Obstacle.UNSETTLED))
            .toList());
  }

  /**
   * Switches moves for balance on or off. They are on in a new cluster. Repairs and departures go
   * on in any case.
   *
   * @param on true also lets replicas move again that {@link #move} has placed
   * @return the decision
   */
  public CompletionStage<ClusterChange> balance(boolean on) {
    Duration within = ChangeOutcomes.PATIENCE.dividedBy(2);
    Function<ClusterMap, Optional<SystemCommand>> setting =
        map ->
            map.isBalancing() == on
                ? Optional.empty()
                : Optional.of(
                    new SystemCommand.PutSetting(
                        map.version(), ClusterMap.BALANCE, on ? "" : "off"));
    return ChangeOutcomes.of(
        changes.get(),
        started ->
            on
                ? started
                    .change(reports.placement()::balance, within)
                    .thenCompose(
                        first ->
                            first instanceof SystemAnswer.Done
                                ? started.change(setting, within)
                                : CompletableFuture.completedStage(first))
                : started.change(setting, within));
  }

  private CompletionStage<ClusterMap> latestMap() {
    return running()
        .map(started -> started.latest(ChangeOutcomes.PATIENCE))
        .orElseGet(() -> CompletableFuture.failedStage(new IllegalStateException(NOT_RUNNING)));
  }

  private CompletionStage<PartitionChange> request(Function<Wishes, Wish> wish) {
    return running()
        .map(
            started ->
                new PartitionRequest(
                        state,
                        reports.placement(),
                        started,
                        preflight,
                        plans,
                        ChangeOutcomes.PATIENCE)
                    .run(wish))
        .orElseGet(
            () ->
                CompletableFuture.completedStage(
                    new PartitionChange.Refused(PartitionChange.Reason.UNAVAILABLE, NOT_RUNNING)));
  }

  private Optional<MapChanges> running() {
    return changes.get().filter(started -> !state.stopped().isDone());
  }
}
