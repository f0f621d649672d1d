package org.raftactors.post;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.RejectReason;
import org.raftactors.core.hosted.Body;
import org.raftactors.core.post.Letter;
import org.raftactors.core.post.Packet;
import org.raftactors.core.post.Packet.Kind;
import org.raftactors.core.step.StepBound;
import org.raftactors.format.Feature;
import org.raftactors.process.Stages;
import org.raftactors.util.BackOff;

/**
 * Delivers and settles the letters of one partition, while it is led from here and has letters. It
 * belongs to the state machine's thread, and nothing here is durable.
 *
 * <p>Each target partition has a lane with one entry in flight, so a target delays no other.
 * Normally a lane gets its letters from the batch that has sent them, and reads nothing. After any
 * failure or overflow it <i>lags</i>: it forgets its queue, scans the stored letters, and asks the
 * target for its marks before it delivers them. A stall that begins or ends needs no scan: the lane
 * leaves out the pair's letters, and gets them again from the batch that ends the stall. If they
 * are many, the lane reads them in pages, between which other pairs have their turn.
 *
 * <p>The relays of a node have one share of the heap for letters. The letters for a target that is
 * down delay other targets only while they fill that room, which lasts for some seconds.
 */
public final class Relay {

  /**
   * The replica around a relay. It runs callbacks on the state machine's thread, or else closes the
   * relay.
   */
  public interface Host {
    /** May be called on any thread. */
    boolean leads();

    /** Returns the id of the partition. May be called on any thread. */
    long partition();

    long wallClockMillis();

    /** Tells whether the cluster has the format level of a feature. */
    boolean allows(Feature feature);

    void when(CompletionStage<Runnable> next);

    void after(Duration delay, Runnable next);

    /** Reports that a pair has stalled. */
    void stalled(Letter letter, String reason);
  }

  private static final StepBound MOST_LETTERS = new StepBound("letters in an entry", 512, 4);
  private static final StepBound HEAVIEST_QUEUE =
      new StepBound("bytes in a queue of letters", 1 << 20, 512);
  private static final int MOST_LONG_PAIRS = 64;
  private static final BackOff PAUSES = BackOff.of(Duration.ofMillis(10), Duration.ofSeconds(2));

  /** Delivered letters wait so long for others, with which they are settled in one entry. */
  private static final Duration SETTLE_DELAY = Duration.ofMillis(50);

  /** Letters of this weight are settled at once. It is half of what a target is sure to have. */
  private static final long SETTLE_WEIGHT = 32 << 10;

  /** After so many deliveries in time, a lane that was slowed down tries twice as many letters. */
  private static final int DELIVERIES_BEFORE_GROWTH = 8;

  private final Host host;
  private final Post post;
  private final Carrier carrier;
  private final Posts shared;
  private final KeyRange allKeys;
  final int mostDelivered;
  final long heaviestEntry;
  private final Map<KeyRange, Lane> lanes = new LinkedHashMap<>();

  /** The mark of the letter that each lane has last tried to deliver. Any thread may read it. */
  private final Map<KeyRange, Letter> attempted = new ConcurrentHashMap<>();

  private final Letters delivered = new Letters();
  private @Nullable Retries retries;
  private BackOff settlePause = PAUSES;
  private long deliveredWeight;
  private boolean hasSettleTimer;
  private boolean settleIsDue;
  private boolean settling;
  private boolean closed;

  /**
   * Makes a relay that has nothing to do yet.
   *
   * @param takesBatches false if an entry may have only one command
   */
  public Relay(
      Host host,
      Post post,
      Carrier carrier,
      Posts shared,
      boolean takesBatches,
      int maxEntryBytes) {
    this.host = host;
    this.post = post;
    this.carrier = carrier;
    this.shared = shared;
    this.allKeys = new KeyRange(carrier.rangeOf("").space(), 0, -1);
    this.mostDelivered = takesBatches ? MOST_LETTERS.get() : 1;
    this.heaviestEntry = Math.min(Letter.MAX_WEIGHT, maxEntryBytes);
  }

  /**
   * Goes on after a batch.
   *
   * @param due the letters that this relay does not know yet; null if it must scan for them
   */
  public void batchEnded(@Nullable List<Letter> due, Post.Backlog backlog) {
    boolean takesOver = shared.backlogs.put(this, backlog) == null;
    if (retries == null && backlog.stalledPairs() > 0 && post.records()) {
      retries = new Retries(this, host, post, carrier, shared.held);
    }
    if (retries != null) {
      retries.plan(backlog.stalledPairs(), takesOver);
    }
    if (due == null) {
      laneOf(allKeys).lag().step();
      return;
    }
    Set<Lane> touched = new LinkedHashSet<>();
    // While the lane of all keys scans, any pair may have earlier letters.
    boolean inDoubt = lanes.containsKey(allKeys) && !carrier.rangeOf("").equals(allKeys);
    due.forEach(letter -> touched.add(laneOf(carrier.rangeOf(letter.to())).add(letter, inDoubt)));
    touched.forEach(Lane::step);
  }

  /** Ignores all answers from now on. */
  public void close() {
    closed = true;
    shared.backlogs.remove(this);
    delivered.clear();
    lanes.values().forEach(Lane::forget);
    if (retries != null) {
      retries.close();
    }
  }

  /** Retries leave a quarter of the node's room to healthy letters, and await their settlement. */
  boolean hasRoomForRetries() {
    return shared.held.used() <= shared.held.size() * 3 / 4
        && delivered.weight <= 2 * heaviestEntry;
  }

  /** Tells whether the letters of further pairs that go on could overflow a working lane. */
  boolean hasBusyLane() {
    return lanes.values().stream().anyMatch(Lane::isBusy);
  }

  /** Settles the letters that retries have found at their targets, and tells if there are any. */
  boolean settleRetried(List<Letter> marks) {
    List<Letter> next = nextAfter(marks);
    int before = delivered.letters.size();
    for (int i = 0; i < marks.size(); i++) {
      // An interrupted drop waits for its operator, because the next letter would erase its note.
      if (!marks.get(i).isDropped() && next.get(i).follows(marks.get(i))) {
        delivered.add(marks.get(i));
      }
    }
    if (delivered.letters.size() == before) {
      return false;
    }
    settle();
    return true;
  }

  /** Returns the failure of a proposal if its entry was too large, and else null. */
  static @Nullable Declined tooLarge(Throwable failure) {
    return Stages.cause(failure) instanceof Declined no
            && no.rejection().reason() == RejectReason.TOO_LARGE
        ? no
        : null;
  }

  boolean leads() {
    return host.leads();
  }

  /** Returns the pair of the oldest letter under way, if it was sent by a time. For any thread. */
  Optional<Forwarding.Pair> pairWaitingSince(long millis) {
    return attempted.values().stream()
        .filter(mark -> mark.sentAt() <= millis)
        .min(Comparator.comparingLong(Letter::sentAt))
        .map(mark -> new Forwarding.Pair(host.partition(), mark.from(), mark.to()));
  }

  private List<Letter> nextAfter(List<Letter> marks) {
    return post.query(new Packet(Kind.NEXT, marks));
  }

  /**
   * Lets the targets in one partition take first letters that are too old for its floor.
   *
   * @return the verdicts on the resets, each of which is one entry
   */
  List<CompletionStage<Integer>> reopen(List<Letter> marks) {
    List<CompletionStage<Integer>> verdicts = new ArrayList<>();
    long room = host.allows(Feature.BATCHED_RESETS) ? heaviestEntry : 0;
    for (int from = 0, to = 0; from < marks.size(); from = to) {
      long weight = 0;
      do {
        weight += 2 * marks.get(to++).weight();
      } while (to < marks.size() && weight + 2 * marks.get(to).weight() <= room);
      verdicts.add(reopenTogether(List.copyOf(marks.subList(from, to))));
    }
    return verdicts;
  }

  /**
   * If the sender still has a letter after the mark was read, the target had not received it by
   * then. This replica may be deposed, so its own rows cannot tell. The whole reset fails if any
   * mark or the floor has changed since.
   */
  private CompletionStage<Integer> reopenTogether(List<Letter> marks) {
    return carrier
        .read(marks.get(0).from(), new Packet(Kind.NEXT, marks))
        .thenCompose(next -> reset(marks, next));
  }

  private CompletionStage<Integer> reset(List<Letter> marks, List<Letter> next) {
    List<Letter> changes = new ArrayList<>();
    for (int i = 0; i < marks.size(); i++) {
      Letter mark = marks.get(i);
      Letter first = next.get(i);
      if (first.isTooOldFor(mark)) {
        changes.addAll(List.of(mark, first.opening()));
      }
    }
    return changes.isEmpty()
        ? completedStage(Post.MISFIT)
        : carrier.propose(changes.get(0).to(), Body.carrying(Kind.RESET, changes));
  }

  private Lane laneOf(KeyRange range) {
    return lanes.computeIfAbsent(range, Lane::new);
  }

  <T> void when(CompletionStage<T> work, Consumer<T> next, Consumer<Throwable> failed) {
    host.when(
        work.handle(
            (result, failure) ->
                whileOpen(
                    failure == null ? () -> next.accept(result) : () -> failed.accept(failure))));
  }

  Runnable whileOpen(Runnable next) {
    return () -> {
      if (!closed) {
        next.run();
      }
    };
  }

  private void settleSoon(List<Letter> letters) {
    deliveredWeight += letters.stream().mapToLong(Letter::weight).sum();
    if (deliveredWeight >= SETTLE_WEIGHT || shared.isFull()) {
      settle();
    } else if (!hasSettleTimer) {
      hasSettleTimer = true;
      host.after(SETTLE_DELAY, whileOpen(this::settleOnTimer));
    }
  }

  private void settleOnTimer() {
    hasSettleTimer = false;
    settle();
  }

  private void settle() {
    if (settling || delivered.letters.isEmpty()) {
      settleIsDue = settling;
      return;
    }
    settling = true;
    deliveredWeight = 0;
    List<Letter> marks = delivered.first(MOST_LETTERS.get());
    settleIsDue = marks.size() < delivered.letters.size();
    when(
        carrier.propose(marks.get(0).from(), Body.carrying(Kind.SETTLE, marks)),
        done -> {
          delivered.remove(marks.size());
          settlePause = PAUSES;
          settling = false;
          if (settleIsDue) {
            settle();
          }
        },
        failure -> {
          host.after(settlePause.duration(), whileOpen(this::settleByScanning));
          settlePause = settlePause.doubled();
        });
  }

  private void settleByScanning() {
    delivered.clear();
    settling = false;
    laneOf(allKeys).lag().step();
  }

  /** A queue whose weight counts towards the bound of the node. */
  private final class Letters {
    final ArrayDeque<Letter> letters = new ArrayDeque<>();
    long weight;

    void add(Letter letter) {
      letters.add(letter);
      weigh(letter.weight());
    }

    /** Returns the letters for one entry, which is at least one letter unless there is none. */
    List<Letter> first(int limit) {
      List<Letter> first = new ArrayList<>();
      long sum = 0;
      for (Letter letter : letters) {
        sum += letter.weight();
        if (first.size() == limit || (sum > heaviestEntry && !first.isEmpty())) {
          break;
        }
        first.add(letter);
      }
      return first;
    }

    void remove(int count) {
      for (int i = 0; i < count; i++) {
        weigh(-letters.remove().weight());
      }
    }

    void removeIf(Predicate<Letter> unwanted) {
      weigh(-letters.stream().filter(unwanted).mapToLong(Letter::weight).sum());
      letters.removeIf(unwanted);
    }

    void clear() {
      remove(letters.size());
    }

    private void weigh(long more) {
      weight += more;
      shared.held.add(more);
    }
  }

  /** The way to one partition. A lane whose range is not a partition's passes its letters on. */
  private final class Lane {
    private final KeyRange range;
    private final Letters queue = new Letters();
    private final Letters inFlight = new Letters();

    /**
     * The long pairs that are being read, in their turns, with the mark of the last letter read.
     */
    private final Map<List<String>, Letter> longPairs = new LinkedHashMap<>();

    /** The letters of the present step at which pairs must stall, with the reasons. */
    private final Map<Letter, String> stalls = new LinkedHashMap<>();

    /** The letters of the present step that wait until a refused delivery has been sorted out. */
    private final List<Letter> postponed = new ArrayList<>();

    private int unanswered;
    private boolean broken;
    private boolean lagging;
    private boolean busy;
    private boolean scanning;
    private @Nullable Letter cursor;

    /** The first letters of the queue, which a scan may have delivered or missed. */
    private int doubtful;

    /** Is true after a failure, so that a target that is down holds no command in memory. */
    private boolean probes;

    private BackOff pause = PAUSES;

    /** The most letters in a delivery. It is lowered when the target finds a delivery too slow. */
    private int fitting = mostDelivered;

    private int deliveriesInTime;

    Lane(KeyRange range) {
      this.range = range;
    }

    Lane add(Letter letter, boolean inDoubt) {
      if (lagging || queue.weight >= HEAVIEST_QUEUE.get() || shared.isFull()) {
        return lag();
      }
      if (letter.number() == 0) {
        longPairs.put(letter.pair(), letter);
        return longPairs.size() > MOST_LONG_PAIRS ? lag() : this;
      }
      Letter read = longPairs.isEmpty() ? null : longPairs.get(letter.pair());
      if (read != null) {
        return letter.number() > read.number() ? this : lag(); // A later page has the letter.
      }
      queue.add(letter);
      doubtful = inDoubt ? queue.letters.size() : doubtful;
      return this;
    }

    Lane lag() {
      lagging = true;
      queue.clear();
      longPairs.clear();
      return this;
    }

    boolean isBusy() {
      return !probes
          && (queue.weight > HEAVIEST_QUEUE.get() / 4 || longPairs.size() > MOST_LONG_PAIRS / 4);
    }

    void forget() {
      queue.clear();
      inFlight.clear();
    }

    void step() {
      if (busy) {
        return;
      }
      busy = true;
      if (delivered.weight >= HEAVIEST_QUEUE.get()) {
        rest(); // Marks must not pile up while this partition is slow.
      } else if ((scanning || lagging || !longPairs.isEmpty()) && shared.isFull()) {
        lag().rest();
      } else if (scanning || lagging) {
        scan();
      } else if (queue.letters.isEmpty() && longPairs.isEmpty()) {
        lanes.remove(range);
        attempted.remove(range);
      } else {
        sendQueued();
      }
    }

    private void sendQueued() {
      if (!longPairs.isEmpty() && queue.weight < HEAVIEST_QUEUE.get() / 2) {
        readPageAfter(longPairs.values().iterator().next());
      }
      List<Letter> letters = queue.first(fitting);
      if (letters.isEmpty()) {
        host.when(completedStage(whileOpen(this::next)));
        return;
      }
      queue.remove(letters.size());
      send(letters, doubtful > 0);
      doubtful = Math.max(0, doubtful - letters.size());
    }

    /** Queues further letters of a long pair. An earlier scan may have delivered them. */
    private void readPageAfter(Letter read) {
      Post.Page page = post.scan(range, read, fitting, heaviestEntry);
      page.letters().stream().filter(each -> each.pair().equals(read.pair())).forEach(queue::add);
      doubtful = queue.letters.size();
      longPairs.remove(read.pair());
      Letter last = page.last();
      List<Letter> found = page.letters();
      if (last != null
          && last.pair().equals(read.pair())
          && !found.isEmpty()
          && last.matches(found.get(found.size() - 1))) {
        longPairs.put(read.pair(), last);
      }
    }

    private void next() {
      inFlight.clear();
      busy = false;
      step();
    }

    private void rest() {
      host.after(pause.duration(), whileOpen(this::next));
      pause = pause.doubled();
    }

    private void failed() {
      lag().forget();
      stalls.clear();
      postponed.clear();
      scanning = false;
      broken = false;
      probes = true;
      rest();
    }

    private void scan() {
      Letter tried = attempted.get(range);
      if (probes && tried != null && carrier.rangeOf(tried.to()).equals(range)) {
        probe(tried.none()); // The search for another pair could pass many stalled letters.
        return;
      } else if (!scanning) {
        lagging = false;
        cursor = null;
      }
      // A slow lane takes whole pages, too. Small pages would never get past a busy pair.
      Post.Page page = post.scan(range, cursor, probes ? 1 : mostDelivered, heaviestEntry);
      cursor = page.last();
      scanning = cursor != null;
      doubtful = queue.letters.size();
      List<Letter> own = new ArrayList<>();
      Set<Lane> others = new LinkedHashSet<>();
      for (Letter letter : page.letters()) {
        KeyRange target = carrier.rangeOf(letter.to());
        var unused =
            target.equals(range) ? own.add(letter) : others.add(laneOf(target).add(letter, true));
      }
      others.forEach(Lane::step);
      probes &= others.isEmpty();
      if (own.isEmpty()) {
        host.when(completedStage(whileOpen(this::next))); // Commands come in between.
      } else if (probes) {
        probe(own.get(0).none());
      } else {
        send(own, true);
      }
    }

    private void probe(Letter pair) {
      when(
          carrier.read(pair.to(), new Packet(Kind.MARKS, List.of(pair))),
          marks -> {
            probes = false;
            scanning = false;
            lag().next();
          },
          failure -> failed());
    }

    private void send(List<Letter> letters, boolean mayHaveArrived) {
      letters.forEach(inFlight::add);
      attempted.put(range, letters.get(0).mark());
      if (!mayHaveArrived) {
        deliverInParts(letters);
        return;
      }
      List<Letter> pairs = letters.stream().map(Letter::none).distinct().toList();
      List<Letter> oldest = nextAfter(pairs);
      when(
          carrier.read(pairs.get(0).to(), new Packet(Kind.MARKS, pairs)),
          marks -> compare(letters, oldest, marks),
          failure -> failed());
    }

    /**
     * Settles the letters that have arrived, and delivers the others. A mark that no letter follows
     * is wrong, unless another relay has settled letters since the target was asked.
     *
     * @param oldest the first letter of each pair that waited when the target was asked
     */
    private void compare(List<Letter> letters, List<Letter> oldest, List<Letter> marks) {
      List<Letter> next = nextAfter(marks);
      Map<List<String>, Letter> reached = new LinkedHashMap<>();
      List<Letter> tooOld = new ArrayList<>();
      for (int i = 0; i < marks.size(); i++) {
        Letter mark = marks.get(i);
        boolean isTooOld = next.get(i).isTooOldFor(mark);
        if (next.get(i).follows(mark)) {
          reached.put(mark.pair(), mark);
          if (mark.numberBeside(next.get(i)) >= oldest.get(i).number()) {
            delivered.add(mark);
          }
        } else if (isTooOld && carrier.mayReopen(next.get(i), mark)) {
          tooOld.add(mark);
        } else if (nextAfter(List.of(mark.none())).get(0).matches(oldest.get(i))) {
          stalls.put(
              oldest.get(i),
              isTooOld
                  ? "it is so old that its target may have received it before a restore or a"
                      + " recovery"
                  : "its target has another number than the sender expects");
        }
      }
      for (CompletionStage<Integer> verdict : reopen(tooOld)) {
        unanswered++;
        when(verdict, end -> reopened(end == Post.DONE), failure -> reopened(false));
      }
      settle();
      List<Letter> due = new ArrayList<>();
      Set<List<String>> stalling = stalls.keySet().stream().map(Letter::pair).collect(toSet());
      for (Letter letter : letters) {
        Letter mark = reached.get(letter.pair());
        if (mark != null && letter.follows(mark)) {
          reached.put(letter.pair(), letter);
          due.add(letter);
        } else if (mark == null
            ? !stalling.contains(letter.pair())
            : letter.number() > mark.numberBeside(letter)) {
          lag();
        }
      }
      if (!due.isEmpty()) {
        deliverInParts(due);
      } else if (lagging && stalls.isEmpty() && unanswered == 0) {
        rest();
      } else {
        finish();
      }
    }

    /** The lane lags by now, so its next scan finds the letter again. */
    private void reopened(boolean done) {
      broken |= !done;
      unanswered--;
      finish();
    }

    private void deliverInParts(List<Letter> letters) {
      int count = Math.min(fitting, letters.size());
      if (++deliveriesInTime % DELIVERIES_BEFORE_GROWTH == 0) {
        fitting = Math.min(mostDelivered, 2 * fitting);
      }
      deliver(letters.subList(0, count), letters.subList(count, letters.size()));
    }

    /** Delivers some letters in one entry, and then the later letters. */
    private void deliver(List<Letter> letters, List<Letter> later) {
      unanswered++;
      when(
          carrier.propose(letters.get(0).to(), Body.carrying(Kind.DELIVER, letters)),
          verdict -> {
            if (verdict == Post.DONE) {
              letters.forEach(letter -> delivered.add(letter.mark()));
              settleSoon(letters);
              if (!later.isEmpty()) {
                deliverInParts(later);
              }
            } else if (verdict == Post.MISFIT) {
              broken = true;
            } else if (verdict < Post.MISFIT) {
              fitting = Post.MISFIT - verdict;
              deliveriesInTime = 0;
              deliverInParts(Stream.concat(letters.stream(), later.stream()).toList());
            } else {
              narrow(letters, later, verdict, "its target has refused the command");
            }
            unanswered--;
            finish();
          },
          failure -> {
            Declined no = tooLarge(failure);
            if (no != null) {
              String reason = "its target has rejected the command as " + no.rejection();
              narrow(letters, later, letters.size() / 2, reason);
            } else {
              broken = true;
            }
            unanswered--;
            finish();
          });
    }

    /**
     * Looks for the letters that have spoiled an entry. Each pair gets an entry of its own, and all
     * are sent at once, so that many refusals take no longer than one refusal.
     *
     * @param innocent the number of first letters that are not known to be at fault
     */
    private void narrow(List<Letter> letters, List<Letter> later, int innocent, String reason) {
      var pairs = letters.stream().collect(groupingBy(Letter::pair, LinkedHashMap::new, toList()));
      if (pairs.size() > 1) {
        postponed.addAll(later);
        pairs.values().forEach(ofPair -> deliver(ofPair, List.of()));
      } else if (innocent == 0) {
        stalls.put(letters.get(0), reason);
        postponed.addAll(later);
        postponed.removeIf(letter -> pairs.containsKey(letter.pair()));
      } else {
        deliver(
            letters.subList(0, innocent),
            Stream.concat(letters.stream().skip(innocent), later.stream()).toList());
      }
    }

    /**
     * Forgets the queued letters of pairs that have just stalled. The end of a stall hands them
     * over again. Only a scan is sure to find them if a pair is not held back as this lane has
     * asked.
     */
    private void leaveOut(List<Letter> stalledAt) {
      List<Letter> stored = post.query(new Packet(Kind.STALLS, stalledAt));
      Set<List<String>> pairs = new HashSet<>();
      for (int i = 0; i < stored.size(); i++) {
        if (stored.get(i).number() != stalledAt.get(i).number()) {
          lag();
        }
        pairs.add(stored.get(i).pair());
      }
      queue.removeIf(letter -> pairs.contains(letter.pair()));
      longPairs.keySet().removeAll(pairs);
    }

    /** Ends a step once all its deliveries are answered. */
    private void finish() {
      if (unanswered > 0) {
        return;
      } else if (!stalls.isEmpty()) {
        settle(); // The earlier letters of a stalled pair should not show as waiting.
        List<Letter> letters = List.copyOf(stalls.keySet());
        when(
            carrier.propose(letters.get(0).from(), Body.carrying(Kind.STALL, letters)),
            verdict -> {
              if (verdict != Post.DONE) {
                failed();
                return;
              }
              stalls.forEach(host::stalled);
              stalls.clear();
              leaveOut(letters);
              finish();
            },
            failure -> failed());
      } else if (broken) {
        failed();
      } else if (!postponed.isEmpty()) {
        List<Letter> letters = List.copyOf(postponed);
        postponed.clear();
        deliverInParts(letters);
      } else {
        pause = PAUSES;
        next();
      }
    }
  }
}
