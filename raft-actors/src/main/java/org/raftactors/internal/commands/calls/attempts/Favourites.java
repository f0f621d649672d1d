package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.raftactors.internal.commands.calls.PendingCall;

/**
 * Finds the waiting calls that are least likely to hang. Only an attempt proves that, but a default
 * limit allows 32 hanging attempts a minute. So the keys with the latest signs of health are tried
 * first, until two of their attempts have been slow. Belongs to a {@link CallSchedule}.
 */
final class Favourites {

  /** Each sign has a ranking of its own, because the keys that hang may all share one sign. */
  enum Sign {
    QUICK_FAILURE,
    SUCCESS,
    NEW_CALL
  }

  record Candidate(CallQueue queue, PendingCall call) {}

  private record Ranked(Candidate candidate, long rank, int number) {}

  private static final Comparator<Ranked> BEST_LAST =
      Comparator.comparingLong(Ranked::rank).thenComparingInt(Ranked::number);

  private static final int CHOSEN_BY_A_SIGN = 32;
  private static final int KEPT_BY_A_SIGN = 128;
  private static final int MOST_ON_DISK = 1_024;
  private static final int MOST_HISTORIES = 10_000;
  private static final int MOST_SLOW_ATTEMPTS = 2;
  private static final long PAUSE_NANOS = Duration.ofSeconds(4).toNanos();
  private static final long SLOW_MEMORY_NANOS = Duration.ofMinutes(10).toNanos();
  private static final long NONE = Long.MIN_VALUE;

  /** The monotonic times at which a key's attempts have last ended in each way. */
  private static final class History {
    long succeededAt = NONE;
    long failedQuicklyAt = NONE;
    long wasSlowAt = NONE;
    int slowAttempts;
    String slowCall = "";
  }

  private static final History NO_HISTORY = new History();

  /** By the positions of the keys. The latest attempt comes last. */
  private final LinkedHashMap<Long, History> histories = new LinkedHashMap<>();

  /** One call for each of the best keys that have calls on disk, by their positions. */
  private final Map<Long, Candidate> onDisk = new LinkedHashMap<>();

  /** Other calls of a key may be answered while one hangs, which must not stay a favourite. */
  void attempted(Job job, boolean hasSucceeded, long now) {
    History history = histories.remove(job.call.position());
    history = history == null ? new History() : history;
    histories.put(job.call.position(), history);
    if (histories.size() > MOST_HISTORIES) {
      histories.pollFirstEntry();
    }
    if (!hasSucceeded && job.isSlow(now)) {
      history.slowAttempts += job.startedAt >= history.wasSlowAt ? 1 : 0; // Overlaps count once.
      history.wasSlowAt = now;
      history.slowCall = job.call.id();
      return;
    }
    if (history.slowCall.equals(job.call.id()) || history.wasSlowAt <= now - SLOW_MEMORY_NANOS) {
      history.slowAttempts = 0;
    }
    history.succeededAt = hasSucceeded ? now : history.succeededAt;
    history.failedQuicklyAt = hasSucceeded ? NONE : now;
  }

  private History historyOf(PendingCall call) {
    return histories.getOrDefault(call.position(), NO_HISTORY);
  }

  boolean keepsHanging(PendingCall call) {
    return historyOf(call).slowAttempts >= MOST_SLOW_ATTEMPTS;
  }

  void leftOnDisk(CallQueue queue, PendingCall call) {
    onDisk.merge(call.position(), new Candidate(queue, call), Favourites::newer);
    if (onDisk.size() > MOST_ON_DISK) {
      Map<Sign, List<Candidate>> kept = best(onDisk.values(), KEPT_BY_A_SIGN);
      onDisk.clear();
      kept.values().forEach(all -> all.forEach(it -> onDisk.put(it.call.position(), it)));
    }
  }

  private static Candidate newer(Candidate one, Candidate other) {
    return one.call.madeAtMillis() > other.call.madeAtMillis() ? one : other;
  }

  void takenFromDisk(PendingCall call) {
    onDisk.computeIfPresent(call.position(), (any, it) -> it.call.equals(call) ? null : it);
  }

  void forget(Predicate<CallQueue> which) {
    onDisk.values().removeIf(it -> which.test(it.queue));
  }

  /** Ranks the keys of some jobs and of the calls on disk. The best of each sign comes first. */
  Map<Sign, List<Candidate>> choose(List<Job> ready, Predicate<Candidate> mayStart, long now) {
    Map<Long, Candidate> all = new LinkedHashMap<>(onDisk);
    ready.forEach(job -> all.put(job.call.position(), new Candidate(job.queue, job.call)));
    all.values().removeIf(it -> pauses(historyOf(it.call), now) || !mayStart.test(it));
    return best(all.values(), CHOSEN_BY_A_SIGN);
  }

  private static boolean pauses(History history, long now) {
    return history.failedQuicklyAt > now - PAUSE_NANOS;
  }

  private Map<Sign, List<Candidate>> best(Iterable<Candidate> candidates, int most) {
    Map<Sign, List<Candidate>> bySign = new EnumMap<>(Sign.class);
    for (Sign sign : Sign.values()) {
      TreeSet<Ranked> best = new TreeSet<>(BEST_LAST);
      int number = 0;
      for (Candidate candidate : candidates) {
        long rank = rankOf(sign, candidate.call);
        if (rank > (best.size() < most ? NONE : best.first().rank)) {
          best.add(new Ranked(candidate, rank, number--));
        }
        if (best.size() > most) {
          best.removeFirst();
        }
      }
      bySign.put(sign, best.reversed().stream().map(Ranked::candidate).toList());
    }
    return bySign;
  }

  private long rankOf(Sign sign, PendingCall call) {
    History history = historyOf(call);
    if (history.slowAttempts >= MOST_SLOW_ATTEMPTS) {
      return NONE;
    }
    return switch (sign) {
      case QUICK_FAILURE -> history.failedQuicklyAt;
      case SUCCESS -> history.succeededAt;
      case NEW_CALL -> call.madeAtMillis();
    };
  }
}
