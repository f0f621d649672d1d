package org.raftactors.journal.internal.lease;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.raftactors.ProposalResult;

/** What the holders of leases need from their process. Thread-safe. */
public interface LeasePort {

  /** Reads the monotonic clock. */
  long nanoTime();

  /** Reads the wall clock, which goes on while the machine is suspended. */
  long wallMillis();

  /** Runs a task later, and returns false if the process is too far in its shutdown for that. */
  boolean schedule(long nanos, Runnable task);

  /** Proposes a command. The stage completes within the given time, and may fail. */
  CompletionStage<ProposalResult<LeaseAnswer>> propose(LeaseCommand command, Duration within);
}
