package org.raftactors.journal.internal.lease;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.apache.pekko.coordination.lease.LeaseException;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One contender for one lease. Thread-safe; it completes stages and calls the user's code only
 * outside its lock.
 */
public final class LeaseHolder {

  private static final Logger LOG = LoggerFactory.getLogger(LeaseHolder.class);

  /**
   * The delay of the report of a loss that closely follows a success. Pekko passes a success
   * through several futures, and its singleton ignores a loss that overtakes the success.
   */
  private static final long TIME_TO_DELIVER_A_SUCCESS = Duration.ofMillis(100).toNanos();

  /**
   * A grant, and the times on both clocks at which the holder stops trusting it. Only the wall
   * clock shows a suspension. It may be wrong, so it withholds the grant only until the next
   * renewal.
   */
  private record Hold(long grant, long until, long untilMillis) {}

  private final LeaseKeeper keeper;
  private final LeasePort port;
  private final String name;
  private final String owner;
  private final UUID id;

  private volatile @Nullable Hold hold;
  private @Nullable CompletableFuture<Boolean> acquiring;
  private @Nullable Consumer<Optional<Throwable>> onLoss;
  private long attempt;
  private boolean mayBeGranted;
  private boolean isLost;
  private boolean isRenewedSinceSuccess;

  /** Makes a holder, whose id no other holder in any process may have. */
  public LeaseHolder(LeaseKeeper keeper, String name, String owner, UUID id) {
    this.keeper = keeper;
    this.port = keeper.port();
    this.name = name;
    this.owner = owner;
    this.id = id;
  }

  /** Gives the grant number while the lease is certainly held. It depends on no timer. */
  public OptionalLong grant() {
    Hold held = hold;
    return held != null && isTrusted(held) && !mayHaveExpired(held)
        ? OptionalLong.of(held.grant())
        : OptionalLong.empty();
  }

  private boolean mayHaveExpired(Hold held) {
    return held.untilMillis() <= port.wallMillis();
  }

  private Hold holdFrom(long grant, long sent, long sentMillis) {
    long trusted = keeper.times().trustedNanos();
    return new Hold(grant, sent + trusted, sentMillis + trusted / 1_000_000);
  }

  private boolean isTrusted(Hold held) {
    return held.until() - port.nanoTime() > 0;
  }

  /** Acquires the lease. A callback replaces the callback of an earlier call for the same grant. */
  public CompletionStage<Boolean> acquire(@Nullable Consumer<Optional<Throwable>> callback) {
    Runnable report;
    Runnable request = LeaseHolder::nothing;
    CompletableFuture<Boolean> result;
    synchronized (this) {
      report = loseIfOverdue();
      Hold held = hold;
      if (held != null && mayHaveExpired(held)) {
        result =
            CompletableFuture.failedFuture(
                problem("awaits its renewal after a suspension or a leap of the clock. Try again"));
      } else if (held != null) {
        isRenewedSinceSuccess = false;
        result = CompletableFuture.completedFuture(true);
      } else if (acquiring != null) {
        result = acquiring;
      } else {
        result = new CompletableFuture<>();
        request = beginAttempt(result);
      }
      if (callback != null) {
        onLoss = callback;
      }
    }
    report.run();
    request.run();
    return copyOf(result);
  }

  private Runnable beginAttempt(CompletableFuture<Boolean> result) {
    acquiring = result;
    onLoss = null;
    mayBeGranted = true;
    isLost = false;
    long number = ++attempt;
    var command =
        new LeaseCommand.Acquire(name, owner, id, attempt, keeper.times().timeout().toMillis());
    long asked = port.nanoTime();
    long askedMillis = port.wallMillis();
    return () -> {
      var unused =
          keeper
              .send(command, "the request for the lease " + LogText.key(name))
              .whenComplete(
                  (answer, failure) ->
                      onAnswer(result, number, asked, askedMillis, answer, failure).run());
    };
  }

  private synchronized Runnable onAnswer(
      CompletableFuture<Boolean> result,
      long number,
      long asked,
      long askedMillis,
      @Nullable LeaseAnswer answer,
      @Nullable Throwable failure) {
    if (acquiring == null || number != attempt) {
      return LeaseHolder::nothing;
    }
    acquiring = null;
    if (answer instanceof LeaseAnswer.Granted granted) {
      Hold held = holdFrom(granted.grant(), asked, askedMillis);
      if (held.until() - port.nanoTime() < keeper.times().interval().toNanos()
          || mayHaveExpired(held)) {
        return () -> result.completeExceptionally(problem("was granted too late to be renewed"));
      }
      hold = held;
      isRenewedSinceSuccess = false;
      keeper.keep(held.grant(), this);
      watch(held);
      return () -> result.complete(true);
    } else if (failure != null) {
      return () -> result.completeExceptionally(failure);
    }
    mayBeGranted = false;
    if (answer instanceof LeaseAnswer.Held other) {
      LOG.info(
          "the lease {} is refused to {}, because {} holds it",
          LogText.key(name),
          owner,
          other.owner());
      return () -> result.complete(false);
    }
    String full = "was not granted, because the held leases fill their limit of %d MiB";
    return () ->
        result.completeExceptionally(problem(full.formatted(LeaseMachine.MOST_BYTES >> 20)));
  }

  private void watch(Hold held) {
    port.schedule(held.until() - port.nanoTime(), () -> onTimer(held.grant()).run());
  }

  private synchronized Runnable onTimer(long grant) {
    Runnable report = loseIfOverdue();
    Hold held = hold;
    if (held != null && held.grant() == grant) {
      watch(held);
    }
    return report;
  }

  void onRenewal(long grant, long sent, long sentMillis, boolean isExtended) {
    Runnable report;
    synchronized (this) {
      report = loseIfOverdue();
      Hold held = hold;
      if (held != null && held.grant() == grant) {
        Hold renewed = holdFrom(grant, sent, sentMillis);
        if (!isExtended) {
          report =
              lose("has expired in the cluster, whose clocks have jumped or which was restored");
        } else if (renewed.until() - held.until() > 0) {
          hold = renewed;
          isRenewedSinceSuccess = true;
        }
      }
    }
    report.run();
  }

  private Runnable loseIfOverdue() {
    Hold held = hold;
    return held == null || isTrusted(held)
        ? LeaseHolder::nothing
        : lose(
            "is lost, because no renewal was confirmed for %dms"
                .formatted(keeper.times().trustedNanos() / 1_000_000));
  }

  private Runnable lose(String reason) {
    Consumer<Optional<Throwable>> callback = onLoss;
    drop();
    isLost = true;
    Runnable report = () -> report(callback, problem(reason));
    if (isRenewedSinceSuccess) {
      return report;
    }
    return () -> {
      if (!port.schedule(TIME_TO_DELIVER_A_SUCCESS, report)) {
        report.run();
      }
    };
  }

  private void report(@Nullable Consumer<Optional<Throwable>> callback, LeaseException loss) {
    if (callback == null) {
      LOG.warn("{}", loss.getMessage());
      return;
    }
    try {
      callback.accept(Optional.of(loss));
    } catch (RuntimeException e) {
      LOG.error(
          "the callback for the loss of the lease {} has thrown",
          LogText.key(name),
          LogText.redact(e));
    }
  }

  private void drop() {
    Hold held = hold;
    hold = null;
    onLoss = null;
    if (held != null) {
      keeper.forget(held.grant());
    }
  }

  /**
   * Gives the lease up at once, and then frees it in the cluster. A lost lease is left to expire,
   * and the result is false: Pekko's singleton releases a lost lease before its actor has stopped,
   * and a release would take away the margin in which the actor stops.
   */
  public CompletionStage<Boolean> release() {
    CompletableFuture<Boolean> abandoned;
    LeaseCommand.Release command;
    synchronized (this) {
      if (isLost || !mayBeGranted) {
        return CompletableFuture.completedStage(!isLost);
      }
      drop();
      abandoned = acquiring;
      acquiring = null;
      command = new LeaseCommand.Release(name, id, attempt);
    }
    if (abandoned != null) {
      abandoned.completeExceptionally(problem("was released while it was being acquired"));
    }
    return copyOf(keeper.send(command, "the release of the lease " + LogText.key(name)));
  }

  /**
   * Gives each caller a stage of its own, which is false only if its source is. A failure is not
   * wrapped, because Scala's futures would show the wrapper instead of the {@code LeaseException}.
   */
  private static CompletionStage<Boolean> copyOf(CompletionStage<?> source) {
    CompletableFuture<Boolean> copy = new CompletableFuture<>();
    var unused =
        source.handle(
            (value, failure) ->
                failure == null
                    ? copy.complete(!Boolean.FALSE.equals(value))
                    : copy.completeExceptionally(failure));
    return copy;
  }

  private static void nothing() {}

  private LeaseException problem(String text) {
    return new LeaseException("the lease " + LogText.key(name) + " " + text);
  }
}
