package org.raftactors.journal.internal.reading;

import java.util.List;
import java.util.function.Consumer;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.journal.internal.connection.JournalCluster;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;

/**
 * All that a {@link SharedPoll} needs from outside. Each callback runs exactly once, after the call
 * has returned, and never at the same time as another call of this package.
 */
public interface Port {

  /** Reads a monotonic clock. */
  long nanoTime();

  /** Runs a task after a delay. */
  void schedule(long delayNanos, Runnable task);

  /** See {@link JournalCluster#owners}. */
  List<JournalCluster.Owner> owners();

  /** Sends a query. */
  void read(Query query, ReadLevel level, Consumer<ReadResult<Answer>> then);

  /** Proposes a command. */
  void propose(Command command, Consumer<ProposalResult<Answer>> then);

  /** Reports why queries wait. The call is repeated for as long as the problem lasts. */
  void waiting(String problem);

  /** See {@link JournalCluster#knowsRestores}. */
  boolean knowsRestores();

  /** See {@link JournalCluster#isHeld}. */
  boolean isHeld();
}
