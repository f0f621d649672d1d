package org.raftactors.internal.actor.machine.host;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.SnapshotView;
import org.raftactors.StateMachine;
import org.raftactors.internal.actor.machine.SnapshotSource;
import org.raftactors.internal.actor.machine.Tenancy;
import org.raftactors.internal.actor.machine.answering.UnansweredRequests;
import org.raftactors.internal.actor.machine.starting.Checkpoints;
import org.raftactors.internal.actor.machine.starting.RecoveredStateMachine;
import org.raftactors.internal.commands.apply.ExactlyOnceState;
import org.raftactors.internal.commands.snapshot.OfferedView;
import org.raftactors.internal.commands.snapshot.Reservation;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.SnapshotPostponed;
import org.raftactors.internal.commands.snapshot.SnapshotTaker;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.CopiedView;

/** Makes the views for snapshots, and takes them back. Belongs to the {@link StateMachineHost}. */
final class HostViews {

  /** The answer while the log must keep a split. */
  static final SnapshotTaker.Command HELD =
      new SnapshotTaker.NotTaken(
          new SnapshotPostponed("a partition that it has split off is not settled yet"));

  /** The answer while a replay has not reached its {@code ReplayCheck}. */
  static final SnapshotTaker.Command UNCHECKED =
      new SnapshotTaker.NotTaken(new SnapshotPostponed("it is still replaying its log"));

  /** The answer for a reservation whose turn does not come. */
  private static final SnapshotTaker.Command NO_TURN =
      new SnapshotTaker.NotTaken(
          new SnapshotPostponed(
              "the heap has no room for its view, and the snapshots ahead of it hang"));

  /** A disk or a view that hangs must not stop the other partitions for long. */
  private static final Duration LONGEST_STANDSTILL = Duration.ofSeconds(10);

  private final Tenancy tenancy;
  private final SnapshotSource source;
  private final UnansweredRequests.Progress progress;
  private final SnapshotLimits limits;
  private final boolean isOnHeap;
  private final AtomicLong allKeptBytes;
  private final long mostKeptBytes;
  private @Nullable OfferedView offered;
  private long offeredBytes;
  private long keptBytes;

  /** The reservation whose view the taker has yet to ask for. */
  private @Nullable Reservation reservation;

  /** The answer for that reservation, once the state has gone on. */
  private SnapshotTaker.@Nullable Command kept;

  HostViews(
      RecoveredStateMachine<?, ?, ?> start,
      SnapshotSource source,
      UnansweredRequests.Progress progress,
      ActorSystem<?> system) {
    this.tenancy = start.tenancy();
    this.source = source;
    this.progress = progress;
    this.limits = start.blueprint().limits(system);
    this.isOnHeap = !start.traits().ownStorage();
    this.allKeptBytes = limits.keptBytes();
    this.mostKeptBytes = ProcessEnvironment.of(system).maxHeapBytes() / 8;
  }

  /**
   * Answers the taker. The label is taken with the view: nothing is applied between the two.
   *
   * @param machine null while there is no state to write
   * @param anyway true to make a view even if nothing was applied since the last one
   */
  SnapshotTaker.Command take(
      @Nullable StateMachine<?, ?, ?> machine,
      ExactlyOnceState hosted,
      LogPosition position,
      boolean anyway) {
    boolean wanted =
        source.wantsView()
            || (anyway && position.index() > 0)
            || (reservation != null && source.hasNews());
    if (machine == null || !wanted) {
      source.foundUnchanged();
      return new SnapshotTaker.NothingNew(machine == null ? LogPosition.ZERO : position);
    }
    progress.otherCall(true);
    try {
      Checkpoints.renew(tenancy, hosted, position);
      SnapshotView own = tenancy.view(machine);
      OfferedView view = new OfferedView(hosted.addTo(own));
      offered = view;
      offeredBytes = CopiedView.bytesOf(own);
      return new SnapshotTaker.Taken(source.label(position), view);
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      ApplicationFailures.rethrowIfOfStorage(e);
      return new SnapshotTaker.NotTaken(e); // the state is as good as before
    } finally {
      progress.otherCall(false);
    }
  }

  /** Notes a reservation that has got its index, or has been released. */
  void follow(Reservation changed, LogPosition position) {
    if (!changed.released().isDone()) {
      reservation = changed;
      applied(position);
    } else if (changed.equals(reservation) && next(() -> HELD) instanceof SnapshotTaker.Taken it) {
      it.view().withdraw();
    }
  }

  void applied(LogPosition position) {
    if (reservation != null && position.index() >= reservation.index().join()) {
      reservation.reached().complete(isOnHeap);
    }
  }

  /** Tells whether an entry would end the state that a reservation wants. */
  boolean mustKeepBefore(LogEntry entry) {
    return reservation != null
        && entry.index() == reservation.index().join() + 1
        && kept == null
        && !reservation.released().isDone();
  }

  /**
   * Pauses the host instead, if the heap has no room for a view before its turn. Returns true then.
   * If no snapshot ahead of it advances, the host goes on without the view, so the attempt fails.
   */
  boolean waitsForTurn(HostTasks tasks, Runnable next) {
    Reservation own = Objects.requireNonNull(reservation);
    var over = CompletableFuture.anyOf(own.turn(), own.released());
    if (!isOnHeap || over.isDone() || allKeptBytes.get() < mostKeptBytes) {
      return false;
    }
    long before = limits.heapProgress();
    var late = new CompletableFuture<Boolean>();
    Cancellable limit = tasks.after(LONGEST_STANDSTILL, () -> late.complete(true));
    tasks.pauseFor(
        CompletableFuture.anyOf(over, late),
        any -> {
          limit.cancel();
          if (!over.isDone() && limits.heapProgress() == before) {
            keep(NO_TURN);
          }
          next.run();
        });
    return true;
  }

  void keep(SnapshotTaker.Command answer) {
    kept = answer;
    noteKept(answer instanceof SnapshotTaker.Taken ? offeredBytes : 0);
  }

  private void noteKept(long bytes) {
    allKeptBytes.addAndGet(bytes - keptBytes);
    keptBytes = bytes;
  }

  /** Ends any reservation, and returns the answer that was kept for it, or else a fresh answer. */
  SnapshotTaker.Command next(Supplier<SnapshotTaker.Command> fresh) {
    SnapshotTaker.Command answer = kept == null ? fresh.get() : kept;
    kept = null;
    noteKept(0);
    reservation = null;
    return answer;
  }

  /** Closes a view that still waits to be written. */
  void withdraw() {
    noteKept(0);
    if (offered != null) {
      offered.withdraw();
    }
  }

  /** Also ends one that is being written. {@return completed on any thread, when none is open} */
  CompletionStage<@Nullable Void> revoke() {
    withdraw();
    return tenancy.withoutView();
  }
}
