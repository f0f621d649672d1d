package org.raftactors.internal.commands.post;

import static java.util.concurrent.CompletableFuture.completedStage;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;
import static java.util.stream.Collectors.toSet;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.util.BackOff;

/**
 * The way of a {@link Relay} to one partition. A lane whose range is not a partition's passes its
 * letters on. It belongs to the state machine's thread, and nothing here is durable.
 *
 * <p>Normally a lane gets its letters from the batch that has sent them, and reads nothing. After
 * any failure or overflow it <i>lags</i>: it forgets its queue, scans the stored letters, and asks
 * the target for its marks before it delivers them. A stall that begins or ends needs no scan: the
 * lane leaves out the pair's letters, and gets them again from the batch that ends the stall. If
 * they are many, the lane reads them in pages, between which other pairs have their turn.
 */
final class RelayLane {

  private static final StepBound HEAVIEST_QUEUE =
      new StepBound("bytes in a queue of letters", 1 << 20, 512);
  private static final int MOST_LONG_PAIRS = 64;

  /** A refused delivery with more pairs is divided before each pair gets an entry of its own. */
  private static final int MOST_PAIRS_AT_ONCE = 512;

  /** After so many deliveries in time, a lane that was slowed down tries twice as many letters. */
  private static final int DELIVERIES_BEFORE_GROWTH = 8;

  private final KeyRange range;
  private final Relay relay;
  private final Relay.Host host;
  private final Post post;
  private final Carrier carrier;
  private final Posts shared;
  private final SendWindows.Window window;
  private final LetterQueue queue;
  private final LetterQueue inFlight;

  /** The long pairs that are being read, in their turns, with the mark of the last letter read. */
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

  private BackOff pause = Relay.PAUSES;

  /** The most letters in a delivery. It is lowered when the target finds a delivery too slow. */
  private int fitting;

  private int deliveriesInTime;

  /** The weight of the present step's letters that wait for a later delivery. */
  private long laterWeight;

  RelayLane(
      KeyRange range, Relay relay, Relay.Host host, Post post, Carrier carrier, Posts shared) {
    this.range = range;
    this.relay = relay;
    this.host = host;
    this.post = post;
    this.carrier = carrier;
    this.shared = shared;
    this.queue = new LetterQueue(shared.held);
    this.inFlight = new LetterQueue(shared.held);
    this.fitting = relay.mostDelivered;
    this.window = relay.windows.of(range);
    window.laneBegan(this::backlog);
  }

  RelayLane add(Letter letter, boolean inDoubt) {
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

  RelayLane lag() {
    lagging = true;
    queue.clear();
    longPairs.clear();
    return this;
  }

  /** A backlog in the rows is not weighed, and counts as endless. */
  private long backlog() {
    return scanning || lagging || !longPairs.isEmpty()
        ? Long.MAX_VALUE
        : queue.weight + laterWeight;
  }

  boolean isBusy() {
    return !probes
        && (queue.weight > HEAVIEST_QUEUE.get() / 4 || longPairs.size() > MOST_LONG_PAIRS / 4);
  }

  void end() {
    forget();
    window.laneEnded();
  }

  private void forget() {
    queue.clear();
    inFlight.clear();
  }

  void step() {
    if (busy) {
      return;
    }
    busy = true;
    if (relay.delivered.weight >= HEAVIEST_QUEUE.get()) {
      rest(); // Marks must not pile up while this partition is slow.
    } else if ((scanning || lagging || !longPairs.isEmpty()) && shared.isFull()) {
      lag().rest();
    } else if (scanning || lagging) {
      scan();
    } else if (queue.letters.isEmpty() && longPairs.isEmpty()) {
      relay.endLane(range);
    } else {
      sendQueued();
    }
  }

  private void sendQueued() {
    if (!longPairs.isEmpty() && queue.weight < HEAVIEST_QUEUE.get() / 2) {
      readPageAfter(longPairs.values().iterator().next());
    }
    List<Letter> letters = queue.first(fitting, Math.min(window.heaviest(), relay.maxEntryBytes));
    if (letters.isEmpty()) {
      host.when(completedStage(relay.whileOpen(this::next)));
      return;
    }
    queue.remove(letters.size());
    send(letters, doubtful > 0);
    doubtful = Math.max(0, doubtful - letters.size());
  }

  /** Queues further letters of a long pair. An earlier scan may have delivered them. */
  private void readPageAfter(Letter read) {
    Post.Page page = post.scan(range, read, fitting, relay.heaviestEntry);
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
    host.after(pause.duration(), relay.whileOpen(this::next));
    pause = pause.doubled();
  }

  private void failed() {
    lag().forget();
    stalls.clear();
    postponed.clear();
    scanning = false;
    broken = false;
    probes = true;
    window.failed();
    rest();
  }

  private void scan() {
    Letter tried = relay.attempted.get(range);
    if (probes && tried != null && carrier.rangeOf(tried.to()).equals(range)) {
      probe(tried.none()); // The search for another pair could pass many stalled letters.
      return;
    } else if (!scanning) {
      lagging = false;
      cursor = null;
    }
    // A slow lane takes whole pages, too. Small pages would never get past a busy pair.
    Post.Page page =
        post.scan(range, cursor, probes ? 1 : relay.mostDelivered, relay.heaviestEntry);
    cursor = page.last();
    scanning = cursor != null;
    doubtful = queue.letters.size();
    List<Letter> own = new ArrayList<>();
    Set<RelayLane> others = new LinkedHashSet<>();
    for (Letter letter : page.letters()) {
      KeyRange target = carrier.rangeOf(letter.to());
      var unused =
          target.equals(range)
              ? own.add(letter)
              : others.add(relay.laneOf(target).add(letter, true));
    }
    others.forEach(RelayLane::step);
    probes &= others.isEmpty();
    if (own.isEmpty()) {
      host.when(completedStage(relay.whileOpen(this::next))); // Commands come in between.
    } else if (probes) {
      probe(own.get(0).none());
    } else {
      send(own, true);
    }
  }

  private void probe(Letter pair) {
    relay.when(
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
    relay.attempted.put(range, letters.get(0).mark());
    if (!mayHaveArrived) {
      deliverInParts(letters);
      return;
    }
    List<Letter> pairs = letters.stream().map(Letter::none).distinct().toList();
    List<Letter> oldest = relay.nextAfter(pairs);
    relay.when(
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
    List<Letter> next = relay.nextAfter(marks);
    Map<List<String>, Letter> reached = new LinkedHashMap<>();
    List<Letter> tooOld = new ArrayList<>();
    for (int i = 0; i < marks.size(); i++) {
      Letter mark = marks.get(i);
      boolean isTooOld = next.get(i).isTooOldFor(mark);
      if (next.get(i).follows(mark)) {
        reached.put(mark.pair(), mark);
        if (mark.numberBeside(next.get(i)) >= oldest.get(i).number()) {
          relay.delivered.add(mark);
        }
      } else if (isTooOld && carrier.mayReopen(next.get(i), mark)) {
        tooOld.add(mark);
      } else if (relay.nextAfter(List.of(mark.none())).get(0).matches(oldest.get(i))) {
        stalls.put(
            oldest.get(i),
            isTooOld
                ? "it is so old that its target may have received it before a restore or a"
                    + " recovery"
                : "its target has another number than the sender expects");
      }
    }
    for (CompletionStage<Integer> verdict : relay.reopen(tooOld)) {
      unanswered++;
      relay.when(verdict, end -> reopened(end == Post.DONE), failure -> reopened(false));
    }
    relay.settle();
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
      fitting = Math.min(relay.mostDelivered, 2 * fitting);
    }
    List<Letter> part = letters.subList(0, count);
    List<Letter> later = letters.subList(count, letters.size());
    long weight = weightOf(part);
    laterWeight = weightOf(later);
    window.delivering(Math.min(weight * fitting / count, relay.maxEntryBytes));
    deliver(part, later, () -> window.arrived(count, weight, shared.isNearlyFull()));
  }

  private static long weightOf(List<Letter> letters) {
    return letters.stream().mapToLong(Letter::weight).sum();
  }

  /** Delivers some letters in one entry, and then the later letters. */
  private void deliver(List<Letter> letters, List<Letter> later, Runnable arrived) {
    unanswered++;
    relay.when(
        carrier.propose(letters.get(0).to(), Body.carrying(Kind.DELIVER, letters)),
        verdict -> {
          if (verdict == Post.DONE) {
            arrived.run();
            letters.forEach(letter -> relay.delivered.add(letter.mark()));
            relay.settleSoon(letters);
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
          Declined no = Relay.tooLarge(failure);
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
    if (pairs.size() > MOST_PAIRS_AT_ONCE) {
      fitting = MOST_PAIRS_AT_ONCE;
      deliveriesInTime = 0;
      deliverInParts(Stream.concat(letters.stream(), later.stream()).toList());
    } else if (pairs.size() > 1) {
      postponed.addAll(later);
      pairs.values().forEach(ofPair -> deliver(ofPair, List.of(), () -> {}));
    } else if (innocent == 0) {
      stalls.put(letters.get(0), reason);
      postponed.addAll(later);
      postponed.removeIf(letter -> pairs.containsKey(letter.pair()));
    } else {
      deliver(
          letters.subList(0, innocent),
          Stream.concat(letters.stream().skip(innocent), later.stream()).toList(),
          () -> {});
    }
  }

  /**
   * Forgets the queued letters of pairs that have just stalled. The end of a stall hands them over
   * again. Only a scan is sure to find them if a pair is not held back as this lane has asked.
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
      relay.settle(); // The earlier letters of a stalled pair should not show as waiting.
      List<Letter> letters = List.copyOf(stalls.keySet());
      relay.when(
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
      pause = Relay.PAUSES;
      next();
    }
  }
}
