package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.Applied;
import org.raftactors.Codec;
import org.raftactors.Committed;
import org.raftactors.LeaderWork;
import org.raftactors.ReadResult;
import org.raftactors.cluster.internal.client.projection.CatchingUp;
import org.raftactors.cluster.internal.client.projection.ClientLogs;
import org.raftactors.cluster.internal.client.projection.ProjectionNames;
import org.raftactors.cluster.internal.client.projection.RowPages;
import org.raftactors.cluster.internal.client.projection.Runner;
import org.raftactors.cluster.internal.client.projection.Target;
import org.raftactors.internal.commands.stream.FollowedCommand;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;

/**
 * Keeps another system up to date with the commands that an application's partitions have applied.
 * Its runner follows all partitions of a client across splits, merges, moves and failovers, passes
 * their commands to a {@link Handler}, and keeps its progress in an {@link OffsetStore}. Instances
 * are immutable, and may be started any number of times.
 *
 * <p>For a read model of the rows of a {@code DiskMachine}, use {@link #ofRows} and {@link #runOn}.
 *
 * <p><b>Guarantees.</b> No command is skipped, and the commands of each key are handled in order.
 * Each command is handled exactly once if the handler writes through the store's transaction, and
 * at least once otherwise. Several runners of one projection may overlap, because each commit names
 * the offset that it expects. The runner that loses logs a warning, pauses, and loads the offset
 * again. With a store that has no transactions, it may repeat a batch after the winner has handled
 * later commands.
 *
 * <p><b>Failures.</b> If the handler, the store or the codec throws, the runner loads the offset
 * again and retries, after a pause that grows from 100 ms to 10 s. If the log no longer has the
 * entries after the offset, the runner ends with a {@link ProjectionGapException}, unless the
 * projection can be {@linkplain #withRebuild(Object, Rebuild) rebuilt}. If a partition has no
 * available replica, the runner waits for that partition and continues with the others. It logs its
 * retries as warnings, without the messages of your exceptions, because those may quote commands.
 * It has no timeout for your code.
 *
 * <p><b>Health.</b> Every runner reports its delay to the metric {@code
 * raft_projection_delay_seconds} and to {@code explain}, also from a client without a replica.
 * After a failure, it handles single entries at first, so that it stops at the entry that fails.
 * The finding names the key of the command that the handler was going through. If the handler has
 * collected the commands of the entry first, it names the keys of all of them. A runner that has
 * ended with a failure is reported until its process starts that projection again, or ends.
 *
 * <p><b>Other clusters.</b> The offset has a fingerprint of its cluster. After a restore or a
 * recovery, the runner waits for {@link RaftCluster#resume}, and then goes on as after a gap. In
 * any other cluster, the runner changes nothing, and ends with an {@link IllegalArgumentException}.
 * A {@link RaftGroup} whose data was deleted counts as another cluster. A runner asks a group for
 * its id at the start, and whenever a replica is spawned. That appends 13 entries without commands
 * to the log, so the runner waits until the group accepts writes.
 *
 * <p><b>Holds.</b> A runner makes every replica keep its log from the stored offset on, even while
 * the handler fails. This includes the logs of partitions whose split the projection has not
 * reached yet. Until a runner has loaded its offset, it holds all logs of its application. The
 * holds last for {@linkplain #withHold ten minutes} after a runner has stopped or crashed, so that
 * the next runner can take them over. A new replica begins with a snapshot, so the holds do not
 * survive the loss or move of all replicas. A replica that restarts or is born without a runner has
 * no hold. A merge or removal waits for a projection for {@code
 * raft-actors.reshaping.wait-for-readers}, and for less time if the surviving partition needs a
 * repair.
 *
 * <p><b>Resources.</b> Every commit writes the whole offset. Log entries without commands, such as
 * those of elections, also cause a commit, but no call of the handler. For each partition, the
 * runner keeps one page of the log and one entry in memory. Beyond that, it buffers at most two
 * batches or about 16 MiB of commands and outcomes. It uses up to two places at each replica, which
 * has {@code log-readers} places for projections and as many for streams.
 *
 * <p><b>Gaps.</b> The log that a runner needs is gone in these cases:
 *
 * <ul>
 *   <li>The projection is new, and the cluster no longer has its first commands.
 *   <li>No runner runs for the time of the hold, and a log is then compacted or merged away.
 *   <li>All replicas of a partition restart, or a split creates them, and they compact their logs
 *       before a runner is back.
 *   <li>The projection lags by more than {@code log-kept-for-readers-bytes} in one partition, or
 *       while a node stays short of disk space, or a merge or removal has waited for it in vain.
 *   <li>All replicas that have the unread entries are moved or lost.
 * </ul>
 *
 * <p>A projection of commands is therefore no audit trail, so keep history in numbered rows. It
 * also gets the commands that your rules have declined. Do not build one from a stream in each
 * partition's leader work, because such a stream can miss commands during a merge. An older copy of
 * a group's data does not count as another cluster.
 *
 * <p>If a named partition of any application is both created and removed while no runner runs, the
 * projection reports a gap. It misses that partition without a report if 128 other splits, merges
 * or removals have followed.
 *
 * @param <C> commands
 * @param <Q> queries
 * @param <R> results
 * @param <T> the transaction of the offset store
 */
public final class RaftProjection<C, Q, R, T> {
  private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,100}");
  private static final int LARGEST_BATCH = 100_000;

  /**
   * Applies commands to the projected data. A runner makes one call at a time, on Pekko's
   * dispatcher for blocking work.
   *
   * <p>To skip a command on which the handler always fails, catch the exception in the handler.
   * Before you catch an {@code SQLException}, set a savepoint and roll back to it. PostgreSQL
   * aborts the whole transaction after a failed statement, and the batch then fails.
   *
   * @param <T> the transaction of the offset store
   * @param <C> commands
   */
  @FunctionalInterface
  public interface Handler<T, C> {
    /**
     * Handles a batch of log entries. The offset is stored only after this method has returned.
     * Each entry can have the commands of many keys, so tell commands apart by {@link Applied#id}
     * or {@link Committed#idOf}, and never by a token.
     *
     * @param transaction the transaction in which the offset is stored
     * @param entries at least one entry, from any partitions, in the order in which to handle them
     * @throws Exception to get these entries again later, perhaps in other batches
     */
    void handle(T transaction, List<Committed<C>> entries) throws Exception;
  }

  /**
   * Replaces the projected data with the present state. Each call has a transaction of its own, and
   * is made and retried like a call of the {@link Handler}.
   *
   * @param <T> the transaction of the offset store
   * @param <R> results
   */
  public interface Rebuild<T, R> {
    /**
     * Deletes all projected data. A rebuild that a split or merge disturbs begins here again.
     *
     * @param transaction the transaction in which the offset is stored
     * @throws Exception to be called again later
     */
    void clear(T transaction) throws Exception;

    /**
     * Adds the state of one partition. The handler later gets exactly the commands after this
     * state.
     *
     * @param transaction the transaction in which the offset is stored
     * @param state the partition's answer to the rebuild's query
     * @throws Exception to be called again later, with a newer state of this partition
     */
    void load(T transaction, R state) throws Exception;
  }

  /**
   * Keeps a read model equal to the rows of a {@code DiskMachine}. A runner makes one call at a
   * time, on Pekko's dispatcher for blocking work, and many calls share a transaction. If a method
   * throws, the transaction is rolled back and tried again.
   *
   * <p>{@link #clear} comes first, and before each rebuild. Between two clears, the changes of a
   * key come in their order, and none repeats or goes back, provided that the handler writes
   * through the transaction. Otherwise batches can repeat, and overlapping runners need fencing.
   * The changes of one command share a transaction, but the first copy of a large key may take
   * several. Different keys have no order, so constraints across keys can fail.
   *
   * <p>Deletions name rows by their bytes, which for a text are UTF-8, and may name absent rows.
   * Keep {@link KeyedRow#nameBytes} in a binary column, because a database sorts text in another
   * order.
   *
   * @param <T> the transaction of the offset store
   */
  public interface RowHandler<T> {
    /**
     * Adds a row, or replaces the row with the same key and name.
     *
     * @param transaction the transaction in which the offset is stored
     * @param row the row
     * @throws Exception to be called again later
     */
    void put(T transaction, KeyedRow row) throws Exception;

    /**
     * Has the effect of a {@link #put} for each row in turn. Override it to write the rows in one
     * batch. After a failure, the runner tries again with {@code put}, which shows the key that
     * fails.
     *
     * @param transaction the transaction in which the offset is stored
     * @param rows up to 1,000 rows of any keys, among which a row can appear more than once
     * @throws Exception to be called again later
     */
    default void putAll(T transaction, List<KeyedRow> rows) throws Exception {
      for (KeyedRow row : rows) {
        put(transaction, row);
      }
    }

    /**
     * Deletes one row.
     *
     * @param transaction the transaction in which the offset is stored
     * @param key the key of the row
     * @param name the name of the row
     * @throws Exception to be called again later
     */
    void delete(T transaction, String key, byte[] name) throws Exception;

    /**
     * Deletes a range of one key's rows, whose names are compared as unsigned bytes. The range is
     * cut to the projection's prefix, so the erasure of a whole key arrives here, too.
     *
     * @param transaction the transaction in which the offset is stored
     * @param key the key of the rows
     * @param from the lowest name to delete
     * @param to the lowest name to keep, which need not be a text. With the empty prefix, an open
     *     end is 256 bytes of 0xff, so no name may begin with those.
     * @throws Exception to be called again later
     */
    void deleteRange(T transaction, String key, byte[] from, byte[] to) throws Exception;

    /**
     * Deletes all projected data. The read model is incomplete until {@link #copied}.
     *
     * @param transaction the transaction in which the offset is stored
     * @throws Exception to be called again later
     */
    void clear(T transaction) throws Exception;

    /**
     * Announces that the read model is complete, once after each {@link #clear}.
     *
     * @param transaction the transaction of the last page of rows
     * @throws Exception to be called again later
     */
    default void copied(T transaction) throws Exception {}
  }

  /** A runner that was started. Thread-safe. */
  public static final class Running {
    private final ProcessEnvironment process;
    private final String name;
    private final ActorRef<Runnable> runner;
    private final CompletableFuture<Done> ended;
    private final AtomicReference<@Nullable Throwable> trouble;
    private final AtomicBoolean isStopping;

    private Running(
        ProcessEnvironment process,
        String name,
        ActorRef<Runnable> runner,
        CompletableFuture<Done> ended,
        AtomicReference<@Nullable Throwable> trouble,
        AtomicBoolean isStopping) {
      this.isStopping = isStopping;
      this.process = process;
      this.name = name;
      this.runner = runner;
      this.ended = ended;
      this.trouble = trouble;
    }

    /**
     * Stops the runner after its present call of the handler or the store. May be repeated.
     *
     * @return ends like the stage of {@link #whenEnded}, but fails with a {@link
     *     java.util.concurrent.TimeoutException} if that call has not returned within 30 s
     */
    public CompletionStage<Done> stop() {
      isStopping.set(true);
      if (!ended.isDone()) {
        runner.tell(Runner.STOP);
      }
      return Stops.bounded(process, ended, () -> "the projection '" + name + "'");
    }

    /**
     * Waits for the end of the runner.
     *
     * @return completes after {@link #stop}, or when the client or the actor system has stopped;
     *     fails with a {@link ProjectionGapException}, or with an {@link IllegalArgumentException}
     *     if the runner cannot use the stored offset
     */
    public CompletionStage<Done> whenEnded() {
      return ended.copy();
    }

    /** {@return the failure that has ended the runner, or its last since the offset advanced} */
    public Optional<Throwable> lastFailure() {
      return Optional.ofNullable(trouble.get());
    }
  }

  /** What a projection follows, which no option changes. */
  private record Feed(String name, ClientLogs logs, boolean outcomes) {
    Feed {
      if (!NAME.matcher(name).matches()) {
        throw new IllegalArgumentException("name = \"" + name + "\": must match " + NAME);
      }
    }
  }

  private final Feed feed;
  private final Target target;
  private final int batchSize;
  private final Duration hold;
  private final CatchingUp catchingUp;

  private RaftProjection(Feed feed, Target target) {
    this(feed, target, 500, Duration.ofMinutes(10));
  }

  private RaftProjection(Feed feed, Target target, int batchSize, Duration hold) {
    this.feed = feed;
    this.target = target;
    this.batchSize = batchSize;
    this.hold = hold;
    this.catchingUp = new CatchingUp(feed.logs(), target);
  }

  /**
   * Describes a projection. Without a stored offset, it begins with the first command of the
   * cluster.
   *
   * @param name unique in the cluster: 1 to 100 letters, digits, dots, dashes and underscores
   * @param client of a node or of a process without replicas; the projection follows all partitions
   *     of its application, or the one partition of {@link RaftClient#forPartition}
   * @param store keeps the offset under the projection's name
   * @param handler applies the commands
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @param <T> the transaction of the offset store
   * @return a projection that does not run yet
   * @throws IllegalArgumentException if the name is malformed
   */
  public static <C, Q, R, T> RaftProjection<C, Q, R, T> of(
      String name, RaftClient<C, Q, R> client, OffsetStore<T> store, Handler<T, C> handler) {
    Codec<C> codec = client.plain().codecs().command();
    return create(name, client, store, handler, command -> command.decode(codec), false);
  }

  /**
   * Describes a projection as {@link #of} does, whose handler also gets each command's sender,
   * result and changed rows.
   *
   * @param name as for {@link #of}
   * @param client of an application with a {@code DiskMachine}
   * @param store keeps the offset under the projection's name
   * @param handler gets an {@link Applied} in the place of each command
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @param <T> the transaction of the offset store
   * @return a projection that does not run yet
   * @throws IllegalArgumentException if the name is malformed
   */
  public static <C, Q, R, T> RaftProjection<C, Q, R, T> ofOutcomes(
      String name,
      RaftClient<C, Q, R> client,
      OffsetStore<T> store,
      Handler<T, Applied<C, R>> handler) {
    Codec<C> commands = client.plain().codecs().command();
    Codec<R> results = client.plain().codecs().result();
    return create(name, client, store, handler, each -> each.withOutcome(commands, results), true);
  }

  private static <C, E, Q, R, T> RaftProjection<C, Q, R, T> create(
      String name,
      RaftClient<C, Q, R> client,
      OffsetStore<T> store,
      Handler<T, E> handler,
      Function<FollowedCommand, E> decoder,
      boolean outcomes) {
    Objects.requireNonNull(store, "store");
    Objects.requireNonNull(handler, "handler");
    return new RaftProjection<>(
        new Feed(name, client.plain().logs(false), outcomes),
        new ProjectionTarget<>(name, client, store, handler, decoder, null));
  }

  /**
   * Describes a read model of rows. Its runner copies the present rows in pages, and follows their
   * changes. It keeps one page in memory, and continues a copy after a restart, a split or a merge.
   *
   * <p>It clears and copies again after a gap, a restore, a recovery, a command that was not
   * recorded, a change of the prefix, or the deletion of its offset. If the application does not
   * record, the runner changes nothing, waits, and reports that.
   *
   * @param name as for {@link #of}
   * @param client of an application with a {@code DiskMachine}. A partition that was created by
   *     name needs a projection of its own, with {@link RaftClient#forPartition}.
   * @param store keeps the offset under the projection's name
   * @param prefix selects the rows whose names begin with it, in all keys; may be empty
   * @param handler writes the read model
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @param <T> the transaction of the offset store
   * @return a projection that does not run yet
   * @throws IllegalArgumentException if the name or the prefix is malformed
   */
  public static <C, Q, R, T> RaftProjection<C, Q, R, T> ofRows(
      String name,
      RaftClient<C, Q, R> client,
      OffsetStore<T> store,
      String prefix,
      RowHandler<T> handler) {
    Objects.requireNonNull(store, "store");
    Objects.requireNonNull(handler, "handler");
    ClientLogs logs = client.plain().internal().logs(true);
    return new RaftProjection<>(
        new Feed(name, logs, true),
        new RowTarget<>(name, new RowPages(logs, prefix), store, handler, new AtomicBoolean()));
  }

  /**
   * Lets the projection begin from the state instead of the log. It does so if it has no offset
   * yet, and whenever the log no longer has the entries after its offset.
   *
   * <p>Each call of the rebuild has its own transaction, so readers can see a partly rebuilt
   * projection. A rebuild continues after a restart of the runner. It begins again if a partition
   * that it has not read yet is split or merged.
   *
   * <p>An answer from another node has at most 16 MiB. Read a larger state {@linkplain
   * #withRebuild(Object, Function, Rebuild) in pages}. To accept a gap and continue from the
   * present, use a trivial query and leave both methods of the rebuild empty.
   *
   * @param query is sent to each partition, and returns all that the projection needs from there
   * @param rebuild replaces the projected data with the answers
   * @return a copy of this projection with the rebuild
   */
  public RaftProjection<C, Q, R, T> withRebuild(Q query, Rebuild<T, R> rebuild) {
    return withRebuild(query, state -> Optional.empty(), rebuild);
  }

  /**
   * Adds a {@linkplain #withRebuild(Object, Rebuild) rebuild} that reads each partition in pages,
   * and loads them in one transaction. The handler then gets the commands after the first page.
   * Later pages may already reflect some of those commands, so <b>the handler must be
   * idempotent</b>.
   *
   * @param first is sent to each partition, and returns its first page
   * @param next gives the query for the page after a page, or empty after the last page
   * @param rebuild replaces the projected data with the pages
   * @return a copy of this projection with the rebuild
   */
  public RaftProjection<C, Q, R, T> withRebuild(
      Q first, Function<R, Optional<Q>> next, Rebuild<T, R> rebuild) {
    Objects.requireNonNull(next, "next");
    Objects.requireNonNull(rebuild, "rebuild");
    if (target.rows() != null) {
      throw new IllegalStateException(
          "projection " + feed.name() + " is from ofRows, which needs no withRebuild");
    }
    @SuppressWarnings("unchecked") // All other projections have such a target, with these types.
    var commands = (ProjectionTarget<C, ?, Q, R, T>) target;
    return new RaftProjection<>(feed, commands.with(first, next, rebuild), batchSize, hold);
  }

  /**
   * Sets how long the replicas keep the unhandled log after a runner's last renewal, which it sends
   * every 5 s. They keep at most {@code raft-actors.partition.log-kept-for-readers-bytes}.
   *
   * @param time from 30 seconds to 7 days; the default is 10 minutes
   * @return a copy of this projection with that time
   */
  public RaftProjection<C, Q, R, T> withHold(Duration time) {
    if (time.compareTo(Duration.ofSeconds(30)) < 0 || time.compareTo(Duration.ofDays(7)) > 0) {
      throw new IllegalArgumentException("hold = " + time + ": must be from 30 seconds to 7 days");
    }
    return new RaftProjection<>(feed, target, batchSize, time);
  }

  /**
   * Sets the greatest number of log entries in one call of the handler. The runner never waits for
   * a batch to fill.
   *
   * @param entries from 1 to 100,000; the default is 500
   * @return a copy of this projection with that size
   */
  public RaftProjection<C, Q, R, T> withBatchSize(int entries) {
    if (entries < 1 || entries > LARGEST_BATCH) {
      throw new IllegalArgumentException(
          "batch size = " + entries + ": must be from 1 to " + LARGEST_BATCH);
    }
    return new RaftProjection<>(feed, target, entries, hold);
  }

  /**
   * Waits until the projected data reflects every write that was acknowledged before this call.
   * Query the database afterwards, and not a replica of it that may lag. The runner may be in any
   * process. This costs one read for each partition, and calls of {@link OffsetStore#load}, which
   * can overlap with the runner's calls.
   *
   * @param within the longest wait
   * @return answered if the data is complete, belongs to this cluster and has these writes;
   *     otherwise rejected, usually as {@code wait-expired}. It fails if the store throws
   */
  public CompletionStage<ReadResult<Done>> whenCaughtUp(Duration within) {
    return catchingUp.await(RaftClient.checked(within));
  }

  /**
   * Keeps one runner going somewhere in the cluster. Call this on every node, before or after its
   * start. The runner is {@linkplain RaftLeaders#run leader work} of the partition that would own
   * the projection's name as a key. So it moves when its node fails, and is restarted after a
   * failure.
   *
   * @param node the node of the projection's client
   * @return a handle that withdraws this node; the node's stop does that, too
   * @throws IllegalArgumentException if this node already runs work or another projection with this
   *     name
   */
  public RaftLeaders.Registration runOn(RaftNode node) {
    LeaderWork work =
        led ->
            led.partition().equals(feed.logs().homeOf(feed.name()))
                ? behavior(true)
                : Behaviors.stopped();
    AtomicBoolean isOver = new AtomicBoolean();
    ProjectionNames.get(node.leaders().system).take(feed.name(), feed.logs(), isOver::get);
    try {
      var registered = node.leaders().run(feed.name(), feed.logs().application(), work);
      return () -> {
        isOver.set(true);
        return registered.stop();
      };
    } catch (IllegalArgumentException e) {
      isOver.set(true);
      throw e;
    }
  }

  /**
   * Starts a runner in this process. It waits until the client knows its cluster, and while that is
   * held.
   *
   * @param system the actor system of the client
   * @return the handle of the runner
   * @throws IllegalArgumentException if the actor system runs another projection with this name
   */
  public Running start(ActorSystem<?> system) {
    return start(system, Runner.Means.ofApplication(system), false);
  }

  /**
   * Starts a runner of the library, which keeps to its own threads and bounds.
   *
   * @param system the actor system of the client
   * @param means what the runner may use
   * @return the handle of the runner
   */
  @InternalApi
  public Running startWith(ActorSystem<?> system, Runner.Means means) {
    return start(system, means, false);
  }

  private Running start(ActorSystem<?> system, Runner.Means means, boolean moves) {
    CompletableFuture<Done> ended = new CompletableFuture<>();
    AtomicReference<@Nullable Throwable> trouble = new AtomicReference<>();
    String name = feed.name();
    AtomicBoolean isStopping = new AtomicBoolean();
    ProjectionNames.get(system).take(name, feed.logs(), () -> isStopping.get() || ended.isDone());
    Runner.Setup setup =
        new Runner.Setup(
            name,
            feed.logs(),
            target,
            means,
            batchSize,
            hold,
            feed.outcomes(),
            moves,
            (reached, cause) -> new ProjectionGapException(name, reached, cause),
            trouble::set,
            ended);
    ProcessEnvironment process = ProcessEnvironment.of(system);
    String actor = "raft-projection-" + name + "-" + process.nextNumber();
    ActorRef<Runnable> runner = system.systemActorOf(Runner.create(setup), actor, OwnActors.PROPS);
    return new Running(process, name, runner, ended, trouble, isStopping);
  }

  /**
   * Wraps a runner in an actor, for a cluster singleton or for {@linkplain RaftLeaders#run leader
   * work}. The runner stops with the actor, and the actor fails if the runner fails or {@link
   * #start} refuses it.
   *
   * @return a behavior that stops its runner, and then itself, when it receives {@code Done}. It
   *     waits for the present call of the handler or the store without a limit, so that a successor
   *     which starts after its end cannot overtake that call
   */
  public Behavior<Done> behavior() {
    return behavior(false);
  }

  private Behavior<Done> behavior(boolean moves) {
    return Behaviors.<Object>setup(
            context -> {
              ActorSystem<?> system = context.getSystem();
              Running running = start(system, Runner.Means.ofApplication(system), moves);
              context.pipeToSelf(running.ended, (done, failure) -> running);
              return Behaviors.receive(Object.class)
                  .onMessage(Running.class, any -> afterEnd(running))
                  .onAnyMessage(any -> stopping(running))
                  .onSignal(PostStop.class, any -> stopping(running))
                  .build();
            })
        .narrow();
  }

  private static Behavior<Object> stopping(Running running) {
    var unused = running.stop();
    return Behaviors.same();
  }

  private static Behavior<Object> afterEnd(Running running) {
    running.ended.getNow(Done.getInstance()); // This throws the runner's failure.
    return Behaviors.stopped();
  }
}
