package org.raftactors.internal.commands.backup;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.ApplicationFailures;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.internal.support.util.BackOff;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Adds a backup to an archive whenever its newest one has reached an age, on a thread of its own.
 * The archive is the only state. So a restart keeps the rhythm, and every node may run this: the
 * first one to look makes the backup, now and then two of them.
 *
 * <p>The settings in {@code raft-actors.periodic-backups} run this on a node without any code.
 *
 * <p>A failed attempt is retried after 10 s, then after 20 s, and so on up to the interval. If the
 * nodes do not share their directory, each node keeps backups of its own, which are lost with its
 * machine.
 */
public final class PeriodicBackups implements AutoCloseable {

  /** Hears of each attempt, on the thread of the backups. */
  public interface Listener {

    /**
     * A backup is complete.
     *
     * @param name in the store
     */
    void added(BackupName name);

    /**
     * An attempt has failed; another one follows.
     *
     * @param cause the failure
     */
    void failed(Exception cause);
  }

  private static final Logger logger = LoggerFactory.getLogger(PeriodicBackups.class);
  private static final Duration FIRST_RETRY = Duration.ofSeconds(10);

  private record Logging(Predicate<Exception> isExpected) implements Listener {
    @Override
    public void added(BackupName name) {
      logger.info("Archived the backup {}", name);
    }

    @Override
    public void failed(Exception cause) {
      if (isExpected.test(cause)) {
        logger.info("A periodic backup begins again, because the cluster has changed meanwhile");
      } else {
        logger.warn(
            "A periodic backup has failed, and is tried again: {}",
            LogText.withoutQuotes(cause.toString()));
      }
    }
  }

  private final BackupArchive archive;
  private final BackupArchive.Source source;
  private final Duration every;
  private final Listener listener;
  private final ProcessEnvironment process = ProcessEnvironment.ofCaller();
  private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private final BooleanSupplier isInCharge;
  private final Predicate<BackupName> counts;
  private BackOff retry;
  private volatile Runnable interruption = () -> {};

  /** The first look since which this process has seen no backup that is young enough. */
  private volatile @Nullable Instant dueSince;

  /** The number of attempts that have failed since then. */
  private int failures;

  /** The time at which the newest backup became too old, which a restart does not change. */
  private volatile @Nullable Instant missingSince;

  private volatile @Nullable String lastingFailure;

  PeriodicBackups(
      BackupArchive archive,
      BackupArchive.Source source,
      Duration every,
      Listener listener,
      BooleanSupplier isInCharge,
      Predicate<BackupName> counts) {
    if (every.toMillis() < 1) {
      throw new IllegalArgumentException("every = " + every + ": must be at least 1 ms");
    }
    this.archive = archive;
    this.source = source;
    this.every = every;
    this.retry = BackOff.of(Collections.min(List.of(FIRST_RETRY, every)), every);
    this.listener = listener;
    this.isInCharge = isInCharge;
    this.counts = counts;
  }

  /**
   * Starts, and logs each attempt.
   *
   * @param archive gets the backups
   * @param source of each backup
   * @param every time between two backups
   * @return the running schedule, to be closed before the node stops
   */
  public static PeriodicBackups start(
      BackupArchive archive, BackupArchive.Source source, Duration every) {
    return start(archive, source, every, new Logging(cause -> false));
  }

  /**
   * Starts, and tells a listener of each attempt.
   *
   * @param archive gets the backups
   * @param source of each backup
   * @param every time between two backups
   * @param listener must not throw
   * @return the running schedule, to be closed before the node stops
   */
  public static PeriodicBackups start(
      BackupArchive archive, BackupArchive.Source source, Duration every, Listener listener) {
    return new PeriodicBackups(archive, source, every, listener, () -> true, any -> true).started();
  }

  /**
   * Starts on one of several nodes. A node that is not in charge takes a backup only after it has
   * waited a whole further interval for the backup, since the other node may lack the store.
   *
   * @param archive gets the backups
   * @param source of each backup
   * @param every time between two backups
   * @param clusterId the node's cluster; a backup of another cluster postpones no attempt
   * @param isInCharge tells whether this node is in charge now
   * @param isExpected tells the failures that a healthy cluster has, and that need no warning
   * @return the running schedule, which logs each attempt
   */
  public static PeriodicBackups startOnNode(
      BackupArchive archive,
      BackupArchive.Source source,
      Duration every,
      String clusterId,
      BooleanSupplier isInCharge,
      Predicate<Exception> isExpected) {
    return new PeriodicBackups(
            archive,
            source,
            every,
            new Logging(isExpected),
            isInCharge,
            name -> name.clusterId().equals(clusterId))
        .started();
  }

  private PeriodicBackups started() {
    interruption = process.startThread("raft-periodic-backups", this::run);
    return this;
  }

  /** {@return the time for which a backup has been due and missing} */
  public Duration overdue() {
    return overdue(process.now());
  }

  Duration overdue(Instant now) {
    Instant missing = missingSince;
    return missing == null ? waited(now) : Duration.between(missing, now);
  }

  /**
   * Returns how long this process has waited for a backup. If nodes went by the backup's age, all
   * of them would make a backup at once after the cluster was down.
   */
  private Duration waited(Instant now) {
    return Duration.between(Objects.requireNonNullElse(dueSince, now), now);
  }

  /** {@return the last failure, if at least two attempts at the due backup have failed} */
  public Optional<String> lastingFailure() {
    return Optional.ofNullable(lastingFailure);
  }

  private void noteBackup() {
    dueSince = null;
    missingSince = null;
    failures = 0;
    lastingFailure = null;
    retry = retry.reset();
  }

  private void run() {
    try {
      long pause = 0;
      while (!process.await(closed, Duration.ofMillis(pause))) {
        long began = process.nanoTime();
        long due = step(process.now()).toMillis();
        long spent = TimeUnit.NANOSECONDS.toMillis(process.nanoTime() - began);
        // Up to a tenth more, so that several nodes do not look at the same moment.
        pause = Math.max(0, due - spent) + process.random().nextLong(due / 10 + 1);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } finally {
      ended.complete(true);
    }
  }

  /** A listener that throws must not end the backups. */
  private static void tell(Runnable call) {
    try {
      call.run();
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      logger.error("The listener of the periodic backups has failed", LogText.redact(e));
    }
  }

  /** Makes a backup if one is due, and returns the time until the next look. */
  Duration step(Instant now) {
    dueSince = Objects.requireNonNullElse(dueSince, now);
    try {
      Duration age =
          archive.newest(counts).map(newest -> Duration.between(newest.time(), now)).orElse(every);
      // A backup from the future, made by a wrong clock, must not hold up the next ones.
      if (!age.isNegative() && age.compareTo(every) < 0) {
        noteBackup();
        return every.minus(age);
      }
      missingSince = age.compareTo(every) > 0 ? now.minus(age).plus(every) : null;
      if (!isInCharge.getAsBoolean() && waited(now).compareTo(every) < 0) {
        // The next look must come while a punctual backup of the other node is still young.
        return Collections.min(List.of(FIRST_RETRY, every.dividedBy(2)));
      }
      BackupName added = archive.add(source);
      noteBackup();
      tell(() -> listener.added(added));
      return every;
    } catch (Throwable e) {
      ApplicationFailures.rethrowIfFatal(e);
      if (!closed.isDone()) {
        Exception cause = e instanceof Exception known ? known : new ExecutionException(e);
        lastingFailure = ++failures > 1 ? cause.toString() : null;
        tell(() -> listener.failed(cause));
      }
      Duration pause = retry.duration();
      retry = retry.doubled();
      return pause;
    }
  }

  /**
   * Waits until it has ended.
   *
   * @throws InterruptedException if the waiting thread is interrupted
   */
  public void awaitEnd() throws InterruptedException {
    try {
      ended.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("the end of the backups cannot fail", e);
    }
  }

  /** Interrupts a backup that is under way, and begins no other. Does not wait. */
  @Override
  public void close() {
    closed.complete(true);
    interruption.run();
  }
}
