package org.raftactors.journal.internal.reading;

import java.time.Duration;
import java.util.BitSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.ProposalResult;
import org.raftactors.ReadLevel;
import org.raftactors.ReadResult;
import org.raftactors.RejectCause;
import org.raftactors.Rejection;
import org.raftactors.Token;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.journal.JournalException;
import org.raftactors.journal.internal.connection.JournalCluster.Owner;
import org.raftactors.journal.internal.machine.Answer;
import org.raftactors.journal.internal.machine.Command;
import org.raftactors.journal.internal.machine.Query;
import org.raftactors.journal.internal.machine.Slices;

/**
 * What a process knows of one partition in one generation, and all requests that it sends there. A
 * slice has no change, and will never have one, with a stamp above its {@link #changedUpTo} and at
 * or below the {@link #clock}.
 */
final class Watch {

  private static final StepBound READS_AT_ONCE =
      new StepBound("open reads of the queries of a partition", 4, 1);
  private static final ReadLevel RECENT = ReadLevel.stale(Duration.ofSeconds(2));

  // These causes last for one request, but the next request has another token or another route.
  private static final List<RejectCause> CURED_BY_ANOTHER_REQUEST =
      List.of(RejectCause.FOREIGN_TOKEN, RejectCause.RANGE_CHANGED, RejectCause.PARTITION_REMOVED);

  private final SharedPoll poll;
  private final Owner owner;
  private final long[] changedUpTo = new long[Slices.COUNT];
  private final Set<Cursor> listeners = new LinkedHashSet<>();
  private final Set<Cursor> queued = new LinkedHashSet<>();
  private long clock;
  private @Nullable Token tokenOfClock;
  private @Nullable Token unseenWrite;
  private boolean isPolling;
  private boolean hasFailed;
  private long confirmedAt;
  private long confirmationWantedAt;
  private int reads;
  private boolean readsWaitForRound;
  private long neededClock;
  private long advanceTarget;
  private long advancedTo;
  private boolean isAdvancing;
  private boolean mayAdvance;

  Watch(SharedPoll poll, Owner owner) {
    this.poll = poll;
    this.owner = owner;
  }

  BitSet slices() {
    return owner.slices();
  }

  /** Gives a stamp that the partition's clock has reached, or zero before the first answer. */
  long clock() {
    return clock;
  }

  long changedUpTo(int slice) {
    return changedUpTo[slice];
  }

  /** Gives the level at which a read sees all changes up to {@link #clock}. */
  ReadLevel levelOfClock() {
    return tokenOfClock == null ? ReadLevel.LINEARIZABLE : ReadLevel.atLeast(tokenOfClock);
  }

  /** Polls the partition from now on, and lets the cursor take a step after each answer. */
  void listen(Cursor cursor) {
    if (listeners.isEmpty()) {
      poll.rounds().hurry();
    }
    listeners.add(cursor);
  }

  void leave(Cursor cursor) {
    listeners.remove(cursor);
    queued.remove(cursor);
  }

  void wrote(Token token) {
    if (!listeners.isEmpty() && isOurs(token)) {
      if (unseenWrite == null || token.index() > unseenWrite.index()) {
        unseenWrite = token;
      }
      poll.rounds().hurry();
    }
  }

  /** Tells whether the clock was read linearizably after a moment, and otherwise asks for that. */
  boolean confirm(long moment) {
    if (confirmedAt < moment && confirmationWantedAt < moment) {
      confirmationWantedAt = moment;
      poll.rounds().hurry();
    }
    return confirmedAt > moment;
  }

  void round() {
    mayAdvance = true;
    readsWaitForRound = false;
    sendPoll();
    serveQueue();
  }

  private void sendPoll() {
    if (!listeners.isEmpty() && !isPolling) {
      isPolling = true;
      ReadLevel level = levelOfPoll();
      long moment = level.equals(ReadLevel.LINEARIZABLE) ? poll.nextMoment() : 0;
      unseenWrite = null;
      poll.port().read(new Query.Poll(slices(), clock), level, result -> polled(result, moment));
    }
  }

  // After a failure the leader is asked, since the nearest replica may be cut off or lagging.
  private ReadLevel levelOfPoll() {
    if (hasFailed || confirmationWantedAt > confirmedAt) {
      return ReadLevel.LINEARIZABLE;
    }
    return unseenWrite == null ? RECENT : ReadLevel.atLeast(unseenWrite);
  }

  private void polled(ReadResult<Answer> result, long moment) {
    isPolling = false;
    if (!counts(result, true, listeners)) {
      return;
    }
    var answered = (ReadResult.Answered<Answer>) result;
    var answer = (Answer.Clock) answered.result();
    boolean hasNews = answer.stamp() > clock || moment > 0;
    hasFailed = false;
    confirmedAt = Math.max(confirmedAt, moment);
    // A deletion does not raise the clock, so an older replica can answer with the same clock.
    boolean isOlder = tokenOfClock != null && answered.token().index() < tokenOfClock.index();
    if (answer.stamp() > clock || (answer.stamp() == clock && !isOlder)) {
      answer.changed().stream().forEach(slice -> changedUpTo[slice] = answer.stamp());
      clock = answer.stamp();
      tokenOfClock = answered.token();
    }
    if (hasNews) {
      poll.rounds().active();
      List.copyOf(listeners).forEach(Cursor::step);
    }
    if (unseenWrite != null || confirmationWantedAt > confirmedAt) {
      poll.rounds().hurry();
    }
    sendAdvance();
  }

  /**
   * Raises the clock to the target if it is below the needed stamp. The higher target saves a
   * second command for the changes whose pages are still on their way.
   */
  void advance(long needed, long target) {
    if (needed > clock) {
      neededClock = Math.max(neededClock, needed);
      advanceTarget = Math.max(advanceTarget, Math.max(needed, target));
      sendAdvance();
    }
  }

  private void sendAdvance() {
    if (neededClock <= Math.max(clock, advancedTo) || isPolling || isAdvancing || hasFailed) {
      return;
    }
    if (!mayAdvance) {
      poll.rounds().hurry();
      return;
    }
    mayAdvance = false;
    isAdvancing = true;
    long stamp = advanceTarget;
    var command = new Command.Advance(slices().nextSetBit(0), stamp);
    poll.port().propose(command, result -> advanced(result, stamp));
  }

  private void advanced(ProposalResult<Answer> result, long stamp) {
    isAdvancing = false;
    if (result instanceof Rejection rejection) {
      rejected(rejection, listeners);
    } else if (!(result instanceof ProposalResult.Committed<Answer> committed)) {
      retryLater("the outcome of a write is " + result);
    } else if (!isOurs(committed.token())) {
      retryLater(reshaped());
    } else {
      advancedTo = Math.max(advancedTo, stamp);
      if (((Answer.Advanced) committed.result()).clockBefore() > clock) {
        // The changes of other partitions wait for this poll, so it does not wait for a round.
        wrote(committed.token());
        sendPoll();
      } else if (stamp > clock) {
        // Nothing has been written since the last poll, so no further poll is needed.
        clock = stamp;
        tokenOfClock = committed.token();
        List.copyOf(listeners).forEach(Cursor::step);
      }
      sendAdvance();
    }
  }

  /** Tells whether the cursor may read now. If not, it takes a step when its turn has come. */
  boolean hasTurn(Cursor cursor) {
    if (hasRoom()) {
      return true;
    }
    queued.add(cursor);
    return false;
  }

  /**
   * Reads in the cursor's turn. The cursor gets null if it must ask again, and then takes a step.
   */
  void read(Cursor cursor, Query query, ReadLevel level, Consumer<@Nullable Answer> then) {
    reads++;
    poll.port()
        .read(
            query,
            level,
            result -> {
              reads--;
              if (counts(result, query instanceof Query.OfSlices, Set.of(cursor))) {
                then.accept(result.resultOrThrow());
              } else {
                readsWaitForRound = true;
                then.accept(null);
              }
              serveQueue();
              cursor.step();
            });
  }

  private boolean hasRoom() {
    return reads < READS_AT_ONCE.get() && !readsWaitForRound;
  }

  private void serveQueue() {
    while (hasRoom() && !queued.isEmpty()) {
      Cursor next = queued.iterator().next();
      queued.remove(next);
      next.step();
    }
  }

  private boolean counts(ReadResult<Answer> result, boolean isOfSlices, Set<Cursor> affected) {
    if (!(result instanceof ReadResult.Answered<Answer> answered)) {
      rejected((Rejection) result, affected);
      return false;
    }
    if (isOfSlices && (answered.result() == Answer.Plain.MOVED || !isOurs(answered.token()))) {
      retryLater(reshaped());
      return false;
    }
    return true;
  }

  private boolean isOurs(Token token) {
    return token.partition().equals(owner.partition()) && token.generation() == owner.generation();
  }

  private void rejected(Rejection rejection, Set<Cursor> affected) {
    if (rejection.retryCanHelp() || CURED_BY_ANOTHER_REQUEST.contains(rejection.cause())) {
      retryLater(rejection.detail());
      return;
    }
    var failure =
        new JournalException(
            "a query of the journal has failed at partition %s (%s): %s"
                .formatted(owner.partition(), rejection.cause(), rejection.detail()),
            null);
    List.copyOf(affected).forEach(cursor -> cursor.fail(failure));
  }

  private void retryLater(String problem) {
    hasFailed = true;
    poll.rounds().active();
    poll.port().waiting("partition " + owner.partition() + ": " + problem);
  }

  private static String reshaped() {
    return "it was split or merged, and this process has not learned the result yet";
  }
}
