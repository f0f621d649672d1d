package org.raftactors.journal.internal.lease;

import static org.raftactors.journal.internal.lease.LeaseRun.MILLI;
import static org.raftactors.journal.internal.lease.LeaseRun.SECOND;

import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.coordination.lease.LeaseException;
import org.jspecify.annotations.Nullable;

/**
 * Uses a real holder as Pekko's singleton does, and judges what that holder tells it. It releases a
 * lost lease at once, although its actor takes some time to stop.
 */
final class Contender {

  private static final long TIME_TO_STOP = 300 * MILLI;
  private static final long LONGEST_DELIVERY = 50 * MILLI;

  /** One call of acquire, and the run of the actor that follows a success. */
  private static final class Turn {
    long began;
    boolean isDelivered;
    boolean isReleased;
    boolean isLost;
    long trustedAt;
  }

  final String name;
  final UUID id;
  final LeaseHolder holder;
  final SimulatedProcess process;

  private final LeaseRun run;
  private @Nullable Turn turn;
  private boolean isWorking;
  private long refusedAt = -1;

  Contender(LeaseRun run, SimulatedProcess process, LeaseKeeper keeper, String name) {
    this.run = run;
    this.process = process;
    this.name = name;
    this.id = new UUID(run.random.nextLong(), run.random.nextLong());
    this.holder = new LeaseHolder(keeper, name, process.address, id);
  }

  void acquire() {
    if (turn != null) {
      return;
    }
    Turn own = new Turn();
    own.began = run.now();
    turn = own;
    var unused =
        inTime(holder.acquire(reason -> onLoss(own, reason)))
            .whenComplete(
                (acquired, failure) -> {
                  own.trustedAt = run.now();
                  if (Boolean.FALSE.equals(acquired)) {
                    run.count("refusal");
                    run.check(refusedAt >= own.began, "false without a refusal");
                  }
                  // Pekko passes the result through several futures.
                  process.after(
                      run.random.nextLong(LONGEST_DELIVERY),
                      () -> onResult(own, Boolean.TRUE.equals(acquired)));
                });
  }

  private void onResult(Turn own, boolean isAcquired) {
    own.isDelivered = true;
    if (own.isReleased) {
      return;
    } else if (!isAcquired) {
      turn = null;
    } else {
      run.count("grant");
      isWorking = true;
    }
  }

  private void onLoss(Turn own, Optional<Throwable> reason) {
    run.count("loss");
    run.check(!own.isLost, "a loss is reported twice");
    run.check(reason.orElse(null) instanceof LeaseException, "a loss has no reason");
    run.check(own.isDelivered || wasPausedIn(own), "a loss overtakes the success");
    run.check(!own.isReleased || own.trustedAt < 0, "a released lease is reported as lost");
    run.check(
        run.now() - own.began > LeaseRun.TIMEOUT / 2 || run.isRestored, "a lease is lost too soon");
    own.isLost = true;
    if (!own.isReleased) {
      run.check(run.mayLose(own.began), "a lease is lost without a fault");
      own.isReleased = true;
      var unused = inTime(holder.release());
      process.after(TIME_TO_STOP, this::endTurn);
    }
  }

  /** Stops the actor and then releases the lease, as a shard does, or gives up an acquisition. */
  void release() {
    Turn own = turn;
    if (own != null && !own.isReleased) {
      own.isReleased = true;
      if (holder.grant().isEmpty()) {
        own.trustedAt = -1; // The lease may have been lost, with the report still to come.
      }
      endTurn();
      var unused = inTime(holder.release());
      run.check(holder.grant().isEmpty(), "a released lease is still trusted");
    }
  }

  private void endTurn() {
    isWorking = false;
    turn = null;
  }

  private CompletionStage<Boolean> inTime(CompletionStage<Boolean> call) {
    long began = run.now();
    process.after(
        LeaseRun.TIMES.operation().toNanos() + SECOND,
        () ->
            run.check(
                call.toCompletableFuture().isDone() || process.pausedUntil >= began,
                "a call is not answered in time"));
    return call.whenComplete(
        (result, failure) -> {
          if (failure != null) {
            run.count("failure");
            run.check(failure instanceof LeaseException, "a failure is no LeaseException");
          }
        });
  }

  void noteRefusal() {
    refusedAt = run.now();
  }

  /** Tells whether the actor runs, unless a pause excuses that it stops too late. */
  boolean isWorking() {
    return isWorking && !process.isKilled && turn != null && !wasPausedIn(turn);
  }

  private boolean wasPausedIn(Turn own) {
    return process.pausedUntil >= own.began;
  }

  /** Called after every event. A running process soon learns that it has lost the lease. */
  void judge(boolean isTrusted) {
    Turn own = turn;
    if (own == null) {
      run.check(!isTrusted, "a lease is trusted that nobody wants");
    } else if (isTrusted) {
      run.check(!own.isLost, "a lost lease is trusted again");
      own.trustedAt = run.now();
    } else if (isWorking && !own.isLost && !process.isKilled) {
      long since = Math.max(own.trustedAt, process.pausedUntil);
      run.check(run.now() - since < 300 * MILLI, "a loss is not reported in time");
    }
  }
}
