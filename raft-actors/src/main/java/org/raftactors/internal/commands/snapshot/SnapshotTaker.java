package org.raftactors.internal.commands.snapshot;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionSettings;
import org.raftactors.RaftPartition;
import org.raftactors.SnapshotResult;
import org.raftactors.SnapshotView;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.LastingProblems;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.monitoring.ThrottledLog;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes the snapshots of one replica: gets a permit, has the state machine's host make a view,
 * writes that on a thread that may block, and reports. One at a time; what becomes due meanwhile
 * gets that one. What fails is tried again after a pause that grows. Somebody who asks for one gets
 * an answer in any case, and a view that is made after the asking. A state machine that makes no
 * view within the snapshot timeout loses the permit to others; its view then waits for a new one.
 *
 * <p>States: idle; waiting for the index of a {@link Reservation}; waiting for a permit; waiting
 * for the view; writing; looking for the newest one, if nothing is new and somebody asked; pausing
 * after a failure; off, for a state machine without snapshots. A child of the replica: nothing of
 * it survives a crash, and a write that still runs then is told to end.
 */
public final class SnapshotTaker extends AbstractBehavior<SnapshotTaker.Command> {

  /** Message to the taker. */
  public sealed interface Command {}

  /** Take one now, unless one is under way; from the host, or whoever needs one. */
  public enum Take implements Command {
    /** The only one. */
    INSTANCE
  }

  /** The state has its first entry that no snapshot includes. Without one, there is no timer. */
  public record Changed() implements Command {}

  /**
   * From the host, at most once: an entry that no snapshot includes is older than this start of the
   * replica. Without this message, a replica that restarts often would take no snapshot by time.
   *
   * @param age how long that entry has waited for a snapshot
   */
  public record Waited(Duration age) implements Command {}

  /** Take one even if nothing was applied since the last one, because that cannot be used. */
  public enum TakeAnyway implements Command {
    /** The only one. */
    INSTANCE
  }

  /**
   * Somebody asks: take one whose view is made from now on. Answered by one {@link
   * SnapshotEvent.Requested}.
   *
   * @param number goes with the answer
   */
  public record Request(long number) implements Command {}

  /** The same for a snapshot at the index of a reservation. */
  public record Reserve(long number, Reservation reservation) implements Command {}

  /** The replica has reached the index of a reservation, or that has been released. */
  private record Review(Reserve reserve) implements Command {}

  /**
   * From the host: the view.
   *
   * @param header the label, exact
   * @param view to be taken, written and closed
   */
  public record Taken(SnapshotHeader header, OfferedView view) implements Command {}

  /**
   * From the host: nothing was applied since the last one.
   *
   * @param position the last one that is applied; zero if nothing is, or while there is no state
   */
  public record NothingNew(LogPosition position) implements Command {}

  /**
   * From the host: the state machine has made no view.
   *
   * @param failure exception of the state machine; an {@link UnsupportedOperationException} ends
   *     all attempts
   */
  public record NotTaken(Throwable failure) implements Command {}

  /**
   * Delete what is beyond the number to be kept; to be told when the log's base is durable.
   *
   * @param appliedIndex highest index that is applied: a snapshot above it does not count among
   *     those kept, and is not touched, since it was received and is not used yet
   */
  public record Prune(long appliedIndex) implements Command {}

  /** The host of the state machine, as far as the taker knows it. */
  public interface Host {

    /**
     * Asks for a view.
     *
     * @param anyway true to make one even if nothing was applied since the last one
     * @param replyTo gets {@link Taken}, {@link NothingNew} or {@link NotTaken}, once
     */
    void takeView(boolean anyway, ActorRef<Command> replyTo);

    /** Tells that a reservation has got its index, or has been released. For any thread. */
    void follow(Reservation reservation);

    /**
     * Tells that the view which was taken last is durable.
     *
     * @param sizeBytes of the snapshot
     */
    void saved(long sizeBytes);
  }

  private enum Granted implements Command {
    INSTANCE
  }

  private enum Tick implements Command {
    INSTANCE
  }

  private enum ViewIsLate implements Command {
    INSTANCE
  }

  private enum Retry implements Command {
    INSTANCE
  }

  private enum Watch implements Command {
    INSTANCE
  }

  private record Written(SnapshotWork.@Nullable Written done, @Nullable Throwable failure)
      implements Command {}

  private record Looked(SnapshotWork.@Nullable Found found, @Nullable Throwable failure)
      implements Command {}

  private enum State {
    IDLE,
    RESERVED,
    WAITING,
    VIEWING,
    WRITING,
    LOOKING,
    PAUSING,
    OFF
  }

  private static final Logger logger = LoggerFactory.getLogger(SnapshotTaker.class);

  private static final SnapshotResult UNSUPPORTED =
      notTaken(SnapshotResult.Reason.UNSUPPORTED, "the state machine has no snapshots");
  private static final SnapshotResult RELEASED =
      notTaken(SnapshotResult.Reason.UNAVAILABLE, "its reservation has been released");
  private static final SnapshotResult NO_STATE =
      notTaken(
          SnapshotResult.Reason.NOTHING_APPLIED,
          "nothing is applied yet, or another state is being taken over");

  private final ThrottledLog repeated = new ThrottledLog(logger);
  private final TimerScheduler<Command> timers;
  private final PartitionSettings settings;
  private final SnapshotWork work;
  private final SnapshotLimits limits;
  private final String label;
  private final Host host;
  private final ActorRef<RaftPartition.Command> shell;
  private final SnapshotRequests requests;
  private final ArrayDeque<Reserve> reservations = new ArrayDeque<>(0);

  /** The reservation that has been granted, until the host is asked for its view. */
  private @Nullable Reserve reserved;

  private State state = State.IDLE;
  private boolean anyway;
  private boolean askedAnyway;

  /** A snapshot became due while no new one was sure to be written: the host says so only once. */
  private boolean dueMeanwhile;

  private Permits.@Nullable Ticket permit;

  /** A view that came after the permit was given back, and waits for another. */
  private @Nullable Taken late;

  private BackOff pause;

  private SnapshotTaker(
      ActorContext<Command> context,
      TimerScheduler<Command> timers,
      PartitionSettings settings,
      Snapshots snapshots,
      SnapshotLimits limits,
      String label,
      Host host,
      ActorRef<RaftPartition.Command> shell) {
    super(context);
    this.timers = timers;
    this.settings = settings;
    this.work = new SnapshotWork(snapshots, limits.blocking(), label, settings.snapshots().kept());
    this.limits = limits;
    this.label = label;
    this.host = host;
    this.shell = shell;
    this.requests = new SnapshotRequests(shell);
    this.pause = BackOff.of(settings.restartBackoffMin(), settings.restartBackoffMax());
    onChanged(); // a taker that is restarted has forgotten
    LastingProblems.get(context.getSystem()).watch(work, work::problems);
  }

  /**
   * The behavior.
   *
   * @param settings of the partition
   * @param snapshots of the replica
   * @param limits of all replicas together
   * @param label name of the replica in logs
   * @param host of the state machine
   * @param shell gets {@link SnapshotEvent.Saved}, {@link SnapshotEvent.SaveFailed} and, for each
   *     {@link Request}, {@link SnapshotEvent.Requested}
   * @return to be spawned as a child of the replica
   */
  public static Behavior<Command> create(
      PartitionSettings settings,
      Snapshots snapshots,
      SnapshotLimits limits,
      String label,
      Host host,
      ActorRef<RaftPartition.Command> shell) {
    return Behaviors.setup(
        context ->
            Behaviors.withTimers(
                timers ->
                    new SnapshotTaker(
                        context, timers, settings, snapshots, limits, label, host, shell)));
  }

  @Override
  public Receive<Command> createReceive() {
    return newReceiveBuilder()
        .onMessageEquals(Take.INSTANCE, this::onTake)
        .onMessageEquals(TakeAnyway.INSTANCE, this::onTakeAnyway)
        .onMessageEquals(Tick.INSTANCE, this::onTake)
        .onMessage(Changed.class, changed -> onChanged())
        .onMessage(Waited.class, waited -> startTimer(waited.age()))
        .onMessage(Request.class, this::onRequest)
        .onMessage(Reserve.class, this::onReserve)
        .onMessage(Review.class, review -> onReview(review.reserve()))
        .onMessageEquals(Granted.INSTANCE, this::onGranted)
        .onMessageEquals(ViewIsLate.INSTANCE, this::onViewIsLate)
        .onMessage(Taken.class, this::onTaken)
        .onMessage(NothingNew.class, this::onNothingNew)
        .onMessage(Looked.class, this::onLooked)
        .onMessage(NotTaken.class, message -> onFailure(message.failure()))
        .onMessage(Written.class, this::onWritten)
        .onMessageEquals(Watch.INSTANCE, this::onWatch)
        .onMessageEquals(Retry.INSTANCE, this::onRetry)
        .onMessage(Prune.class, this::onPrune)
        .onSignal(PostStop.class, signal -> onStop())
        .onSignal(PreRestart.class, signal -> onRestart())
        .build();
  }

  private Behavior<Command> onTake() {
    if (state == State.IDLE) {
      begin();
    } else {
      dueMeanwhile = true;
    }
    return this;
  }

  private Behavior<Command> onChanged() {
    return startTimer(Duration.ZERO);
  }

  private Behavior<Command> startTimer(Duration waited) {
    Duration rest = SnapshotPolicy.restOf(settings.snapshots().afterTime(), waited);
    timers.startSingleTimer(Tick.INSTANCE, TimerLimit.cut(rest));
    return this;
  }

  private void begin() {
    state = State.WAITING;
    noteWork(true);
    ActorRef<Command> self = getContext().getSelf();
    boolean isOfHeap = reserved != null && reserved.reservation().reached().getNow(false);
    Permits permits = isOfHeap ? limits.heapWrites() : limits.writes();
    permit = permits.request(() -> self.tell(Granted.INSTANCE), work::parts);
  }

  private Behavior<Command> onTakeAnyway() {
    anyway = true;
    return onTake();
  }

  private Behavior<Command> onRequest(Request request) {
    if (state == State.OFF) {
      requests.tell(request.number(), UNSUPPORTED);
      return this;
    }
    requests.add(request.number());
    if (state == State.PAUSING) { // a request by hand does not wait for the retry
      timers.cancel(Retry.INSTANCE);
      state = State.IDLE;
    }
    return onTake();
  }

  private Behavior<Command> onReserve(Reserve reserve) {
    if (state == State.OFF) {
      requests.tell(reserve.number(), UNSUPPORTED);
      return this;
    }
    reservations.add(reserve);
    reviewAfter(reserve.reservation().released(), reserve);
    if (state == State.IDLE) {
      idle();
    }
    return onRetry();
  }

  private void reviewAfter(CompletableFuture<?> event, Reserve reserve) {
    ActorRef<Command> self = getContext().getSelf();
    var unused = event.thenRun(() -> self.tell(new Review(reserve)));
  }

  private void grant(Reserve reserve) {
    state = State.RESERVED;
    reserved = reserve;
    Reservation reservation = reserve.reservation();
    var unused = reservation.index().thenRun(() -> host.follow(reservation));
    reviewAfter(reservation.reached(), reserve);
    reservation.granted().complete(true);
  }

  private Behavior<Command> onReview(Reserve reserve) {
    if (reservations.remove(reserve)) {
      requests.tell(reserve.number(), RELEASED);
    } else if (state == State.RESERVED && reserve.equals(reserved) && !endsReleased(reserve)) {
      begin();
    }
    return this;
  }

  /** Goes on without the granted reservation if it has been released, and returns true then. */
  private boolean endsReleased(Reserve reserve) {
    if (!reserve.reservation().released().isDone()) {
      return false;
    }
    reserved = null;
    host.follow(reserve.reservation());
    requests.tell(reserve.number(), RELEASED);
    idle();
    return true;
  }

  private Behavior<Command> onRetry() {
    if (state == State.PAUSING) {
      timers.cancel(Retry.INSTANCE);
      dueMeanwhile = true;
      idle();
    }
    return this;
  }

  private Behavior<Command> onGranted() {
    Taken taken = late;
    if (taken != null) {
      late = null;
      return write(taken);
    }
    Reserve reserve = reserved;
    if (reserve == null) {
      requests.viewBegins();
      view(anyway); // only now: a view that waits would hold on to memory
    } else if (!endsReleased(reserve)) {
      reserved = null;
      reserve.reservation().turn().complete(true);
      requests.serveOnly(reserve.number());
      askedAnyway = false;
      askForView(false);
    }
    return this;
  }

  private void view(boolean evenIfNothingIsNew) {
    askedAnyway = evenIfNothingIsNew;
    anyway = false;
    dueMeanwhile = false;
    askForView(evenIfNothingIsNew);
  }

  private void askForView(boolean evenIfNothingIsNew) {
    state = State.VIEWING;
    timers.startSingleTimer(ViewIsLate.INSTANCE, TimerLimit.cut(settings.snapshots().timeout()));
    host.takeView(evenIfNothingIsNew, getContext().getSelf());
  }

  private Behavior<Command> onViewIsLate() {
    if (state == State.VIEWING && permit != null) {
      releasePermit();
      repeated.warn(
          "{} waits for a view of its state machine for {}: that hangs or is slow, and others may"
              + " write their snapshots meanwhile",
          label,
          settings.snapshots().timeout());
    }
    return this;
  }

  private Behavior<Command> onTaken(Taken taken) {
    if (permit == null) {
      late = taken;
      begin();
      return this;
    }
    return write(taken);
  }

  private Behavior<Command> write(Taken taken) {
    SnapshotView view = taken.view().take();
    if (view == null) {
      return onFailure(new SnapshotPostponed("the state machine has withdrawn its view"));
    }
    state = State.WRITING;
    getContext().pipeToSelf(work.write(taken.header(), view), Written::new);
    work.beginWatch();
    timers.startTimerWithFixedDelay(Watch.INSTANCE, TimerLimit.cut(settings.snapshots().timeout()));
    return this;
  }

  /** It cannot be interrupted: it is the application's code or the disk that hangs. */
  private Behavior<Command> onWatch() {
    if (work.standsStill()) {
      repeated.warn(
          "{} is taking a snapshot and has written nothing of it for {}: its view or the disk"
              + " hangs, and it holds one of raft-actors.snapshots.max-concurrent-writes",
          label,
          settings.snapshots().timeout());
    }
    return this;
  }

  private Behavior<Command> onNothingNew(NothingNew nothing) {
    if (!requests.isServing()) {
      idle();
    } else if (nothing.position().index() == 0) {
      requests.answer(NO_STATE);
      idle();
    } else {
      state = State.LOOKING;
      getContext().pipeToSelf(work.look(nothing.position()), Looked::new);
    }
    return this;
  }

  private Behavior<Command> onLooked(Looked looked) {
    SnapshotWork.Found found = looked.found();
    if (found == null) {
      return onFailure(Stages.cause(looked.failure()));
    }
    SnapshotInfo info = found.info();
    if (info == null) { // of a state machine with storage of its own, or damaged
      view(true);
    } else {
      requests.answer(new SnapshotResult.NothingNew(stored(info)));
      idle();
    }
    return this;
  }

  private static SnapshotResult.Stored stored(SnapshotInfo info) {
    LogPosition position = info.position();
    return new SnapshotResult.Stored(
        info.name(), position.index(), position.term(), info.sizeBytes(), info.hash());
  }

  private Behavior<Command> onWritten(Written written) {
    timers.cancel(Watch.INSTANCE);
    work.writeEnded();
    SnapshotWork.Written done = written.done();
    if (done == null) {
      return onFailure(Stages.cause(written.failure()));
    }
    SnapshotInfo info = done.info();

    anyway = false; // whoever needs one meanwhile gets this one
    dueMeanwhile = false;
    pause = pause.reset();
    timers.cancel(Tick.INSTANCE);
    host.saved(info.sizeBytes());
    shell.tell(new SnapshotEvent.Saved(info, done.oldestKept()));
    requests.answer(new SnapshotResult.Taken(stored(info)));
    idle();
    return this;
  }

  private void idle() {
    releasePermit();
    state = State.IDLE;
    if (!reservations.isEmpty() && !requests.areWaiting()) {
      grant(reservations.remove());
    } else if (anyway || dueMeanwhile || requests.areWaiting()) {
      begin();
    }
  }

  private Behavior<Command> onFailure(@Nullable Throwable failure) {
    releasePermit();
    if (failure instanceof UnsupportedOperationException) {
      state = State.OFF;
      logger.warn(
          "{} has a state machine without snapshots: its log grows for ever ({})",
          label,
          LogText.redact(failure).toString());
      shell.tell(new SnapshotEvent.SaveFailed(String.valueOf(failure), true));
      requests.answerAll(UNSUPPORTED);
      refuseReservations(UNSUPPORTED);
      return this;
    }
    state = State.PAUSING;
    anyway |= askedAnyway;
    String postponed = TakerFailures.postponement(failure);
    if (postponed != null) {
      requests.answerAll(notTaken(SnapshotResult.Reason.RESTORING, postponed));
      timers.startSingleTimer(Retry.INSTANCE, TimerLimit.cut(pause.duration()));
      return this;
    }
    repeated.error(
        "{} could not take a snapshot; it is tried again in {}",
        label,
        pause.duration(),
        TakerFailures.loggable(failure));
    shell.tell(new SnapshotEvent.SaveFailed(String.valueOf(failure), false));
    requests.answerAll(notTaken(SnapshotResult.Reason.FAILED, TakerFailures.describe(failure)));
    timers.startSingleTimer(Retry.INSTANCE, TimerLimit.cut(pause.duration()));
    pause = pause.doubled();
    return this;
  }

  private Behavior<Command> onPrune(Prune prune) {
    work.prune(prune.appliedIndex());
    return this;
  }

  /** A test's clock must not pass the timeouts of a snapshot that takes its real time. */
  private void noteWork(boolean isBusy) {
    TestClock.note(TestClock.of(getContext().getSystem()), this, isBusy);
  }

  private void releasePermit() {
    noteWork(false);
    if (permit != null) {
      permit.release();
      permit = null;
    }
  }

  private static SnapshotResult notTaken(SnapshotResult.Reason reason, String detail) {
    return new SnapshotResult.NotTaken(reason, detail);
  }

  private void refuseReservations(SnapshotResult result) {
    if (reserved != null) {
      reservations.add(reserved);
      reserved = null;
    }
    for (Reserve each : reservations) {
      each.reservation().released().complete(true);
      host.follow(each.reservation());
      requests.tell(each.number(), result);
    }
    reservations.clear();
  }

  private Behavior<Command> onRestart() {
    SnapshotResult cutShort =
        notTaken(SnapshotResult.Reason.FAILED, "it was cut short, see the log");
    requests.answerAll(cutShort);
    refuseReservations(cutShort);
    return onStop();
  }

  private Behavior<Command> onStop() {
    work.stop();
    LastingProblems.get(getContext().getSystem()).end(work);
    releasePermit();
    Taken taken = late;
    if (taken != null) {
      taken.view().withdraw();
    }
    return this;
  }
}
