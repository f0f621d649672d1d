package org.raftactors.testkit.internal.actors;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.support.process.Stages;

/**
 * Attempts the calls of a {@link LocalPartition} for a unit test, in the order in which they were
 * made. One thread uses it, but any thread may complete a handler's stage.
 *
 * <p>A node retries about once a minute, which would be half a million attempts in a year. Here the
 * pauses double without a bound. A test still sees what a node would have reached, because a call
 * is also attempted when time begins to pass, when it stops, and shortly before the deadline.
 */
public final class LocalCalls {

  private static final long FIRST_PAUSE = 200;
  private static final long PAUSE_OF_A_NODE = 60_000;
  private static final long BEFORE_DEADLINE = 1_000;

  private static final class Pending {
    final PendingCall call;
    final long number;

    /** The time of the next attempt, or of the running attempt's timeout. */
    long next;

    @Nullable CompletionStage<?> running;

    Pending(PendingCall call, long number) {
      this.call = call;
      this.number = number;
    }
  }

  private final LocalPartition<?, ?, ?> partition;

  /** A call that has ended otherwise than by an outcome stays until its next time. */
  private final Map<String, Pending> byId = new LinkedHashMap<>();

  private final NavigableSet<Pending> byTime =
      new TreeSet<>(
          Comparator.<Pending>comparingLong(it -> it.next).thenComparingLong(it -> it.number));

  /** Each takes the end of an attempt, and tells whether it has stored an outcome. */
  private final Queue<BooleanSupplier> answers = new ConcurrentLinkedQueue<>();

  private long made;
  private long timeStopsAt;
  private @Nullable Throwable lastFailure;

  /** Takes the calls that a partition makes from now on. */
  public LocalCalls(LocalPartition<?, ?, ?> partition) {
    this.partition = partition;
    partition.onCall(this::add);
  }

  /**
   * Takes over the calls of a partition that this one is a copy of, but not their running attempts.
   * Throws a {@link Mistake} unless all of them can be attempted here.
   */
  public void takeOver(LocalCalls before) {
    before.byId.values().forEach(each -> add(each.call));
    lastFailure = before.lastFailure;
    var unused = requests();
  }

  private void add(PendingCall call) {
    Pending added = new Pending(call, made++);
    byId.put(call.id(), added);
    moveTo(added, partition.millis());
  }

  private void moveTo(Pending pending, long time) {
    byTime.remove(pending);
    pending.next = time;
    byTime.add(pending);
  }

  private void forget(Pending pending) {
    byTime.remove(pending);
    byId.remove(pending.call.id());
  }

  /** Decodes the requests of the pending calls. */
  public List<Object> requests() {
    List<Object> requests = new ArrayList<>();
    for (Pending each : byId.values()) {
      StoredCall stored = partition.find(each.call);
      if (stored != null) {
        requests.add(partition.attemptAt(stored).request());
      }
    }
    return List.copyOf(requests);
  }

  public Optional<Throwable> lastFailure() {
    return Optional.ofNullable(lastFailure);
  }

  /** Tells whether the stage of a handler has completed since the last {@link #proceed}. */
  public boolean hasAnswers() {
    return !answers.isEmpty();
  }

  /** Ends all pauses, because time is about to pass until a log time. */
  public void timePassesUntil(long end) {
    timeStopsAt = end;
    for (Pending each : byId.values()) {
      if (each.running == null) {
        moveTo(each, partition.millis());
      }
    }
  }

  /** Returns a time before which nothing has to be done. */
  public long nextMillis() {
    return byTime.isEmpty() ? Long.MAX_VALUE : byTime.first().next;
  }

  /**
   * Does what is due until an outcome is stored, and tells whether that has happened.
   *
   * @param isStalled tells the keys at which an outcome could not arrive
   */
  public boolean proceed(Predicate<String> isStalled) {
    while (hasAnswers() || nextMillis() <= partition.millis()) {
      BooleanSupplier answer = answers.poll();
      if (answer == null) {
        takeTurn(byTime.first(), isStalled);
      } else if (answer.getAsBoolean()) {
        return true;
      }
    }
    return false;
  }

  private void takeTurn(Pending pending, Predicate<String> isStalled) {
    StoredCall stored = partition.find(pending.call);
    CompletionStage<?> late = pending.running;
    if (stored == null || late != null || isStalled.test(pending.call.key())) {
      pause(pending);
    } else {
      start(pending, stored);
    }
    if (late != null) {
      lastFailure = new TimeoutException("the handler's stage has not completed in time");
      Stages.cancel(late);
    }
  }

  private void start(Pending pending, StoredCall stored) {
    TestedCall attempt = partition.attemptAt(stored);
    long timeout = partition.millis() + attempt.kind().timeout().toMillis();
    moveTo(pending, Math.min(timeout, stored.deadlineMillis())); // The handler may use the kit.
    CompletionStage<?> stage = attempt.start();
    pending.running = stage;
    var unused =
        stage.whenComplete(
            (command, failure) ->
                answers.add(
                    () -> {
                      boolean isInTime = stage.equals(pending.running);
                      if (isInTime) {
                        pause(pending); // The answer may be a mistake, which throws.
                      }
                      return take(pending, partition.answerOf(attempt, command, failure), isInTime);
                    }));
  }

  private boolean take(Pending pending, TestedCall.Answer answer, boolean isInTime) {
    Letter outcome = answer.outcome();
    if (outcome == null || !isInTime) {
      lastFailure = isInTime ? Objects.requireNonNull(answer.failure()) : lastFailure;
      return false;
    }
    partition.store(outcome);
    forget(pending);
    return true;
  }

  private void pause(Pending pending) {
    pending.running = null;
    StoredCall stored = partition.find(pending.call);
    if (stored == null) {
      forget(pending);
      return;
    }
    long now = partition.millis();
    long next = now + Math.max(FIRST_PAUSE, now - pending.call.madeAtMillis());
    long last = stored.deadlineMillis() - BEFORE_DEADLINE;
    next = Math.min(next, Math.max(timeStopsAt, now + PAUSE_OF_A_NODE));
    moveTo(pending, now < last ? Math.min(next, last) : next);
  }
}
