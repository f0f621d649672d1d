package org.raftactors.journal.internal.connection;

import java.util.concurrent.atomic.LongAdder;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.support.monitoring.JournalSample;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;

/** Counts what the plugins of one actor system do, for the metrics. Thread-safe. */
public final class Counters {

  private final LongAdder eventsWritten = new LongAdder();
  private final LongAdder eventsReplayed = new LongAdder();
  private final LongAdder statesWritten = new LongAdder();
  private final LongAdder snapshotsSaved = new LongAdder();
  private final LongAdder staleWrites = new LongAdder();
  private final LongAdder failedRequests = new LongAdder();
  private final LongAdder unusableValues = new LongAdder();

  Counters() {}

  /** Counts an event that a recovery gets. */
  public void replayed() {
    eventsReplayed.increment();
  }

  /** Counts a value that cannot be written or read, and gives the exception for its caller. */
  public JournalException unusable(String message, @Nullable Throwable cause) {
    unusableValues.increment();
    return new JournalException(message, cause);
  }

  void answered(Command command, Answer answer) {
    if (answer instanceof Answer.Fenced) {
      staleWrites.increment();
    } else if (command instanceof Command.Append append) {
      eventsWritten.add(append.events().size());
    } else if (command instanceof Command.PutState) {
      statesWritten.increment();
    } else if (command instanceof Command.PublishSnapshot && answer == Answer.Plain.DONE) {
      snapshotsSaved.increment();
    }
  }

  void gaveUp() {
    failedRequests.increment();
  }

  JournalSample sample(long waitingRecoveries) {
    return new JournalSample(
        eventsWritten.sum(),
        eventsReplayed.sum(),
        statesWritten.sum(),
        snapshotsSaved.sum(),
        staleWrites.sum(),
        failedRequests.sum(),
        unusableValues.sum(),
        waitingRecoveries);
  }
}
