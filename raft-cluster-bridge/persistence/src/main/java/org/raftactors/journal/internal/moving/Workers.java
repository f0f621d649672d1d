package org.raftactors.journal.internal.moving;

import java.util.Iterator;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.LogText;
import org.raftactors.internal.support.process.Threads;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.MoveReport;
import org.raftactors.journal.MoveReport.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Moves each id on one of several threads, while the caller's thread reports the progress. */
final class Workers {

  private static final Logger LOG = LoggerFactory.getLogger(Move.class);
  private static final int FAILURES_IN_A_ROW = 20;
  private static final int SECONDS_BETWEEN_LOG_LINES = 10;

  private record Job(String id, Supplier<Optional<Problem>> move) {}

  private final String name;
  private final Route route;
  private final Predicate<String> isListedTwice;
  private final Tally tally;
  private final Iterator<String> entities;
  private final Iterator<String> states;
  private int failuresInARow;
  private @Nullable JournalException givenUp;

  Workers(String name, Route route, Set<String> entities, Set<String> states) {
    this.name = name;
    this.route = route;
    this.isListedTwice = id -> entities.contains(id) && states.contains(id);
    this.tally = new Tally(entities.size() + (long) states.size());
    this.entities = entities.iterator();
    this.states = states.iterator();
  }

  /** Returns when all ids are done. If it throws, the threads are told to stop. */
  Tally run(int parallelism, Consumer<MoveReport> listener) {
    ExecutorService threads =
        Executors.newFixedThreadPool(
            parallelism, work -> Threads.daemon("raft-journal-" + name, work));
    try {
      listener.accept(tally.report(Optional.empty()));
      for (int i = 0; i < parallelism; i++) {
        threads.execute(this::work);
      }
      threads.shutdown();
      for (long seconds = 1; !threads.awaitTermination(1, TimeUnit.SECONDS); seconds++) {
        MoveReport progress = tally.report(Optional.empty());
        listener.accept(progress);
        if (seconds % SECONDS_BETWEEN_LOG_LINES == 0) {
          LOG.info("The {} runs: {}", name, progress.progress());
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new CancellationException("the " + name + " was interrupted");
    } finally {
      threads.shutdownNow();
    }
    throwIfGivenUp();
    listener.accept(tally.report(Optional.empty()));
    return tally;
  }

  private void work() {
    for (Job job = next(); job != null && !Thread.currentThread().isInterrupted(); job = next()) {
      try {
        done(job.move().get());
      } catch (Conflict e) {
        done(Optional.of(new Problem(job.id(), Problem.Kind.CONFLICT, messageOf(e))));
      } catch (Exception e) { // Code written in Scala throws checked exceptions, too.
        failed(job.id(), e);
      } catch (Error e) {
        giveUp("at " + LogText.key(job.id()), e);
        throw e;
      }
    }
  }

  private synchronized @Nullable Job next() {
    if (givenUp == null && entities.hasNext()) {
      String id = entities.next();
      return new Job(id, () -> EntityMove.run(route, tally, id, isListedTwice.test(id)));
    } else if (givenUp == null && states.hasNext()) {
      String id = states.next();
      return new Job(id, new StateMove(route, tally, id, isListedTwice.test(id))::run);
    }
    return null;
  }

  private synchronized void done(Optional<Problem> outcome) {
    failuresInARow = 0;
    tally.done(outcome);
  }

  // Without a limit, a run over a million ids would wait for a dead database a million times.
  private synchronized void failed(String id, Exception failure) {
    tally.done(Optional.of(new Problem(id, Problem.Kind.FAILED, messageOf(failure))));
    if (++failuresInARow == FAILURES_IN_A_ROW) {
      giveUp(
          "after %d ids in a row have failed, at %s".formatted(failuresInARow, LogText.key(id)),
          failure);
    }
  }

  private synchronized void giveUp(String where, Throwable failure) {
    givenUp =
        new JournalException(
            "the %s has stopped %s: %s. Another run goes on after what has been stored"
                .formatted(name, where, messageOf(failure)),
            LogText.withoutSecrets(failure));
  }

  private synchronized void throwIfGivenUp() {
    if (givenUp != null) {
      throw givenUp;
    }
  }

  private static String messageOf(Throwable failure) {
    return failure instanceof JournalException || failure instanceof Conflict
        ? String.valueOf(failure.getMessage())
        : LogText.withoutSecrets(failure.toString());
  }
}
