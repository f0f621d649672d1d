package org.raftactors.calls.attempts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.calls.PendingCall;
import org.raftactors.calls.StoredCall;
import org.raftactors.calls.attempts.KindStatus.Cause;
import org.raftactors.core.post.Letter;
import org.raftactors.core.step.StepBound;

/**
 * Decides which call of one kind is attempted next on a node. It has neither threads nor timers,
 * and belongs to the holder of its {@link CallRunner}'s lock.
 *
 * <p>A young call that fails pauses on the heap. An old call that fails is postponed on disk, for
 * up to a minute. So that a provider's return is noticed sooner, some postponed call is tried every
 * few seconds, and the success of a call that has waited ends all postponements.
 */
final class CallSchedule {

  private static final StepBound MOST_AHEAD = new StepBound("old calls read ahead", 256, 1);

  private static final long FIRST_PAUSE = Duration.ofMillis(200).toNanos();
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(4);
  private static final long POSTPONEMENT = Duration.ofMinutes(1).toNanos();
  private static final long REVIEW_EVERY = Duration.ofSeconds(1).toNanos();
  private static final long NEVER = Long.MAX_VALUE;
  private static final long HEAVIEST_ON_THE_WAY = 8 << 20;

  /** The command of a deadline has usually ended its call long before this time has passed. */
  private static final long OVERDUE_MILLIS = 5_000;

  final Places places;
  final Failures failures = new Failures();

  private final Pace pace;
  private final CallEnvironment environment;
  private final Set<CallQueue> queues = new LinkedHashSet<>();
  private final Map<String, Job> jobs = new LinkedHashMap<>();
  private final Line fresh = new Line();
  private final Line repeated = new Line();
  private final Line old = new Line();
  private final TreeSet<Job> paused =
      new TreeSet<>(
          Comparator.<Job>comparingLong(job -> job.until).thenComparingLong(job -> job.number));
  private long arrivals;
  private long bytesOnTheWay;
  private long nextReview = NEVER;
  private long repeatedAt;
  private long hurriedAt;

  CallSchedule(int places, Pace pace, CallEnvironment environment) {
    this.pace = pace;
    this.places = new Places(places);
    this.environment = environment;
    this.repeatedAt = environment.nanos();
    this.hurriedAt = repeatedAt;
  }

  void open(CallQueue queue) {
    queues.add(queue);
  }

  /** Its running attempts go on. */
  void close(CallQueue queue) {
    queue.isClosed = true;
    queues.remove(queue);
    select(job -> job.queue == queue && job.line != null).forEach(this::forget);
  }

  List<Job> select(Predicate<Job> which) {
    return jobs.values().stream().filter(which).toList();
  }

  private long ageOf(PendingCall call) {
    return environment.wallClockMillis() - call.madeAtMillis();
  }

  /** This is not judged by log time, which stands still in a leader whose machine is suspended. */
  private boolean hasExpired(StoredCall call) {
    return call.deadlineMillis() <= environment.wallClockMillis();
  }

  /** Tells whether a call has expired, and notes it as trouble if that was a while ago. */
  private boolean checkExpired(CallQueue queue, StoredCall stored) {
    if (stored.deadlineMillis() <= environment.wallClockMillis() - OVERDUE_MILLIS) {
      queue.trouble = new CallQueue.Trouble(stored.call(), Cause.PAST_DEADLINE, "");
      failures.failed(stored.call().key(), environment.nanos());
    }
    return hasExpired(stored);
  }

  /** Takes a call that was just committed. Returns false if it is left on disk. */
  boolean add(CallQueue queue, StoredCall stored) {
    PendingCall call = stored.call();
    if (fresh.hasRoomFor(queue) && !queue.isClosed && !jobs.containsKey(call.id())) {
      enter(fresh, queue, stored);
      return true;
    }
    leaveOnDisk(queue, call, true);
    return false;
  }

  private Job enter(Line line, CallQueue queue, StoredCall stored) {
    Job job = new Job(queue, stored, arrivals++);
    jobs.put(job.call.id(), job);
    line.admit(job);
    line.isReady(job);
    reviewLater();
    return job;
  }

  void leaveOnDisk(CallQueue queue, PendingCall call, boolean isDue) {
    if (isDue) {
      queue.old.makeDue(call.position(), ageOf(call));
    } else {
      queue.old.postpone(call.position(), ageOf(call));
    }
    queue.sawOnDisk(call);
    reviewLater();
  }

  /** Takes a call whose key is stalled or suspended. */
  void holdBack(CallQueue queue, PendingCall call) {
    queue.trouble = new CallQueue.Trouble(call, Cause.KEY_HELD_BACK, "");
    leaveOnDisk(queue, call, false);
  }

  private void moveToDisk(Job job, boolean isDue) {
    forget(job);
    leaveOnDisk(job.queue, job.call, isDue);
  }

  private void forget(Job job) {
    if (job.line != null) {
      paused.remove(job);
      job.line.remove(job);
    }
    jobs.remove(job.call.id(), job);
  }

  /** Tells whether a call that the scan of a lane has met is to be read and {@link #addOld}ed. */
  boolean selects(CallQueue queue, OldCalls.Lane lane, PendingCall call) {
    Job known = jobs.get(call.id());
    OldCalls.Lane own = queue.old.laneOf(ageOf(call));
    if (queue.isClosed || (known != null && known.queue == queue && !known.isOutdated)) {
      return false;
    } else if (known != null) {
      leaveOnDisk(queue, call, false); // An earlier attempt may yet fail.
    } else if (own != lane) {
      queue.old.keep(call.position(), own);
    }
    return known == null && own == lane;
  }

  /** Returns false if the call is left on disk. */
  boolean addOld(CallQueue queue, StoredCall stored) {
    if (queue.isClosed || checkExpired(queue, stored) || jobs.containsKey(stored.call().id())) {
      leaveOnDisk(queue, stored.call(), false);
      return false;
    }
    enter(old, queue, stored).isOld = true;
    queue.sawOnDisk(stored.call());
    return true;
  }

  /** Returns the number of old calls that are to be read for a queue. */
  int wantedOld(CallQueue queue) {
    int most = queue.isClosed ? 0 : old.hasRoom() ? queue.ahead : 1;
    return most - old.readyOf(queue);
  }

  /** Lets a queue go on, after anything that may have held it up. */
  void resume(CallQueue queue) {
    fresh.resume(queue);
    repeated.resume(queue);
    old.resume(queue);
    readAhead(queue);
  }

  private void readAhead(CallQueue queue) {
    if (!queue.isReading
        && 2 * old.readyOf(queue) <= queue.ahead
        && queue.sweep.maySweep()
        && queue.old.isDue()
        && wantedOld(queue) > 0
        && queue.mayStart()) {
      queue.isReading = true;
      queue.sweep.readSoon(queue);
    }
  }

  /** Notes that the row of a call was deleted. */
  void ended(CallQueue queue, String id) {
    queue.ended(id);
    Job job = jobs.get(id);
    if (job != null && job.queue == queue) {
      job.isOutdated = true;
      if (job.line != null) {
        forget(job);
      }
    }
  }

  /** Has the calls of a key read again, because its stall or suspension has begun or ended. */
  void keyChanged(CallQueue queue, String key, long position) {
    for (Job job : select(each -> each.queue == queue && each.call.key().equals(key))) {
      job.isOutdated = true;
      if (job.line != null) {
        moveToDisk(job, true);
      }
    }
    queue.old.hurry(position);
  }

  /** May also be true if {@link #start} then finds that the waiting jobs are held up. */
  boolean hasWork() {
    return wantsToStart() && pace.nextStart() <= environment.nanos();
  }

  private boolean wantsToStart() {
    return places.hasFree()
        && (fresh.hasTurns() || repeated.hasTurns() || (old.hasTurns() && places.admitsOld()));
  }

  /** Gives a place to the next job, or returns null. */
  @Nullable Job start() {
    while (hasWork()) {
      Job job = places.owesOld() && places.admitsOld() ? old.poll() : null;
      job = job == null ? fresh.poll() : job;
      job = job == null ? repeated.poll() : job;
      job = job == null && places.admitsOld() ? old.poll() : job;
      if (job == null) {
        break;
      } else if (job.isOld) {
        readAhead(job.queue);
      }
      if (!checkExpired(job.queue, job.stored)) {
        repeatedAt = job.isOld || job.failures > 0 ? environment.nanos() : repeatedAt;
        pace.started(environment.nanos());
        places.take(job);
        return job;
      }
      moveToDisk(job, false); // The command of its deadline deletes it, unless this clock is wrong.
    }
    return null;
  }

  /** The job stays known until its outcome {@link #hasArrived}. */
  void succeeded(Job job, Letter outcome) {
    long now = environment.nanos();
    places.leave(job, false, now);
    failures.succeeded();
    job.queue.outcomeSent();
    bytesOnTheWay += job.bytes() + outcome.weight();
    if (job.isOld) {
      job.queue.ahead = Math.min(MOST_AHEAD.get(), job.queue.ahead + 1);
    }
    if ((job.isOld || job.failures > 0)
        && now - hurriedAt >= LONGEST_PAUSE.toNanos()
        && ageOf(job.call) >= LONGEST_PAUSE.toMillis()) {
      hurryAll(now);
    }
  }

  /** Also called if the outcome was given up, which happens only after its leader has gone. */
  void hasArrived(Job job, Letter outcome) {
    job.queue.outcomeCommitted();
    bytesOnTheWay -= job.bytes() + outcome.weight();
    forget(job);
    resume(job.queue);
  }

  /** Tells whether the heap has no room for further outcomes and their requests. */
  boolean isFullOfOutcomes() {
    return bytesOnTheWay >= HEAVIEST_ON_THE_WAY;
  }

  void noteTrouble(Job job, Cause cause, String exception) {
    failures.failed(job.call.key(), environment.nanos());
    if (!job.isOutdated) {
      job.queue.trouble = new CallQueue.Trouble(job.call, cause, exception);
    }
  }

  /** A call that has timed out counts as old, so that it cannot take the places of new calls. */
  void failed(Job job) {
    long now = environment.nanos();
    if (!places.leave(job, true, now)) {
      return;
    }
    if (job.isOld) {
      job.queue.ahead = Math.max(1, job.queue.ahead / 2);
    }
    if (job.isOutdated || job.queue.isClosed) {
      forget(job);
      job.queue.old.postpone(job.call.position(), ageOf(job.call));
      reviewLater();
    } else if (job.hasTimedOut
        || ageOf(job.call) >= CallQueue.YOUNG_MILLIS
        || !repeated.hasRoom()) {
      moveToDisk(job, false);
    } else {
      long pause = Math.min(LONGEST_PAUSE.toNanos(), FIRST_PAUSE << Math.min(job.failures, 10));
      job.until = now + pause + environment.random().nextLong(pause / 4);
      job.failures++;
      job.isOld = false;
      repeated.admit(job);
      paused.add(job);
      reviewLater();
    }
  }

  private void reviewLater() {
    if (nextReview == NEVER) {
      nextReview = environment.nanos() + REVIEW_EVERY;
    }
  }

  /** Does what is due, and returns the time at which it must be called again. */
  long advance(long now) {
    while (!paused.isEmpty() && paused.first().until <= now) {
      Job job = paused.first();
      paused.remove(job);
      repeated.isReady(job);
    }
    if (nextReview <= now) {
      review(now);
    }
    long next = Math.min(nextReview, places.endRests(now));
    next = wantsToStart() && pace.nextStart() > now ? Math.min(next, pace.nextStart()) : next;
    return paused.isEmpty() ? next : Math.min(next, paused.first().until);
  }

  /** Also notices what no event announces: a lost leadership, and the end of a node's hold. */
  private void review(long now) {
    queues.stream().filter(queue -> !queue.sweep.leads()).toList().forEach(this::close);
    select(job -> job.line != null && !job.isOld && ageOf(job.call) >= CallQueue.YOUNG_MILLIS)
        .forEach(job -> moveToDisk(job, true));
    if (now - hurriedAt >= POSTPONEMENT) {
      hurryAll(now);
    } else if (now - repeatedAt >= LONGEST_PAUSE.toNanos()) {
      probe();
    }
    boolean waits = !jobs.isEmpty() || queues.stream().anyMatch(CallQueue::hasCallsOnDisk);
    queues.forEach(queue -> queue.review(waits));
    queues.forEach(this::resume);
    nextReview = waits ? now + REVIEW_EVERY : NEVER;
  }

  private void hurryAll(long now) {
    hurriedAt = now;
    for (CallQueue queue : queues) {
      queue.old.hurryAll();
      readAhead(queue);
    }
  }

  /** Goes on in each review until a call is repeated, since a slot may have none to attempt. */
  private void probe() {
    for (CallQueue queue : queues) {
      if (queue.old.hasPostponed() && queue.mayStart()) {
        queue.old.hurryOne();
        queues.remove(queue);
        queues.add(queue);
        return;
      }
    }
  }

  List<KindStatus.Waiting> waiting() {
    Map<CallQueue, List<Job>> onHeap = new LinkedHashMap<>();
    for (Job job : select(each -> !each.isOutdated)) {
      onHeap.computeIfAbsent(job.queue, any -> new ArrayList<>()).add(job);
    }
    long now = environment.wallClockMillis();
    boolean threadHangs = places.running.stream().anyMatch(Job::isHanging);
    Cause otherwise = wantsToStart() && pace.hasRate() ? Cause.RATE_LIMITED : Cause.NONE;
    return queues.stream()
        .filter(queue -> queue.count > 0 && queue.sweep.leads())
        .map(
            queue ->
                queue.status(onHeap.getOrDefault(queue, List.of()), threadHangs, otherwise, now))
        .toList();
  }
}
