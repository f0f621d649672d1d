package org.raftactors.cluster.internal.operations.backup;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.AbstractBehavior;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.Receive;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.raftactors.PartitionId;
import org.raftactors.cluster.internal.operations.backup.LendingMessage.Lent;
import org.raftactors.internal.commands.snapshot.SnapshotLimits;
import org.raftactors.internal.commands.snapshot.TimerLimit;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.settings.SnapshotSettings;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Lends snapshots of this node to others that lack a replica, for a backup or for a merge. A loan
 * keeps its snapshot open, also if the replica deletes it; it ends when it is returned, or when
 * nobody has asked for it during {@code snapshot-timeout}. Nothing is durable: a crash ends all
 * loans.
 */
public final class SnapshotLender extends AbstractBehavior<LendingMessage> {

  /** Takes the snapshots that are lent. */
  @FunctionalInterface
  public interface Snapshots {

    /**
     * Has a snapshot taken that includes everything that was acknowledged before, and opens it.
     *
     * @param partition of the cluster
     * @param within longest time for writing it
     * @return its bytes, which the caller closes; fails with an {@link
     *     UnsupportedOperationException} if another attempt is of no use
     */
    CompletionStage<SnapshotStore.Content> take(PartitionId partition, Duration within);
  }

  /** The name of the actor for backups below {@code /system}, the same on every node. */
  public static final String NAME = "raft-snapshots";

  /** Most snapshots that are lent at once. A backup borrows one at a time. */
  static final int MOST_LOANS = 8;

  private final TimerScheduler<LendingMessage> timers;
  private final Snapshots snapshots;
  private final SnapshotSettings settings;
  private final SnapshotLimits limits;
  private final Executor blocking;
  private final ProcessEnvironment process;
  private final Map<Long, CompletableFuture<SnapshotStore.Content>> loans = new HashMap<>();

  private SnapshotLender(
      ActorContext<LendingMessage> context,
      TimerScheduler<LendingMessage> timers,
      Snapshots snapshots,
      SnapshotSettings settings) {
    super(context);
    this.timers = timers;
    this.snapshots = snapshots;
    this.settings = settings;
    this.limits = SnapshotLimits.get(context.getSystem());
    this.blocking = limits.blocking();
    this.process = ProcessEnvironment.of(context.getSystem());
  }

  /** The behavior of a lender. */
  public static Behavior<LendingMessage> create(Snapshots snapshots, SnapshotSettings settings) {
    Behavior<LendingMessage> lender =
        Behaviors.setup(
            context ->
                Behaviors.withTimers(
                    timers -> new SnapshotLender(context, timers, snapshots, settings)));
    return Behaviors.supervise(lender).onFailure(SupervisorStrategy.restart());
  }

  @Override
  public Receive<LendingMessage> createReceive() {
    return newReceiveBuilder()
        .onMessage(LendingMessage.Borrow.class, this::onBorrow)
        .onMessage(LendingMessage.Fetch.class, this::onFetch)
        .onMessage(LendingMessage.Return.class, this::onReturn)
        .onSignal(PreRestart.class, signal -> onEnd())
        .onSignal(PostStop.class, signal -> onEnd())
        .build();
  }

  private Behavior<LendingMessage> onBorrow(LendingMessage.Borrow request) {
    CompletableFuture<SnapshotStore.Content> loan = loans.get(request.loan());
    if (loan == null) {
      if (loans.size() >= MOST_LOANS) {
        request.replyTo().tell(Lent.nothing("it lends " + MOST_LOANS + " others already", false));
        return this;
      }
      loan = snapshots.take(request.partition(), request.within()).toCompletableFuture();
      loans.put(request.loan(), loan);
    }
    keep(request.loan());
    Duration silence = settings.resendAfter().dividedBy(2); // well before it asks again
    CompletableFuture<Lent> size = loan.thenApplyAsync(SnapshotLender::size, blocking);
    answer(process.completeOnTimeout(size, Lent.NOT_YET, silence), request.replyTo());
    return this;
  }

  private Behavior<LendingMessage> onFetch(LendingMessage.Fetch request) {
    CompletableFuture<SnapshotStore.Content> loan = loans.get(request.loan());
    if (loan == null) {
      request.replyTo().tell(Lent.nothing("the loan has ended", false));
      return this;
    }
    keep(request.loan());
    answer(
        loan.thenApplyAsync(content -> read(content, request.position()), blocking),
        request.replyTo());
    return this;
  }

  /** Also sent by the timer of the loan. */
  private Behavior<LendingMessage> onReturn(LendingMessage.Return request) {
    CompletableFuture<SnapshotStore.Content> loan = loans.remove(request.loan());
    timers.cancel(request.loan());
    if (loan != null) {
      close(loan);
    }
    return this;
  }

  private Behavior<LendingMessage> onEnd() {
    loans.values().forEach(this::close);
    loans.clear();
    return this;
  }

  /** One that is still being taken is closed when it comes. */
  private void close(CompletableFuture<SnapshotStore.Content> loan) {
    var unused = loan.thenAcceptAsync(SnapshotLender::close, blocking);
  }

  private void keep(long loan) {
    timers.startSingleTimer(
        loan, new LendingMessage.Return(loan), TimerLimit.cut(settings.timeout()));
  }

  /** Answers at the rate at which snapshots may be sent. */
  private void answer(CompletableFuture<Lent> stage, ActorRef<Lent> to) {
    var unused =
        stage
            .exceptionally(SnapshotLender::problem)
            .thenAccept(
                lent -> {
                  long wait = limits.reserveLending(lent.bytes().remaining(), process.nanoTime());
                  if (wait == 0) {
                    to.tell(lent);
                  } else {
                    process.delayed(Duration.ofNanos(wait), blocking).execute(() -> to.tell(lent));
                  }
                });
  }

  private static Lent problem(Throwable failure) {
    Throwable cause = Stages.cause(failure);
    return Lent.nothing(Restoration.reason(cause), cause instanceof UnsupportedOperationException);
  }

  private static Lent size(SnapshotStore.Content content) {
    try {
      return new Lent(content.size(), Loan.end(content), "", false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private Lent read(SnapshotStore.Content content, long position) {
    try {
      return new Lent(
          content.size(), Loan.read(content, position, settings.chunkBytes()), "", false);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static void close(SnapshotStore.Content content) {
    synchronized (content) {
      try {
        content.close();
      } catch (IOException e) {
        // It was read only: nothing can be lost by that.
      }
    }
  }
}
