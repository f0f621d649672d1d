package org.raftactors.internal.actor.machine.answering;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.raftactors.Read;
import org.raftactors.RejectCause;
import org.raftactors.internal.commands.apply.ExactlyOnceProgress;
import org.raftactors.internal.commands.recording.RunningCommand;
import org.raftactors.internal.core.ApplyBatch;
import org.raftactors.internal.core.RaftCore;
import org.raftactors.internal.core.Uncertainty;

/**
 * Requests that the state machine's host has not answered. Each client gets exactly one answer,
 * also if the host dies, or hangs in a call while the shell ends. The host takes each answer upon
 * itself, in the order of the handing over, before it gives it; the shell ends that and answers the
 * rest.
 */
public final class UnansweredRequests {

  /** Progress of the host. Written by the host, until the shell ends it. */
  public static final class Progress {
    private static final long ENDED = Long.MAX_VALUE;

    private final AtomicLong answeredIndex = new AtomicLong(-1);
    private final ReadQueue reads = new ReadQueue();
    private final AtomicLong returnedCalls = new AtomicLong();
    private final AtomicBoolean inOtherCall = new AtomicBoolean();
    private volatile ExactlyOnceProgress hosted = ExactlyOnceProgress.NONE;
    private volatile long scheduledMillis = Long.MAX_VALUE;

    private volatile @Nullable RunningCommand running;

    /** The recorded command that the host is running, or null. */
    public @Nullable RunningCommand running() {
      return running;
    }

    public void running(@Nullable RunningCommand command) {
      running = command;
    }

    public long returnedCalls() {
      return returnedCalls.getAcquire();
    }

    /** Tells whether the shell has ended, so that nobody would abort a further command. */
    public boolean isEnded() {
      return answeredIndex.get() == ENDED;
    }

    /** The log time at which a leader must ask the host for due scheduled commands. */
    public long scheduledMillis() {
      return scheduledMillis;
    }

    public void scheduledMillis(long next) {
      scheduledMillis = next;
    }

    /** At least as new as all that the host has told the shell. */
    public ExactlyOnceProgress hosted() {
      return hosted;
    }

    public void hosted(ExactlyOnceProgress newer) {
      hosted = newer;
    }

    /**
     * The host is about to answer the waiter of an entry, and will before it ends.
     *
     * @return false if the shell has answered in its place
     */
    boolean mayAnswer(long index) {
      long before = answeredIndex.getPlain();
      return before != ENDED && answeredIndex.compareAndSet(before, index);
    }

    /** The same for the next read. */
    boolean mayAnswerRead() {
      returned();
      return reads.takeOldest();
    }

    public ReadQueue reads() {
      return reads;
    }

    /** The state machine has returned from one more call. */
    public void returned() {
      returnedCalls.setRelease(returnedCalls.getPlain() + 1);
    }

    /** A query or a view begins or ends. */
    public void otherCall(boolean begins) {
      inOtherCall.setRelease(begins);
      returned();
    }

    /** Grows with each call, answer and read. */
    private long moves() {
      return returnedCalls.getAcquire() + answeredIndex.getAcquire();
    }
  }

  private final Progress progress = new Progress();
  private final ArrayDeque<ApplyBatch> batches = new ArrayDeque<>();

  private long seenMoves;

  public Progress progress() {
    return progress;
  }

  /** Tells the core if the host has done anything since the last time, also within a batch. */
  public void tellProgress(RaftCore core, long now) {
    long moves = progress.moves();
    if (moves != seenMoves) {
      seenMoves = moves;
      core.machine().moved(progress.inOtherCall.getAcquire(), now);
    }
  }

  public void add(ApplyBatch batch) {
    batches.add(batch);
  }

  /** Forgets the batches that the host has finished. */
  public void applied(long index) {
    while (!batches.isEmpty() && batches.peek().lastIndex() <= index) {
      batches.remove();
    }
  }

  /** Answers everything that the host has not, which answers nothing from then on. */
  public void abandon(Duration retryAfter) {
    abandonEntries(progress.answeredIndex.getAndSet(Progress.ENDED));
    for (Read read : progress.reads.end()) {
      CoreAnswers.reject(read, RejectCause.REPLICA_STOPPED, null, retryAfter);
    }
  }

  /** Answers all proposers that the host has not. Only after it has ceased to apply. */
  public void abandonEntries() {
    abandonEntries(progress.answeredIndex.getAcquire());
  }

  private void abandonEntries(long answered) {
    for (ApplyBatch batch : batches) {
      abandon(batch, answered);
    }
    batches.clear();
  }

  /** Answers the waiters of a batch behind an index: applied perhaps, answered by nobody. */
  public static void abandon(ApplyBatch batch, long answeredIndex) {
    ProposalAnswers answers = new ProposalAnswers();
    @Nullable Object[] waiters = batch.waiters();
    for (int i = 0; i < waiters.length; i++) {
      Object waiter = waiters[i];
      if (waiter != null && batch.firstIndex() + i > answeredIndex) {
        answers.tell(waiter, CoreAnswers.unknown(Uncertainty.STOPPED));
      }
    }
    answers.flush();
  }
}
