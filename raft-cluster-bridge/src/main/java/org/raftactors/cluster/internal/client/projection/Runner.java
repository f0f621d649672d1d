package org.raftactors.cluster.internal.client.projection;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.stream.Collectors.joining;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DispatcherSelector;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.ForeignTokenException;
import org.raftactors.LogCompactedException;
import org.raftactors.PartitionGoneException;
import org.raftactors.PartitionId;
import org.raftactors.ReadResult;
import org.raftactors.Token;
import org.raftactors.cluster.internal.map.system.Plan;
import org.raftactors.internal.commands.post.RowPage;
import org.raftactors.internal.commands.stream.FollowedCommand;
import org.raftactors.internal.commands.stream.FollowedPage;
import org.raftactors.internal.commands.stream.LogFeed;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ShellWord;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.tracing.Tracing;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The actor that runs a projection. It makes one call of the application at a time. Every commit
 * names the offset that it expects, and after any failure the offset is loaded again. So the stored
 * offset alone decides what is handled next, however many runners there are.
 *
 * <p>A projection of rows copies pages while it follows the logs. It drops the changes beyond its
 * cursor, and commits a page exactly when the log of the page's partition has been handled up to
 * the page's token. So no row repeats or goes back.
 */
public final class Runner {
  private static final Logger LOG = LoggerFactory.getLogger(Runner.class);
  private static final Duration TICK = Duration.ofSeconds(1);
  private static final int LONGEST_KEY = 200;
  private static final int MOST_KEYS = 5;

  /**
   * What a runner may use of its process.
   *
   * @param threads make the calls of the target, which block
   * @param backlogBytes the size of the commands and outcomes that it buffers
   */
  public record Means(Executor threads, long backlogBytes) {
    /** Returns the means for the application's handlers. */
    public static Means ofApplication(ActorSystem<?> system) {
      return new Means(system.dispatchers().lookup(DispatcherSelector.blocking()), 16 << 20);
    }
  }

  /**
   * A projection, and what its runner tells the application.
   *
   * @param moves true if a failed runner is sure to get a successor, perhaps in another process
   * @param gap makes the exception for lost entries, from the stream's position and failure
   * @param trouble is told each failure that is retried, and null when the offset has advanced
   * @param ended is completed when the runner has ended
   */
  public record Setup(
      String name,
      ProjectedLogs logs,
      Target target,
      Means means,
      int batchSize,
      Duration hold,
      boolean outcomes,
      boolean moves,
      BiFunction<Token, Throwable, RuntimeException> gap,
      Consumer<@Nullable Throwable> trouble,
      CompletableFuture<Done> ended) {}

  /** The message that stops a runner, once its call of the application has returned. */
  public static final Runnable STOP = () -> {};

  private final Setup setup;
  private final TimerScheduler<Runnable> timers;
  private final Executor actor;
  private final Executor blocking;
  private final Backlog backlog;
  private final Feeds feeds;
  private final Holds holds;
  private final Delay delay;
  private final Feedback feedback;
  private final Target.@Nullable RowCopy rows;
  private final Runnable unwatch;
  private final ThrottledLog throttled = new ThrottledLog(LOG);
  private BackOff backOff = BackOff.of(Duration.ofMillis(100), Duration.ofSeconds(10));

  /** The offset that was loaded or committed last, and its text. */
  private Offset offset = Offset.NONE;

  private String stored = "";
  private boolean mustLoad = true;

  /** True if the last commit has found another offset than it expected. */
  private boolean wasRefused;

  /** What a group has said about itself, and the epoch in which it was asked. */
  private @Nullable ClusterMarks groupMarks;

  private long groupEpoch;

  /** True if the offset was loaded again after a gap was found: another runner may be past it. */
  private boolean gapChecked;

  /** The page at the offset's cursor, while it waits for the log to reach its token. */
  private ReadResult.@Nullable Answered<RowPage> page;

  /** Pages and batches take turns, so that a long copy does not make the logs pile up. */
  private boolean batchHasTurn;

  /** Names the first log entry of the present call, and the key at which it has failed. */
  private String subject = "";

  private boolean calling;
  private boolean pausing;
  private boolean stopping;
  private @Nullable Throwable fatal;

  private Runner(Setup setup, ActorContext<Runnable> context, TimerScheduler<Runnable> timers) {
    ActorRef<Runnable> self = context.getSelf();
    this.setup = setup;
    this.timers = timers;
    this.actor = self::tell;
    this.blocking = Tracing.get(context.getSystem()).outsideRequests(setup.means().threads());
    this.delay = new Delay(setup.name(), context.getSystem());
    this.feedback = new Feedback(ProcessEnvironment.of(context.getSystem())::nanoTime);
    this.rows = setup.target().rows();
    this.backlog = new Backlog(setup.batchSize(), setup.means().backlogBytes());
    this.feeds = new Feeds(context.getSystem(), setup.logs(), backlog, actor, setup.outcomes());
    this.holds =
        new Holds(
            setup.name(),
            setup.hold(),
            setup.logs(),
            context.messageAdapter(FollowedPage.class, any -> () -> {}));
    this.unwatch = setup.logs().watch(() -> self.tell(this::mapChanged));
  }

  /** Returns the behavior of a runner. Its only message from outside is {@link #STOP}. */
  public static Behavior<Runnable> create(Setup setup) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> new Runner(setup, context, timers).begin()));
  }

  private Behavior<Runnable> begin() {
    timers.startTimerWithFixedDelay("tick", this::tick, TICK);
    actor.execute(() -> {});
    return Behaviors.receive(Runnable.class)
        .onAnyMessage(this::receive)
        .onSignal(PostStop.class, signal -> stopped())
        .build();
  }

  private Behavior<Runnable> receive(Runnable input) {
    stopping |= STOP.equals(input);
    try {
      input.run();
      if (!calling && !pausing && !stopping) {
        step();
      }
    } catch (IllegalStateException e) {
      LOG.info(
          "projection {} stops with its client: {}", setup.name(), LogText.redact(e).getMessage());
      stopping = true;
    } catch (RuntimeException e) {
      LOG.error(
          "projection {} has failed, and its offset is unchanged", setup.name(), LogText.redact(e));
      fatal = e;
      setup.trouble().accept(e);
      stopping = true;
    }
    return stopping && !calling ? Behaviors.stopped() : Behaviors.same();
  }

  private Behavior<Runnable> stopped() {
    unwatch.run();
    delay.ended(fatal, setup.moves());
    feeds.clear();
    if (fatal == null) {
      setup.ended().complete(Done.getInstance());
    } else {
      setup.ended().completeExceptionally(fatal);
    }
    return Behaviors.same();
  }

  private void tick() {
    if (setup.logs().lineage().isEmpty()) {
      delay.hindered(
          "its client has not found the cluster or the application, or the cluster is held");
    } else if (!offset.unread().isEmpty() || offset.isCopying()) {
      delay.hindered("it is being rebuilt");
    }
    feeds.unreachable().ifPresent(id -> delay.hindered("it reaches no replica of " + id));
    delay.tick(backlog.oldest(), feedback.isLasting());
    setup.logs().lineage().ifPresent(lineage -> holds.tick(lineage, offset));
    resumeFeeds(); // This opens the streams again that have failed.
  }

  private void mapChanged() {
    setup.logs().lineage().ifPresent(lineage -> holds.mapChanged(lineage, offset));
  }

  /** Begins the next call of the application, if there is anything to do. */
  private void step() {
    Lineage lineage = setup.logs().lineage().orElse(null);
    Optional<Target.Rebuilder> rebuilder = setup.target().rebuilder();
    if (lineage == null) {
      return;
    } else if (groupEpoch != setup.logs().groupEpoch()) {
      identifyGroup(setup.logs().groupEpoch());
    } else if (mustLoad) {
      call(setup.target()::load, this::loaded);
    } else if (isOfAnotherCluster()) {
      Token at =
          offset.tokens().values().stream()
              .findFirst()
              .orElseGet(() -> LogFeed.start(offset.unread().firstKey()));
      gapFound(lineage, setup.gap().apply(at, new ForeignTokenException(at)));
    } else if (rows != null && !offset.isOfRows(rows.pages().prefix())) {
      beginCopy(lineage, rows);
    } else if (!offset.unread().isEmpty()) {
      continueRebuild(lineage, rebuilder.orElseThrow(Runner::unfinishedRebuild));
    } else if (stored.isEmpty() && rebuilder.isPresent()) {
      beginRebuild(lineage, rebuilder.get());
    } else if (!actsOnFailedStream(lineage)) {
      handleBacklog(lineage);
    }
  }

  private void identifyGroup(long epoch) {
    await(
        setup.logs().groupMarks(),
        found -> {
          groupMarks = found;
          groupEpoch = epoch;
          mustLoad = true;
        },
        false);
  }

  private ClusterMarks marks() {
    return groupMarks == null ? setup.logs().marks() : groupMarks;
  }

  private boolean isOfAnotherCluster() {
    return marks().isForeign(offset.clusters());
  }

  private void handleBacklog(Lineage lineage) {
    Token stop = page == null ? null : page.token();
    Backlog.Batch batch = backlog.next(lineage.withNewRoots(offset), stop);
    List<Committed<FollowedCommand>> entries = Backlog.entriesOf(batch.events());
    boolean isIdle =
        batch.events().isEmpty() && batch.after().lastPartition() == offset.lastPartition();
    if (rows != null && offset.isCopying() && (isIdle || !batchHasTurn) && copies(lineage, rows)) {
      batchHasTurn = true;
    } else if (isIdle) {
      delay.caughtUp();
    } else if (rows != null
        && entries.stream().anyMatch(entry -> entry.commands().get(0).run() == null)) {
      throttled.warn("projection {} is rebuilt, because a command was not recorded", setup.name());
      beginCopy(lineage, rows);
    } else {
      batchHasTurn = false;
      Target.Commit work =
          rows == null
              ? setup.target().handle(entries, this::failedAt)
              : rows.change(entries, offset.cursor(), this::failedAt);
      Consumer<Token> wrote = feedback.begin(entries, stored);
      commit(
          (expected, next) -> setup.logs().watchingWrites(wrote, () -> work.run(expected, next)),
          batch.after(),
          () -> backlog.remove(batch));
      String where = entries.size() == 1 ? " at entry " : " at or after entry ";
      subject = entries.isEmpty() ? "" : where + entries.get(0).token().asText();
    }
  }

  /** Every partition has answered before the data is cleared. */
  private void beginCopy(Lineage lineage, Target.RowCopy steps) {
    page = null;
    await(
        steps.pages().beginning(lineage),
        first -> {
          if (!stopping) {
            holds.offsetChanged(lineage, offset); // Takes the holds again that were given up.
            commit(steps.clear(), first, feeds::clear);
          }
        },
        true);
  }

  /** Reads or commits a page, and returns false if the page must wait for its log. */
  private boolean copies(Lineage lineage, Target.RowCopy steps) {
    if (page == null || mayBeAbsorbed(lineage, page.token())) {
      await(steps.pages().at(offset.cursor()), read -> page = read, true);
    } else if (backlog.hasReached(offset, page.token())) {
      RowProgress next = RowProgress.of(steps.pages().prefix(), page.result().next());
      // The next page is read meanwhile. It is awaited before any batch, which could pass its
      // token.
      byte[] rest = page.result().next();
      var following = rest.length == 0 ? null : steps.pages().at(rest);
      commit(
          steps.copy(page.result(), this::failedAt),
          offset.with(next),
          () -> {
            page = null;
            if (following != null) {
              await(following, read -> page = read, true);
            }
          });
    }
    return calling;
  }

  private boolean mayBeAbsorbed(Lineage lineage, Token token) {
    return !offset.tokens().containsKey(token.partition())
        && lineage.map().isGone(token.partition());
  }

  private void loaded(String text) {
    mustLoad = false;
    page = null;
    Offset found = Offset.parse(text);
    marks().check(found.clusters());
    if (wasRefused && !text.isEmpty()) { // An offset that is gone was deleted for a rebuild.
      throttled.warn(
          "another runner has advanced projection {}, so this runner skips those commands."
              + " That is harmless while a runner moves to another process. If it goes on,"
              + " check that no other program has a projection with this name",
          setup.name());
    }
    wasRefused = false;
    if (!text.equals(stored)) {
      feeds.clear();
      moved(rows == null ? found.withoutRows() : found, text);
    }
  }

  private void commit(Target.Commit commit, Offset reached, Runnable done) {
    if (groupEpoch != setup.logs().groupEpoch()) {
      return; // The work may come from another group, which the next step finds out.
    }
    Offset next = reached.in(marks().after(offset.clusters()));
    String expected = stored;
    String text = next.asText();
    call(
        () -> commit.run(expected, text),
        accepted -> {
          if (accepted) {
            backOff = backOff.reset();
            done.run();
            moved(next, text);
          } else {
            wasRefused = true;
            pause();
          }
        });
  }

  private void moved(Offset next, String text) {
    if (!stored.isEmpty()) {
      delay.advanced();
    }
    offset = next;
    stored = text;
    gapChecked = false;
    setup.trouble().accept(null);
    setup.logs().lineage().ifPresent(lineage -> holds.offsetChanged(lineage, offset));
    resumeFeeds();
  }

  private void resumeFeeds() {
    if (offset.unread().isEmpty() && !stopping && !isOfAnotherCluster()) {
      feeds.follow(offset);
    }
  }

  /** Returns true if the failure of a stream has begun a call of the application. */
  private boolean actsOnFailedStream(Lineage lineage) {
    for (Map.Entry<PartitionId, Throwable> failed : feeds.failures()) {
      Token at = Objects.requireNonNull(offset.tokens().get(failed.getKey()));
      Throwable failure = failed.getValue();
      Optional<Plan> end =
          failure instanceof PartitionGoneException ? lineage.endReachedBy(at) : Optional.empty();
      if (end.isPresent() && end.get().kind() == Plan.Kind.MERGE) {
        feeds.finished(at.partition()); // The survivor's absorption takes it out of the offset.
      } else if (end.isPresent() && rows == null) {
        SortedMap<PartitionId, Token> rest = new TreeMap<>(offset.tokens());
        rest.remove(at.partition());
        commit(setup.target().handle(List.of(), this::failedAt), offset.with(rest), () -> {});
        return true;
      } else if (isGap(failure)) {
        gapFound(lineage, setup.gap().apply(at, failure));
        return true;
      } else if (failure instanceof IllegalStateException stopped) {
        throw stopped;
      } else {
        feeds.close(at.partition());
        delay.hindered("it cannot read " + at.partition() + ": " + LogText.rootClass(failure));
        throttled.warn(
            "projection {} cannot read {}", setup.name(), at.partition(), LogText.redact(failure));
        setup.trouble().accept(failure);
      }
    }
    return false;
  }

  private static boolean isGap(Throwable failure) {
    return failure instanceof PartitionGoneException
        || failure instanceof LogCompactedException
        || failure instanceof ForeignTokenException;
  }

  private void gapFound(Lineage lineage, RuntimeException gap) {
    if (!gapChecked) {
      gapChecked = true;
      groupEpoch = 0; // A group is asked again before its gap may clear anything.
      call(setup.target()::load, this::loaded);
      return;
    }
    boolean wouldClear = rows != null || setup.target().rebuilder().isPresent();
    if (wouldClear && gap.getCause() instanceof ForeignTokenException) {
      marks().checkOtherHistory(offset.clusters());
    }
    if (rows == null) {
      beginRebuild(lineage, setup.target().rebuilder().orElseThrow(() -> gap));
    } else {
      beginCopy(lineage, rows);
    }
    throttled.warn("projection {} is rebuilt from the state", setup.name(), gap.getCause());
  }

  /** A map that merely lags behind the offset must not cost the read model. */
  private void beginRebuild(Lineage lineage, Target.Rebuilder rebuilder) {
    await(
        lineage.isBehind(offset) ? setup.logs().isNewest(lineage) : completedStage(true),
        isUsable -> {
          if (!isUsable) {
            pause();
          } else if (!stopping) {
            commit(rebuilder.clear(), lineage.beforeRebuild(), feeds::clear);
          }
        },
        false);
  }

  private void continueRebuild(Lineage lineage, Target.Rebuilder rebuilder) {
    PartitionId partition = offset.unread().firstKey();
    long generation = Objects.requireNonNull(offset.unread().get(partition));
    if (!lineage.isIn(partition, generation)) {
      beginRebuild(lineage, rebuilder); // Its keys are no longer the rest of what was read.
      return;
    }
    await(
        rebuilder.read(partition),
        state -> {
          if (state.token().generation() != generation) {
            pause(); // The map will soon have the change.
          } else if (!stopping) {
            commit(state.commit(), offset.afterReading(state.token()), () -> {});
          }
        },
        true); // The read runs the application's codecs.
  }

  private static IllegalArgumentException unfinishedRebuild() {
    return new IllegalArgumentException(
        "the stored offset is in the middle of a rebuild: run the projection with withRebuild");
  }

  private <V> void call(Callable<V> application, Consumer<V> then) {
    CompletableFuture<V> result = new CompletableFuture<>();
    await(result, then, true);
    blocking.execute(() -> call(application, result));
  }

  static <V> void call(Callable<V> application, CompletableFuture<V> result) {
    try {
      result.complete(application.call());
    } catch (Throwable e) {
      result.completeExceptionally(e);
      ApplicationFailures.rethrowIfFatal(e);
    }
  }

  /** The exceptions of the application's code may quote commands, so the log redacts them. */
  private <V> void await(CompletionStage<V> stage, Consumer<V> then, boolean redact) {
    calling = true;
    subject = "";
    var unused =
        stage.whenComplete(
            (value, thrown) ->
                actor.execute(
                    () -> {
                      calling = false;
                      Throwable failure = Stages.cause(thrown);
                      if (failure == null) {
                        then.accept(value);
                      } else {
                        failed(failure, redact ? LogText.redact(failure) : failure);
                      }
                    }));
  }

  /** Runs on the handler's thread. Findings show the key, but the log must not. */
  private void failedAt(List<String> keys) {
    String shown = keys.stream().limit(MOST_KEYS).map(Runner::shown).collect(joining(", "));
    String more = keys.size() > MOST_KEYS ? " and " + (keys.size() - MOST_KEYS) + " more" : "";
    String words = keys.size() == 1 ? " for the key " : " for one of the keys ";
    actor.execute(() -> subject += words + shown + more);
  }

  private static String shown(String key) {
    return ShellWord.upTo(LONGEST_KEY, key);
  }

  private void failed(Throwable failure, Throwable logged) {
    throttled.warn("projection {} makes no progress, and tries again", setup.name(), logged);
    delay.failed("it fails" + subject + " with " + LogText.redact(failure).getMessage());
    if (failure instanceof RowPages.NotRecordingException) {
      holds.giveUp(); // The copy will begin at later tokens, so holds would only delay merges.
    }
    backlog.narrow();
    setup.trouble().accept(failure);
    pause();
  }

  /** A commit that has failed may still have taken effect, so only the store knows the offset. */
  private void pause() {
    mustLoad = true;
    pausing = true;
    timers.startSingleTimer("pause", () -> pausing = false, backOff.duration());
    backOff = backOff.doubled();
  }
}
