package org.raftactors.journal.internal.lease;

import static org.raftactors.journal.internal.lease.LeaseRun.MILLI;
import static org.raftactors.journal.internal.lease.LeaseRun.SECOND;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.Token;
import org.raftactors.UnknownReason;

/** One run of a process, with a clock of its own and a faulty network to the cluster. */
final class SimulatedProcess implements LeasePort {

  private static final Token TOKEN = new Token(new PartitionId(1), 1, 1, 1);

  final String address;
  final List<Contender> contenders = new ArrayList<>();
  boolean isKilled;
  long pausedUntil = -1;
  long requestsCutUntil;
  long answersCutUntil;

  private final LeaseRun run;
  private final long origin;
  private final double rate;

  SimulatedProcess(LeaseRun run, String address) {
    this.run = run;
    this.address = address;
    // Half of the clocks overflow during the run, which System.nanoTime may do.
    this.origin =
        run.random.nextBoolean()
            ? run.random.nextLong()
            : Long.MAX_VALUE - run.now() - run.random.nextLong(60 * SECOND);
    this.rate = 0.95 + 0.05 * run.random.nextInt(3);
    LeaseKeeper keeper = new LeaseKeeper(this, LeaseRun.TIMES);
    LeaseRun.NAMES.forEach(name -> contenders.add(new Contender(run, this, keeper, name)));
  }

  /** Runs a task in this process, later if the process is paused, and never if it is killed. */
  void after(long nanos, Runnable task) {
    run.after(
        nanos,
        () -> {
          if (run.now() < pausedUntil) {
            // Threads wake in any order.
            after(pausedUntil - run.now() + run.random.nextLong(MILLI), task);
          } else if (!isKilled) {
            task.run();
          }
        });
  }

  @Override
  public long nanoTime() {
    return origin + (long) (run.now() * rate);
  }

  /** The wall clock stands still, so that the monotonic clock alone must end a lease. */
  @Override
  public long wallMillis() {
    return 0;
  }

  @Override
  public boolean schedule(long nanos, Runnable task) {
    after((long) (Math.max(0, nanos) / rate) + 1 + run.random.nextLong(10 * MILLI), task);
    return true;
  }

  @Override
  public CompletionStage<ProposalResult<LeaseAnswer>> propose(
      LeaseCommand command, Duration within) {
    CompletableFuture<ProposalResult<LeaseAnswer>> result = new CompletableFuture<>();
    if (run.now() >= requestsCutUntil && !run.isFaulty(15)) {
      run.after(delay(), () -> apply(command, result));
      if (run.isFaulty(4)) {
        run.after(run.random.nextLong(LeaseRun.LONGEST_DELAY), () -> apply(command, result));
      }
    }
    // A change of the leader ends a proposal before its deadline.
    long wait = run.isFaulty(4) ? run.random.nextLong(within.toNanos()) : within.toNanos();
    schedule(
        wait,
        () -> {
          if (run.isFaulty(10)) {
            result.completeExceptionally(new IllegalStateException("the client has failed"));
          } else {
            result.complete(new ProposalResult.Unknown<>(UnknownReason.RESULT_LOST));
          }
        });
    return result;
  }

  private void apply(LeaseCommand command, CompletableFuture<ProposalResult<LeaseAnswer>> result) {
    LeaseAnswer answer = run.apply(command);
    if (run.now() >= answersCutUntil && !run.isFaulty(15)) {
      after(delay(), () -> result.complete(new ProposalResult.Committed<>(answer, TOKEN)));
    }
  }

  private long delay() {
    return run.random.nextLong(run.isFaulty(6) ? LeaseRun.TIMEOUT : 20 * MILLI);
  }
}
