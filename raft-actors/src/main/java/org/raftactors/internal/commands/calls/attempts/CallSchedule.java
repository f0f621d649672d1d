package org.raftactors.internal.commands.calls.attempts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.commands.calls.PendingCall;
import org.raftactors.internal.commands.calls.StoredCall;
import org.raftactors.internal.commands.calls.attempts.Favourites.Candidate;
import org.raftactors.internal.commands.calls.attempts.Favourites.Sign;
import org.raftactors.internal.commands.calls.attempts.KindStatus.Cause;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.step.StepBound;

/**
 * Decides which call of one kind is attempted next on a node. It has neither threads nor timers,
 * and belongs to the holder of its {@link CallRunner}'s lock.
 *
 * <p>The first attempts of healthy keys wait in the line {@code fresh}. All others are retries: the
 * young calls that have failed or whose keys are marked wait in {@code quick} or {@code slow}, by
 * the time that their key's last failure has taken, and the calls from disk in {@code old}. Those
 * three lines take turns.
 *
 * <p>A young call that fails pauses on the heap. An old call that fails is postponed on disk, for
 * up to a minute. So that a provider's return is noticed sooner, some postponed call is tried every
 * few seconds, and the success of a call that has waited ends all postponements. While other
 * attempts are slow, a turn on disk may take hours, so a call that fails quickly stays on the heap
 * at any age.
 *
 * <p>While attempts are slow, each review also chooses {@link Favourites} among the retries, which
 * start out of turn in a part of the places. A key that succeeds then has its calls read from disk.
 */
final class CallSchedule {

  private static final StepBound MOST_AHEAD = new StepBound("old calls read ahead", 256, 1);

  static final int MOST_AHEAD_OF_A_KEY = 64;

  private static final long FIRST_PAUSE = Duration.ofMillis(200).toNanos();
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(4);
  private static final long POSTPONEMENT = Duration.ofMinutes(1).toNanos();
  private static final long REVIEW_EVERY = Duration.ofSeconds(1).toNanos();
  private static final long NEVER = Long.MAX_VALUE;
  private static final long HEAVIEST_ON_THE_WAY = 8 << 20;

  /** The command of a deadline has usually ended its call long before this time has passed. */
  private static final long OVERDUE_MILLIS = 5_000;

  /** Retries get at least one of so many starts. */
  private static final int STARTS_FOR_A_RETRY = 4;

  /** A review reads the calls of at most so many keys that have succeeded. */
  private static final int MOST_PROVEN = 256;

  final Places places;
  final Failures failures = new Failures();

  private final String kind;
  private final Attempts attempts;
  private final Pace pace;
  private final CallEnvironment environment;
  private final Obstacles obstacles = new Obstacles();
  private final Set<CallQueue> queues = new LinkedHashSet<>();
  private final Map<String, Job> jobs = new LinkedHashMap<>();
  private final Line fresh;
  private final Line quick;
  private final Line slow;
  private final Line old;

  /** Holds the favourites that were read from disk. It takes no turns. */
  private final Line fetched;

  private final Favourites favourites = new Favourites();
  private Map<Sign, List<Candidate>> chosen = Map.of();

  /** The keys that have succeeded since the last review, while other attempts were slow. */
  private final Map<Long, Candidate> proven = new LinkedHashMap<>();

  /** The lines of retries. The one that has had the last turn comes last. */
  private final List<Line> retries;

  private final TreeSet<Job> paused =
      new TreeSet<>(
          Comparator.<Job>comparingLong(job -> job.until).thenComparingLong(job -> job.number));
  private long arrivals;
  private long bytesOnTheWay;
  private long nextReview = NEVER;
  private long repeatedAt;
  private long hurriedAt;
  private long freshInARow;
  private boolean wasFavourite;

  private boolean hasLeak;

  CallSchedule(CallRunner.Limits limits, Attempts attempts) {
    this.environment = attempts.environment;
    this.places = new Places(limits.places(), environment.maxHeapBytes());
    this.pace = new Pace(limits.spacingNanos(), environment.nanos());
    this.kind = limits.kind();
    this.attempts = attempts;
    this.fresh = new Line(places);
    this.quick = new Line(places);
    this.slow = new Line(places);
    this.old = new Line(places);
    this.fetched = new Line(places);
    this.retries = new ArrayList<>(List.of(old, quick, slow));
    this.repeatedAt = environment.nanos();
    this.hurriedAt = repeatedAt;
  }

  void open(CallQueue queue) {
    queues.add(queue);
  }

  /**
   * Lets the rate follow the keys that are led from here. Each key has one leader, so the shares of
   * all nodes add up to the rate without any message between them. A group has all keys.
   */
  void shareRate() {
    if (!pace.hasRate()) {
      return;
    }
    double ofNode = 0;
    double ofGroups = 0;
    for (CallQueue queue : queues) {
      ofNode += queue.sweep.isOfNode() ? queue.sweep.partOfKeys() : 0;
      ofGroups += queue.sweep.isOfNode() ? 0 : queue.sweep.partOfKeys();
    }
    pace.share(Math.min(1, ofGroups + attempts.shareOfNode(kind, ofNode)), environment.nanos());
  }

  /**
   * On a node, its running attempts go on, because their outcomes reach the next leader. In a group
   * they do not, so the next leader must not wait for these attempts, nor for their places.
   */
  void close(CallQueue queue) {
    queue.isClosed = true;
    queues.remove(queue);
    favourites.forget(queue::equals);
    shareRate();
    boolean isOfGroup = !queue.sweep.isOfNode();
    select(job -> job.queue == queue && (job.line != null || isOfGroup)).forEach(this::forget);
    if (isOfGroup && queue.running > 0) {
      Runnable interrupt =
          () ->
              queue.runner.interrupt(job -> job.queue == queue, job -> "its leadership has ended");
      var unused = environment.after(Attempts.TIME_TO_END.toNanos(), interrupt);
    }
  }

  List<Job> select(Predicate<Job> which) {
    return jobs.values().stream().filter(which).toList();
  }

  /** Tells whether a call has expired, and notes it as trouble if that was a while ago. */
  private boolean checkExpired(CallQueue queue, StoredCall stored) {
    long now = queue.sweep.nowMillis();
    if (stored.deadlineMillis() <= now - OVERDUE_MILLIS) {
      queue.noteTrouble(stored.call(), Cause.PAST_DEADLINE, "");
      if (stored.deadlineMillis() > queue.sweep.logMillis()) {
        // Another leader might attempt it.
        failures.failed(stored.call(), false, environment.nanos());
      }
    }
    return stored.deadlineMillis() <= now;
  }

  /** Takes a call that was just committed. Returns false if it is left on disk. */
  boolean add(CallQueue queue, StoredCall stored) {
    PendingCall call = stored.call();
    Line line = failures.marks(call) ? lineOfRetry(call) : fresh;
    if (line.hasRoomFor(queue, call.key()) && !queue.isClosed && !jobs.containsKey(call.id())) {
      enter(line, queue, stored);
      return true;
    }
    leaveOnDisk(queue, call, true);
    return false;
  }

  private Line lineOfRetry(PendingCall call) {
    return failures.marksAsSlow(call) ? slow : quick;
  }

  private Job enter(Line line, CallQueue queue, StoredCall stored) {
    Job job = new Job(queue, stored, arrivals++);
    jobs.put(job.call.id(), job);
    favourites.takenFromDisk(job.call);
    line.admit(job);
    line.isReady(job);
    reviewLater();
    return job;
  }

  void leaveOnDisk(CallQueue queue, PendingCall call, boolean isDue) {
    if (isDue) {
      queue.old.makeDue(call.position(), queue.ageOf(call));
      favourites.leftOnDisk(queue, call);
    } else {
      queue.old.postpone(call.position(), queue.ageOf(call));
    }
    queue.sawOnDisk(call);
    reviewLater();
  }

  /** Takes a call whose key is stalled or suspended. */
  void holdBack(CallQueue queue, PendingCall call) {
    queue.noteTrouble(call, Cause.KEY_HELD_BACK, "");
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

  /**
   * Tells whether a call that a scan has met is to be read and {@link #addOld}ed.
   *
   * @param lane is null in the scan of a key, which takes calls of all ages
   */
  boolean selects(CallQueue queue, OldCalls.@Nullable Lane lane, PendingCall call) {
    if (lane != null && queue.old.leavesToKeyScan(lane, call, environment.random())) {
      return false;
    }
    Job known = jobs.get(call.id());
    if (known != null && known.line == fetched && known.queue == queue) {
      forget(known); // A favourite that has not started keeps its ordinary turn.
      favourites.leftOnDisk(queue, call);
      known = null;
    }
    OldCalls.Lane own = queue.old.laneOf(queue.ageOf(call));
    if (queue.isClosed || (known != null && known.queue == queue && !known.isOutdated)) {
      return false;
    } else if (known != null) {
      leaveOnDisk(queue, call, false); // An earlier attempt may yet fail.
      return false;
    } else if (lane != null && own != lane) {
      queue.old.keep(call.position(), own);
      return false;
    }
    return true;
  }

  /** Returns false if the call is left on disk. */
  boolean addOld(CallQueue queue, StoredCall stored) {
    return addOld(old, queue, stored);
  }

  /** Takes a favourite, or a call of a key that has just succeeded, if there is room. */
  boolean addOutOfTurn(CallQueue queue, StoredCall stored, boolean isProven) {
    Line line = isProven ? quick : fetched;
    if (!line.hasRoomFor(queue, stored.call().key())) {
      leaveOnDisk(queue, stored.call(), true);
      return false;
    }
    return addOld(line, queue, stored);
  }

  private boolean addOld(Line line, CallQueue queue, StoredCall stored) {
    if (queue.isClosed || checkExpired(queue, stored) || jobs.containsKey(stored.call().id())) {
      leaveOnDisk(queue, stored.call(), false);
      return false;
    }
    enter(line, queue, stored).isOld = true;
    queue.sawOnDisk(stored.call());
    return true;
  }

  /** Returns the number of old calls that are to be read for a queue. */
  int wantedOld(CallQueue queue) {
    int most = queue.isClosed ? 0 : old.hasRoom() ? queue.ahead : 1;
    return most - old.countWithoutPlace(queue);
  }

  @Nullable KeyScan nextKeyScan(CallQueue queue) {
    return queue.old.nextKey(key -> wantsOld(queue, key));
  }

  private boolean wantsOld(CallQueue queue, String key) {
    int count = old.countOf(queue, key);
    return count == 0
        || (count < Math.min(queue.ahead, MOST_AHEAD_OF_A_KEY) && old.hasRoomFor(queue, key));
  }

  /** Lets a queue go on, after anything that may have held it up. */
  void resume(CallQueue queue) {
    fresh.resume(queue);
    retries.forEach(line -> line.resume(queue));
    readAhead(queue);
  }

  private void readAhead(CallQueue queue) {
    if (!queue.isReading
        && queue.sweep.maySweep()
        && queue.old.isDue(key -> wantsOld(queue, key))
        && 2 * wantedOld(queue) >= (old.hasRoom() ? queue.ahead : 1)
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

  boolean hasWork() {
    return pace.nextStart() <= environment.nanos() && next() != null;
  }

  /** A job that may start. It has a sign if it does so as a favourite. */
  private record Turn(Job job, @Nullable Sign sign) {}

  /** Favourites get at most every second start of a rate, unless nothing else can start. */
  private @Nullable Turn next() {
    Turn favourite = nextFavourite();
    Job job = favourite == null || (wasFavourite && pace.hasRate()) ? nextInTurn() : null;
    return job == null ? favourite : new Turn(job, null);
  }

  private int reserve() {
    return quick.isEmpty() ? 0 : places.reserve();
  }

  private @Nullable Turn nextFavourite() {
    if (chosen.isEmpty() || places.freeForRetries() <= reserve()) {
      return null;
    }
    for (Sign sign : Sign.values()) {
      if (places.hasFreeFor(sign)) {
        for (Candidate candidate : chosen.getOrDefault(sign, List.of())) {
          Job job = jobs.get(candidate.call().id());
          if (job != null && isReadyRetry(job) && mayStart(job.queue, job.call)) {
            return new Turn(job, sign);
          }
        }
      }
    }
    return null;
  }

  private boolean isReadyRetry(Job job) {
    return job.line != null && job.line != fresh && !paused.contains(job);
  }

  private boolean mayStart(CallQueue queue, PendingCall call) {
    return places.heldBy(call.key()) == 0 && queue.sweep.maySweep() && queue.mayStart();
  }

  private @Nullable Job nextInTurn() {
    int reserve = reserve();
    Job first = fresh.peek(places.freeForFirsts() - reserve);
    if (first != null && freshInARow < STARTS_FOR_A_RETRY - 1) {
      return first;
    }
    for (Line line : retries) {
      Job retry =
          line.peek(line == quick ? places.freeForQuick() : places.freeForRetries() - reserve);
      if (retry != null) {
        return retry;
      }
    }
    return first;
  }

  /** Gives a place to the next job, or returns null. */
  @Nullable Job start() {
    long now = environment.nanos();
    for (Turn turn = pace.nextStart() <= now ? next() : null; turn != null; turn = next()) {
      Job job = turn.job();
      Line line = Objects.requireNonNull(job.line);
      line.remove(job);
      boolean hasExpired = checkExpired(job.queue, job.stored);
      if (hasExpired) {
        moveToDisk(job, false); // Its deadline's command deletes it, unless this clock is wrong.
      } else {
        take(job, line, turn.sign(), now);
      }
      if (job.isOld) {
        readAhead(job.queue);
      }
      if (!hasExpired) {
        return job;
      }
    }
    return null;
  }

  private void take(Job job, Line line, @Nullable Sign sign, long now) {
    boolean isRetry = line != fresh;
    if (hasLeak && job.queue.outcomesWait()) {
      hasLeak = false;
      moveToEnd(job.queue);
    }
    repeatedAt = job.isOld || job.failures > 0 ? now : repeatedAt;
    wasFavourite = sign != null;
    if (!wasFavourite) {
      freshInARow = isRetry ? 0 : freshInARow + 1;
      if (retries.remove(line)) {
        retries.add(line);
      }
    }
    job.startedAt = now;
    pace.started(now);
    places.take(job, isRetry, line == quick && !wasFavourite, sign);
  }

  /** Tells whether one attempt may start although its partition has too many refused outcomes. */
  boolean hasLeak() {
    return hasLeak;
  }

  private void moveToEnd(CallQueue queue) {
    queues.remove(queue);
    queues.add(queue);
  }

  /** The job stays known until its outcome {@link #hasArrived}. */
  void succeeded(Job job, Letter outcome) {
    long now = environment.nanos();
    places.leave(job, false, now);
    failures.succeeded(job.call, now);
    favourites.attempted(job, true, now);
    if (!chosen.isEmpty() && proven.size() < MOST_PROVEN) {
      proven.put(job.call.position(), new Candidate(job.queue, job.call));
    }
    job.queue.outcomeSent();
    bytesOnTheWay += job.bytes() + outcome.weight();
    if (job.isOld) {
      job.queue.ahead = Math.min(MOST_AHEAD.get(), job.queue.ahead + 1);
    }
    if ((job.isOld || job.failures > 0)
        && now - hurriedAt >= LONGEST_PAUSE.toNanos()
        && job.queue.ageOf(job.call) >= LONGEST_PAUSE.toMillis()) {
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

  /** Tells whether a partition is reading calls, or storing outcomes. */
  boolean awaitsPartitions() {
    return bytesOnTheWay > 0 || queues.stream().anyMatch(queue -> queue.isReading);
  }

  /** Tells whether the heap has no room for further outcomes and their requests. */
  boolean isFullOfOutcomes() {
    return bytesOnTheWay >= HEAVIEST_ON_THE_WAY;
  }

  /** Notes a failed attempt, which makes retries of the other calls of its key. */
  void noteTrouble(Job job, Cause cause, String exception) {
    long now = environment.nanos();
    failures.failed(job.call, job.isSlow(now), now);
    favourites.attempted(job, false, now);
    if (!job.isOutdated) {
      job.queue.noteTrouble(job.call, cause, exception);
    }
    Line line = lineOfRetry(job.call);
    for (Line from : line == slow ? List.of(fresh, quick) : List.of(fresh)) {
      for (Job other : from.readyOf(job.queue, job.call.key())) {
        from.remove(other);
        if (line.hasRoomFor(job.queue, job.call.key())) {
          line.admit(other);
          line.isReady(other);
        } else {
          moveToDisk(other, true);
        }
      }
    }
  }

  /** A call that has timed out is postponed, because its next attempt may take as long. */
  void failed(Job job) {
    long now = environment.nanos();
    if (!places.leave(job, true, now)) {
      return;
    }
    if (job.isOld) {
      job.queue.ahead = Math.max(1, job.queue.ahead / 2);
    }
    Line line = lineOfRetry(job.call);
    if (job.isOutdated || job.queue.isClosed) {
      forget(job);
      job.queue.old.postpone(job.call.position(), job.queue.ageOf(job.call));
      reviewLater();
    } else if (job.hasTimedOut
        || isTooOldFor(line, job, now)
        || !line.hasRoomFor(job.queue, job.call.key())) {
      moveToDisk(job, false);
      favourites.leftOnDisk(job.queue, job.call);
    } else {
      long pause =
          job.queue.ageOf(job.call) >= CallQueue.YOUNG_MILLIS
              ? POSTPONEMENT / 2
              : Math.min(LONGEST_PAUSE.toNanos(), FIRST_PAUSE << Math.min(job.failures, 10));
      job.until = now + pause + environment.random().nextLong(pause / 4);
      job.failures++;
      job.isOld = false;
      line.admit(job);
      paused.add(job);
      reviewLater();
    }
  }

  private boolean isTooOldFor(Line line, Job job, long now) {
    return job.queue.ageOf(job.call) >= CallQueue.YOUNG_MILLIS && !(line == quick && areSlow(now));
  }

  private boolean areSlow(long now) {
    return failures.wereSlowLately(now) || places.runsSlowAttempt(now);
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
      Objects.requireNonNull(job.line).isReady(job);
    }
    if (nextReview <= now) {
      review(now);
    }
    long next = Math.min(nextReview, places.endRests(now));
    next = pace.nextStart() > now && next() != null ? Math.min(next, pace.nextStart()) : next;
    return paused.isEmpty() ? next : Math.min(next, paused.first().until);
  }

  /** Also notices what no event announces: a lost leadership, and the end of a node's hold. */
  private void review(long now) {
    queues.stream().filter(queue -> !queue.sweep.leads()).toList().forEach(this::close);
    shareRate();
    select(job -> job.line != null && !job.isOld && isTooOldFor(job.line, job, now))
        .forEach(job -> moveToDisk(job, true));
    if (now - hurriedAt >= POSTPONEMENT) {
      hurryAll(now);
    } else if (now - repeatedAt >= LONGEST_PAUSE.toNanos()) {
      probe();
    }
    boolean waits = !jobs.isEmpty() || queues.stream().anyMatch(CallQueue::hasCallsOnDisk);
    queues.forEach(queue -> queue.review(waits));
    favourites.forget(queue -> !waits);
    chooseFavourites(waits && areSlow(now) && places.haveFavourites(), now);
    hasLeak = true;
    queues.forEach(this::resume);
    obstacles.review(waits ? queues : Set.of(), this::obstacleOf);
    nextReview = waits ? now + REVIEW_EVERY : NEVER;
  }

  /** Has the favourites read from disk, and leaves those that have been overtaken there again. */
  private void chooseFavourites(boolean areNeeded, long now) {
    chosen =
        areNeeded
            ? favourites.choose(
                select(this::isReadyRetry), it -> mayStart(it.queue(), it.call()), now)
            : Map.of();
    Set<String> ids = new HashSet<>();
    for (Candidate it : chosen.values().stream().flatMap(List::stream).toList()) {
      if (ids.add(it.call().id()) && !jobs.containsKey(it.call().id())) {
        favourites.takenFromDisk(it.call());
        it.queue().sweep.readSoon(it.queue(), reader -> reader.readFavourite(it.call()));
      }
    }
    select(job -> job.line == fetched && !ids.contains(job.call.id()))
        .forEach(job -> moveToDisk(job, true));
    for (Candidate it : proven.values()) {
      CallQueue queue = it.queue();
      if (queue.hasCallsOnDisk() && queue.sweep.maySweep() && !favourites.keepsHanging(it.call())) {
        queue.sweep.readSoon(queue, reader -> reader.readProvenKey(it.call()));
      }
    }
    proven.clear();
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
        moveToEnd(queue);
        return;
      }
    }
  }

  /** Says why jobs wait in a line: for the rate, or else for places. */
  private Cause causeOfLine() {
    return pace.hasRate() && next() != null ? Cause.RATE_LIMITED : Cause.NONE;
  }

  /** Returns null if nothing holds calls back, or if a failure does, which is logged anyway. */
  private @Nullable Cause obstacleOf(CallQueue queue) {
    Cause last = queue.trouble == null ? null : queue.trouble.cause();
    if (queue.obstacle() != Cause.NONE) {
      return queue.obstacle();
    } else if (last != null) {
      return last == Cause.KEY_HELD_BACK || last == Cause.PAST_DEADLINE ? last : null;
    }
    return fresh.hasReady(queue) || old.hasReady(queue) ? causeOfLine() : null;
  }

  List<KindStatus.Waiting> waiting() {
    Map<CallQueue, List<Job>> onHeap = new LinkedHashMap<>();
    for (Job job : select(each -> !each.isOutdated)) {
      onHeap.computeIfAbsent(job.queue, any -> new ArrayList<>()).add(job);
    }
    boolean threadHangs = places.running().stream().anyMatch(Job::isHanging);
    Cause otherwise = causeOfLine();
    return queues.stream()
        .filter(queue -> queue.count > 0 && queue.sweep.leads())
        .map(queue -> queue.status(onHeap.getOrDefault(queue, List.of()), threadHangs, otherwise))
        .toList();
  }
}
