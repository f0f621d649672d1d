package org.raftactors.journal.connection;

import java.time.Duration;
import org.raftactors.journal.machine.JournalMachine;
import org.raftactors.journal.machine.Query;
import org.raftactors.monitoring.LogText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns of queries that have probably missed deleted events, at most once a minute on a node. */
final class RetentionWarning implements JournalMachine.Observer {

  private static final Logger LOG = LoggerFactory.getLogger(RetentionWarning.class);
  private static final long PAUSE_NANOS = Duration.ofMinutes(1).toNanos();

  private final JournalSetup setup;
  private long quietUntil;

  RetentionWarning(JournalSetup setup) {
    this.setup = setup;
    this.quietUntil = setup.nanoTime();
  }

  @Override
  public synchronized void overtaken(Query.ReadPage query, String id, long deletedTo) {
    if (setup.nanoTime() - quietUntil >= 0) {
      quietUntil = setup.nanoTime() + PAUSE_NANOS;
      LOG.warn(
          "A query for {} has probably missed events: it reads after the offset {}, but the events"
              + " of {} up to {} are deleted. Compare your read models with the states of all"
              + " entities that delete events.",
          LogText.key(query.name()),
          query.afterOffset(),
          LogText.key(id),
          deletedTo);
    }
  }
}
