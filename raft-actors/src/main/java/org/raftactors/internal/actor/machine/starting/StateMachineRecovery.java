package org.raftactors.internal.actor.machine.starting;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.jspecify.annotations.Nullable;
import org.raftactors.RaftPartition;
import org.raftactors.StorageFailure;
import org.raftactors.internal.actor.machine.ReplicaBlueprint;
import org.raftactors.internal.actor.machine.ShellMessage;
import org.raftactors.internal.actor.machine.StartLimiter;
import org.raftactors.internal.actor.machine.StateDiverged;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.commands.apply.EntryMark;
import org.raftactors.internal.commands.snapshot.Outvoted;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.core.Effect;
import org.raftactors.internal.core.log.RaftLog;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.FailurePhrases;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ReplicaMonitor;
import org.raftactors.internal.support.monitoring.StatusDetail;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The start of a replica's state machine, while its log votes and acknowledges already: waits until
 * nothing of the incarnation before touches the state machine, opens its snapshots, which can be
 * sent and received from then on, waits for its turn, and feeds it with the newest good one. Blocks
 * only threads that may. After a {@link StorageFailure} it retries with a back-off, so that the
 * replica keeps its vote.
 *
 * <p>Belongs to one incarnation. The replica that ends meanwhile {@linkplain #abandon gives up}:
 * then nothing is told any more, and what was opened is closed, by whoever has it.
 */
public final class StateMachineRecovery<C, Q, R> {

  /** Told to the replica when its snapshots are open, before {@link Done}. */
  public enum Opened implements RaftPartition.Command {
    INSTANCE
  }

  /**
   * Told to the replica when it is done.
   *
   * @param outcome the state machine, or null if none could be made
   * @param failure null after a success. With an outcome, it is a failure to read or to replay the
   *     log
   */
  public record Done<C, Q, R>(
      RecoveredStateMachine.@Nullable Outcome<C, Q, R> outcome, @Nullable Throwable failure)
      implements RaftPartition.Command {}

  /** The wait before the first attempt, after a failure of storage has ended the replica. */
  public record Pause(Duration duration, StorageFailure cause) {}

  private static final Duration REMIND_AFTER = Duration.ofSeconds(10);
  private static final Logger logger = LoggerFactory.getLogger(StateMachineRecovery.class);

  /** The step in which the application is called, and may hang. */
  public static final StatusDetail RESTORING = StatusDetail.of("restoring its state machine");

  private final ThrottledLog repeated = new ThrottledLog(logger);
  private final ReplicaBlueprint<C, Q, R> blueprint;
  private final Tenancy tenancy;
  private final StartLimiter.Start start;
  private final ActorRef<RaftPartition.Command> self;
  private final Cancellable reminder;
  private final ActorSystem<?> system;
  private final ReplicaMonitor monitor;
  private final long baseAtStart;
  private final ReplayCheck replayCheck;
  private final CompletableFuture<?> mayStart;

  /** Of the last entry of the log, if that is in memory. It spares most starts a read. */
  private final OptionalLong lastMark;

  private final CompletableFuture<RecoveredStateMachine.Outcome<C, Q, R>> made =
      new CompletableFuture<>();
  private volatile boolean restoring;

  /** The failure of the last attempt, while the next one has not begun. */
  private volatile @Nullable StorageFailure failed;

  private boolean finished;
  private boolean abandoned;
  private @Nullable Snapshots opened;

  private StateMachineRecovery(
      ActorContext<RaftPartition.Command> context,
      StartingIncarnation<C, Q, R> incarnation,
      ShellMessage.Recovered recovered) {
    DurableState durable = recovered.durable();
    this.replayCheck = new ReplayCheck(durable.writeMark());
    this.lastMark = lastMark(recovered.log());
    this.blueprint = incarnation.blueprint();
    this.tenancy = incarnation.tenancy();
    this.start = incarnation.start();
    this.mayStart = blueprint.node().machineMayStart().toCompletableFuture();
    this.self = context.getSelf();
    this.reminder =
        tenancy.waitsFor() == null
            ? Cancellable.alreadyCancelled()
            : context
                .getSystem()
                .scheduler()
                .scheduleAtFixedRate(
                    REMIND_AFTER, REMIND_AFTER, this::remind, context.getExecutionContext());
    this.system = context.getSystem();
    this.monitor = incarnation.monitor();
    this.baseAtStart = durable.base().position().index();
    Executor blocking = blueprint.limits(system).blocking();
    CompletionStage<Done<C, Q, R>> prepared =
        tenancy
            .opened()
            .thenComposeAsync(
                none -> check(open(context), durable, incarnation.journalReader()), blocking)
            .thenCompose(
                snapshots -> {
                  self.tell(Opened.INSTANCE);
                  var unused =
                      mayStart.thenRun(
                          () ->
                              firstAttempt(() -> restore(durable, snapshots), incarnation.pause()));
                  return made.thenCompose(
                      outcome -> checkAndReplay(incarnation, durable, snapshots, outcome));
                });
    context.pipeToSelf(
        prepared, (done, failure) -> done != null ? done : new Done<C, Q, R>(null, failure));
  }

  public static <C, Q, R> StateMachineRecovery<C, Q, R> begin(
      ActorContext<RaftPartition.Command> context,
      StartingIncarnation<C, Q, R> incarnation,
      ShellMessage.Recovered recovered) {
    return new StateMachineRecovery<>(context, incarnation, recovered);
  }

  private static OptionalLong lastMark(RaftLog log) {
    long last = log.lastIndex();
    return log.firstInMemory() > last
        ? OptionalLong.empty()
        : OptionalLong.of(EntryMark.of(log.slice(last, last, Long.MAX_VALUE).get(0)));
  }

  /** Rebuilds a state in storage of its own if the log has another entry than its last entry. */
  private CompletionStage<Done<C, Q, R>> checkAndReplay(
      StartingIncarnation<C, Q, R> incarnation,
      DurableState durable,
      Snapshots snapshots,
      RecoveredStateMachine.Outcome<C, Q, R> outcome) {
    OptionalLong mark = StateFit.markOf(outcome.start(), durable);
    if (mark.isEmpty() || mark.equals(lastMark)) {
      return replay(incarnation, durable, outcome);
    }
    long index = outcome.start().position().index();
    return incarnation
        .journalReader()
        .read(new Effect.Fetch(null, index, index, Integer.MAX_VALUE), durable)
        .<CompletionStage<Done<C, Q, R>>>handleAsync(
            (entries, failure) -> {
              if (failure != null || entries.isEmpty()) {
                String problem = blueprint.label() + " cannot read entry " + index + " back";
                return CompletableFuture.completedStage(
                    new Done<>(outcome, new IllegalStateException(problem, failure)));
              } else if (EntryMark.of(entries.get(0)) == mark.getAsLong()) {
                return replay(incarnation, durable, outcome);
              }
              outcome.start().discardForeignState(durable);
              return replay(incarnation, durable, restore(durable, snapshots));
            },
            blueprint.limits(system).blocking())
        .thenCompose(done -> done);
  }

  private CompletionStage<Done<C, Q, R>> replay(
      StartingIncarnation<C, Q, R> incarnation,
      DurableState durable,
      RecoveredStateMachine.Outcome<C, Q, R> outcome) {
    return ExactlyOnceReplay.run(incarnation, durable, outcome, blueprint.limits(system).blocking())
        .handle((replayed, failure) -> new Done<>(failure == null ? replayed : outcome, failure));
  }

  public ReplayCheck replayCheck() {
    return replayCheck;
  }

  /** Describes the present step. */
  public StatusDetail detail() {
    String before = tenancy.waitsFor();
    if (before != null) {
      return new StatusDetail(
          FailureCode.EARLIER_CALL_HANGS,
          FailurePhrases.WAITS_FOR_A_CALL + before + " for the incarnation before");
    } else if (!mayStart.isDone()) {
      return StatusDetail.of(
          "it only votes, because its state machine's storage belongs to another replica");
    }
    StorageFailure failure = failed;
    if (failure != null) {
      return new StatusDetail(
          FailureCode.STORAGE_RETRIED,
          "the storage of its state machine has failed, and is retried: " + LogText.quote(failure));
    }
    return restoring
        ? RESTORING
        : StatusDetail.of("its state machine waits until others have started");
  }

  private void firstAttempt(
      Supplier<RecoveredStateMachine.Outcome<C, Q, R>> work, @Nullable Pause pause) {
    BackOff backOff =
        BackOff.of(
            blueprint.settings().restartBackoffMin(), blueprint.settings().restartBackoffMax());
    if (pause == null) {
      attempt(work, backOff);
    } else {
      retry(work, pause, backOff);
    }
  }

  /** Retries after a failure of storage, and lets other replicas have the turn meanwhile. */
  private void attempt(Supplier<RecoveredStateMachine.Outcome<C, Q, R>> work, BackOff pause) {
    var unused =
        start
            .machineTurn()
            .thenApplyAsync(none -> work.get(), blueprint.limits(system).blocking())
            .whenComplete(
                (outcome, failure) -> {
                  if (failure == null) {
                    made.complete(outcome);
                  } else if (Stages.cause(failure) instanceof StorageFailure ofStorage
                      && !tenancy.isLeft()) {
                    retry(work, new Pause(pause.duration(), ofStorage), pause.doubled());
                  } else {
                    made.completeExceptionally(failure);
                  }
                });
  }

  private void retry(
      Supplier<RecoveredStateMachine.Outcome<C, Q, R>> work, Pause pause, BackOff next) {
    failed = pause.cause();
    start.pause();
    monitor
        .failures()
        .warn(
            "{} cannot start its state machine, whose storage has failed. It goes on voting, and"
                + " retries in {} ms",
            blueprint.label(),
            pause.duration().toMillis(),
            pause.cause());
    system
        .scheduler()
        .scheduleOnce(
            TimerLimit.cut(pause.duration()),
            () -> attempt(work, next),
            OwnActors.executor(system));
  }

  private void remind() {
    if (tenancy.waitsFor() != null) {
      repeated.warn(
          "{} is {}. Nothing interrupts that; if it hangs, restart the process",
          blueprint.label(),
          detail());
    }
  }

  /** On a thread that may block. */
  private Snapshots open(ActorContext<RaftPartition.Command> context) {
    reminder.cancel();
    failIf(isAbandoned()); // the next incarnation may be at work in the store already
    Snapshots snapshots;
    try {
      snapshots = Snapshots.open(context.getSystem(), blueprint.settings(), blueprint.spec());
    } catch (IOException e) {
      throw new UncheckedIOException(blueprint.label() + " cannot open its snapshots", e);
    }
    snapshots.countIn(monitor.snapshotEffort());
    snapshots.keepResultsIn(tenancy.resultMemory());
    if (!keep(snapshots)) {
      close(snapshots, blueprint.label());
      failIf(true);
    }
    return snapshots;
  }

  /** Keeps an outvoted state, and snapshots of another history, from clients and peers. Blocks. */
  private CompletionStage<Snapshots> check(
      Snapshots snapshots, DurableState durable, JournalReader journal) {
    try {
      Optional<Outvoted> verdict = snapshots.verdict();
      if (verdict.isPresent()) {
        throw new StateDiverged(verdict.get());
      }
      return SnapshotFit.check(snapshots, durable, journal);
    } catch (IOException e) {
      throw new UncheckedIOException(blueprint.label() + " cannot read its snapshots", e);
    }
  }

  /** On a thread that may block, and not if the replica has ended. */
  private RecoveredStateMachine.Outcome<C, Q, R> restore(
      DurableState durable, Snapshots snapshots) {
    restoring = true;
    failed = null;
    RecoveredStateMachine.Outcome<C, Q, R> outcome =
        RecoveredStateMachine.of(
            blueprint, tenancy, durable, snapshots, start::restored, replayCheck);
    if (outcome.start().position().index() < durable.base().position().index()) {
      logger.error(
          "{} has no snapshot that can be used in {}, but its log begins only after {}: the state"
              + " before is missing. It waits for a snapshot of its leader. If no other replica"
              + " has one, stop the node and put back what was in that directory",
          blueprint.label(),
          snapshots,
          durable.base().position());
    }
    return outcome;
  }

  private void failIf(boolean ended) {
    if (ended) {
      throw new IllegalStateException(blueprint.label() + " has ended");
    }
  }

  private synchronized boolean isAbandoned() {
    return abandoned;
  }

  private synchronized boolean keep(Snapshots snapshots) {
    if (!abandoned) {
      opened = snapshots;
    }
    return !abandoned;
  }

  /** The snapshots, which are the caller's to close; null if there are none to take. */
  public synchronized @Nullable Snapshots takeSnapshots() {
    Snapshots taken = opened;
    opened = null;
    return taken;
  }

  /**
   * Ends the recovery: the state machine is the caller's.
   *
   * @param base the index at which the log begins by now
   * @throws RuntimeException if there is none, which the replica dies of
   */
  public RecoveredStateMachine.Outcome<?, ?, ?> finish(Done<?, ?, ?> done, long base) {
    RecoveredStateMachine.Outcome<?, ?, ?> outcome = done.outcome();
    Throwable failure = Stages.cause(done.failure());
    // A snapshot of the leader has replaced the entries of the replay, and will replace the state.
    boolean isOvertaken =
        base > baseAtStart
            && !(failure instanceof StorageFailure)
            && Stream.iterate(failure, Objects::nonNull, Throwable::getCause)
                .noneMatch(Error.class::isInstance);
    if (outcome == null || (failure != null && !isOvertaken)) {
      throw RecoveredStateMachine.failureOf(blueprint.label(), failure);
    } else if (failure != null) {
      logger.info(
          "{} does without its log, which a snapshot has replaced: {}",
          blueprint.label(),
          failure.toString());
      outcome = outcome.withoutState();
    }
    tenancy.restartBy(cause -> self.tell(new ShellMessage.MachineGone(cause)));
    outcome.damaged().forEach(one -> logger.error("{}: {}", blueprint.label(), one.getMessage()));
    finished = true;
    return outcome;
  }

  /** The replica has ended. Does nothing once the recovery is finished. */
  public void abandon() {
    if (finished) {
      return;
    }
    reminder.cancel();
    tenancy.leave();
    Snapshots snapshots;
    synchronized (this) {
      abandoned = true;
      snapshots = takeSnapshots();
    }
    if (snapshots != null) {
      close(snapshots, blueprint.label());
    }
  }

  public static void close(Snapshots snapshots, String label) {
    try {
      snapshots.close();
    } catch (IOException e) {
      logger.warn("{} could not close its snapshots", label, e);
    }
  }
}
