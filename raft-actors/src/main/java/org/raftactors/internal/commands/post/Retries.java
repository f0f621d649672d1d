package org.raftactors.internal.commands.post;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.internal.commands.post.Post.Stall;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.memory.HeapShare;

/**
 * Offers the first letters of a partition's stalled pairs again, since new code may accept them.
 * The settlement of such a letter ends its stall. The target's mark decides between a delivery and
 * an operator's drop, so nothing here affects that a letter arrives only once. Belongs to the
 * {@link Relay}; nothing is durable.
 *
 * <p>A <i>pass</i> reads all stalled pairs in pages. It begins once a minute, and also after a new
 * leader or a successful pass. Each failed offer costs a log entry. So a pass normally
 * <i>probes</i>: it offers one letter of each page, and pauses between the pages. It chooses a
 * letter that is unlike the {@link RecentFailures}.
 *
 * <p>A success gives the pass a <i>credit</i> of some failures. While that lasts, the pass offers
 * whole pages without a pause, and leaves out only the pairs that are like many failures.
 */
final class Retries {

  private static final Duration PASS_INTERVAL = Duration.ofMinutes(1);
  private static final Duration AFTER_TAKEOVER = Duration.ofSeconds(1);
  private static final Duration UNREACHABLE_PAUSE = Duration.ofSeconds(1);
  private static final int PROBES_IN_AN_INTERVAL = 150;
  private static final Duration PROBE_PAUSE = PASS_INTERVAL.dividedBy(PROBES_IN_AN_INTERVAL);
  private static final int FULL_CREDIT = 48;
  private static final int MOST_ENTRIES_IN_A_ROUND = 16;

  /** One of so many probes ignores the recent failures, so that each pair has its turn. */
  private static final int PLAIN_PROBE_EVERY = 4;

  /** Letters are offered singly after a refusal, unless so many were accepted for each refusal. */
  private static final int ACCEPTED_FOR_BATCHES = 16;

  private static final StepBound MOST_IN_A_PAGE = new StepBound("stalled pairs in a retry", 256, 2);
  private static final long HEAVIEST_PAGE = 256 << 10;

  /** The weight of the letters that one page releases, with the later letters of their pairs. */
  private static final long HEAVIEST_RELEASE = 128 << 10;

  private static final Duration ROOM_PAUSE = Duration.ofMillis(20);

  /** A lane that stays busy must not hold up the pairs of other lanes for longer. */
  private static final int MOST_PAUSES_FOR_LANES = 50;

  /** Each page of a sweep at the target raises its floor, and spoils the resets under way. */
  private static final int MOST_RESETS = 16;

  private final Relay relay;
  private final Relay.Host host;
  private final Post post;
  private final Carrier carrier;
  private final HeapShare.Holding memory;
  private final RecentFailures failures = new RecentFailures();
  private final Set<KeyRange> unreachable = new HashSet<>();
  private long stalledPairs;
  private boolean hasTimer;

  /** Rotates the choice within the pages. It begins at the clock, so that leaders differ. */
  private long turn;

  // The present pass.
  private boolean passing;
  private @Nullable Letter cursor;
  private long probes;
  private int credit;
  private boolean hasDelivered;
  private boolean offersSingly;

  /** The most letters that one partition is offered at once. */
  private int fitting;

  Retries(Relay relay, Relay.Host host, Post post, Carrier carrier, HeapShare share) {
    this.relay = relay;
    this.host = host;
    this.post = post;
    this.carrier = carrier;
    this.memory = share.hold();
    this.turn = host.wallClockMillis();
  }

  /** Notes the number of stalled pairs. A new leader may have new code, so it retries soon. */
  void plan(long pairs, boolean takesOver) {
    stalledPairs = pairs;
    if (pairs > 0 && !hasTimer && !passing) {
      setTimer(takesOver ? AFTER_TAKEOVER : PASS_INTERVAL);
    }
  }

  void close() {
    memory.close();
  }

  private void setTimer(Duration delay) {
    hasTimer = true;
    after(
        delay,
        () -> {
          hasTimer = false;
          if (!passing) {
            beginPass();
          }
        });
  }

  private void after(Duration delay, Runnable next) {
    host.after(delay, relay.whileOpen(next));
  }

  private void beginPass() {
    passing = stalledPairs > 0;
    if (!passing) {
      return;
    } else if (!hasTimer) {
      setTimer(PASS_INTERVAL);
    }
    turn++;
    cursor = null;
    probes = 0;
    credit = hasDelivered ? credit : 0; // The pages before the first success were only probed.
    hasDelivered = false;
    offersSingly = false;
    fitting = relay.mostDelivered;
    nextPage(0);
  }

  private void endPass() {
    if (!hasDelivered) {
      failures.clear();
    }
    passing = hasDelivered || !hasTimer;
    if (passing) {
      after(PROBE_PAUSE, this::beginPass);
    }
  }

  private void nextPage(int pauses) {
    if (!relay.hasRoomForRetries()
        || (credit > 0 && pauses < MOST_PAUSES_FOR_LANES && relay.hasBusyLane())) {
      after(pauses < MOST_PAUSES_FOR_LANES ? ROOM_PAUSE : PROBE_PAUSE, () -> nextPage(pauses + 1));
      return;
    }
    long size = credit > 0 ? Long.MAX_VALUE : 1 + (stalledPairs - 1) / PROBES_IN_AN_INTERVAL;
    List<Stall> page =
        post.stalls(cursor, (int) Math.min(size, MOST_IN_A_PAGE.get()), HEAVIEST_PAGE);
    if (page.isEmpty()) {
      endPass();
    } else if (credit > 0) {
      release(page);
    } else {
      probe(page);
    }
  }

  private KeyRange rangeOf(Stall stall) {
    return carrier.rangeOf(stall.letter().to());
  }

  private boolean mayOffer(Stall stall) {
    return !stall.isHold() && !unreachable.contains(rangeOf(stall));
  }

  /** Leaves out the pairs of a partition until it answers again, so that no page waits for it. */
  private void avoid(Letter pair) {
    KeyRange range = carrier.rangeOf(pair.to());
    if (unreachable.add(range)) {
      askAgain(range, pair);
    }
  }

  private void askAgain(KeyRange range, Letter pair) {
    after(
        UNREACHABLE_PAUSE,
        () ->
            relay.when(
                carrier.read(pair.to(), new Packet(Kind.MARKS, List.of(pair))),
                marks -> unreachable.remove(range),
                failure -> askAgain(range, pair)));
  }

  /** Asks for the marks of several pairs, because a pair whose numbers differ gets no offer. */
  private void probe(List<Stall> page) {
    List<Stall> chosen = new ArrayList<>(page.stream().filter(this::mayOffer).toList());
    if (Math.floorMod(turn + probes++, PLAIN_PROBE_EVERY) == 0) {
      Collections.rotate(chosen, (int) (turn / PLAIN_PROBE_EVERY));
    } else {
      Collections.rotate(chosen, (int) turn);
      chosen.sort(Comparator.comparingInt(failures::sumOf));
    }
    List<Stall> first = chosen.isEmpty() ? chosen : takeBatches(chosen, page.size(), 1).get(0);
    new Offers(first, page.get(page.size() - 1).letter().mark()).begin();
  }

  private void release(List<Stall> page) {
    List<Stall> chosen = new ArrayList<>();
    long room = HEAVIEST_RELEASE;
    for (int i = 0; i < page.size() && room > 0; i++) {
      Stall stall = page.get(i);
      cursor = stall.letter().mark();
      if (mayOffer(stall) && !failures.isExpectedToFail(stall)) {
        chosen.add(stall);
        room -= stall.letter().weight() * stall.waiting();
      }
    }
    credit -= chosen.isEmpty() ? 1 : 0;
    fitting = Math.min(relay.mostDelivered, 2 * fitting);
    new Offers(chosen, null).begin();
  }

  /** Removes the first letters for some partitions from a list, as many as one entry can carry. */
  private List<List<Stall>> takeBatches(List<Stall> from, int mostLetters, int mostPartitions) {
    Map<KeyRange, List<Stall>> batches = new LinkedHashMap<>();
    Map<KeyRange, Long> weights = new LinkedHashMap<>();
    List<Stall> left = new ArrayList<>();
    for (Stall stall : from) {
      KeyRange range = rangeOf(stall);
      long weight = weights.merge(range, stall.letter().weight(), Long::sum);
      List<Stall> batch = batches.get(range);
      if (batch == null && batches.size() < mostPartitions) {
        batches.put(range, new ArrayList<>(List.of(stall)));
      } else if (batch != null && batch.size() < mostLetters && weight <= relay.heaviestEntry) {
        batch.add(stall);
      } else {
        left.add(stall);
      }
    }
    from.clear();
    from.addAll(left);
    return List.copyOf(batches.values());
  }

  private static List<Letter> lettersOf(List<Stall> stalls) {
    return stalls.stream().map(Stall::letter).toList();
  }

  /** The offers of one page. They go out in rounds, each of which awaits all its answers. */
  private final class Offers {
    private final List<Stall> open;

    /** The last pair of a page that is probed; null if the page is offered on credit. */
    private final @Nullable Letter endOfProbe;

    private final long beganMillis = host.wallClockMillis();
    private int entries;
    private int unanswered;
    private int accepted;
    private int refused;

    Offers(List<Stall> chosen, @Nullable Letter endOfProbe) {
      this.open = new ArrayList<>(chosen);
      this.endOfProbe = endOfProbe;
    }

    void begin() {
      memory.set(open.stream().mapToLong(stall -> stall.letter().weight()).sum());
      if (open.isEmpty()) {
        end();
      } else if (endOfProbe != null) {
        offer(List.copyOf(open), 0);
      } else {
        nextRound();
      }
    }

    private void nextRound() {
      accepted = 0;
      refused = 0;
      open.sort(Comparator.comparingInt(failures::sumOf));
      int mostEntries = Math.min(credit, MOST_ENTRIES_IN_A_ROUND);
      for (List<Stall> batch : takeBatches(open, fitting, mostEntries)) {
        if (!offersSingly) {
          offer(batch, 0);
          continue;
        }
        int singles = Math.min(batch.size(), mostEntries);
        batch.subList(0, singles).forEach(stall -> offer(List.of(stall), 0));
        open.addAll(batch.subList(singles, batch.size()));
        mostEntries -= singles;
      }
    }

    private <T> void await(CompletionStage<T> work, Consumer<T> next, Consumer<Throwable> failed) {
      unanswered++;
      relay.when(work, next.andThen(any -> answered()), failed.andThen(any -> answered()));
    }

    private void answered() {
      if (--unanswered > 0) {
        return;
      }
      credit = accepted > 0 ? FULL_CREDIT : credit;
      offersSingly = endOfProbe == null && accepted < refused * ACCEPTED_FOR_BATCHES;
      open.removeIf(stall -> !mayOffer(stall) || failures.isExpectedToFail(stall));
      if (endOfProbe == null && credit > 0 && !open.isEmpty()) {
        nextRound();
      } else {
        end();
      }
    }

    /** After a successful probe, the cursor stays, so that the same page is offered on credit. */
    private void end() {
      memory.set(0);
      if (credit > 0) {
        host.when(completedStage(relay.whileOpen(() -> nextPage(0)))); // Commands come in between.
        return;
      }
      credit = 0;
      cursor = endOfProbe == null ? cursor : endOfProbe;
      // A command that fails slowly may take only half of its partition's time.
      long took = Math.min(host.wallClockMillis() - beganMillis, PASS_INTERVAL.toMillis());
      long pause = PROBE_PAUSE.toMillis() * (endOfProbe == null ? 1 : Math.max(1, entries));
      after(Duration.ofMillis(Math.max(pause, took)), () -> nextPage(0));
    }

    private void offer(List<Stall> batch, int resets) {
      List<Letter> pairs = batch.stream().map(stall -> stall.letter().none()).toList();
      await(
          carrier.read(pairs.get(0).to(), new Packet(Kind.MARKS, pairs)),
          marks -> compare(batch, marks, resets),
          failure -> avoid(pairs.get(0)));
    }

    /** A target may have a letter from an earlier offer. An operator may have held its pair. */
    private void compare(List<Stall> batch, List<Letter> marks, int resets) {
      List<Letter> present = post.query(new Packet(Kind.STALLS, marks));
      List<Stall> due = new ArrayList<>();
      List<Letter> arrived = new ArrayList<>();
      List<Letter> tooOld = new ArrayList<>();
      for (int i = 0; i < batch.size() && (endOfProbe == null || due.isEmpty()); i++) {
        Letter letter = batch.get(i).letter();
        Letter mark = marks.get(i);
        if (!letter.matches(present.get(i))) {
          continue;
        }
        if (letter.follows(mark)) {
          due.add(batch.get(i));
        } else if (letter.isTooOldFor(mark) && carrier.mayReopen(letter, mark)) {
          if (resets < MOST_RESETS) {
            due.add(batch.get(i));
            tooOld.add(mark);
          }
        } else if (mark.numberBeside(letter) >= letter.number()) {
          arrived.add(mark);
        }
      }
      List<CompletionStage<Integer>> reopened = relay.reopen(tooOld);
      if (relay.settleRetried(arrived)) {
        credit = FULL_CREDIT;
      }
      entries += reopened.size();
      if (reopened.isEmpty()) {
        deliver(due);
      } else {
        await(
            reopened.stream().reduce((a, b) -> a.thenCombine(b, Math::max)).orElseThrow(),
            any -> offer(due, resets + 1),
            failure -> credit = 0);
      }
    }

    private void deliver(List<Stall> batch) {
      if (batch.isEmpty()) {
        return;
      }
      entries++;
      List<Letter> letters = lettersOf(batch);
      await(
          carrier.propose(letters.get(0).to(), Body.carrying(Kind.DELIVER, letters)),
          verdict -> judge(batch, verdict),
          failure -> {
            if (Relay.tooLarge(failure) != null) {
              judge(batch, batch.size() == 1 ? 0 : Post.MISFIT - batch.size() / 2);
            } else {
              failures.failed(batch.get(0));
              credit = 0;
            }
          });
    }

    private void judge(List<Stall> batch, int verdict) {
      if (verdict == Post.DONE) {
        relay.settleRetried(batch.stream().map(stall -> stall.letter().mark()).toList());
        batch.forEach(failures::succeeded);
        accepted += batch.size();
        hasDelivered = true;
        return;
      }
      credit--;
      if (verdict < Post.MISFIT) {
        fitting = Post.MISFIT - verdict;
        open.addAll(batch);
      } else if (verdict == Post.MISFIT) {
        refused++;
        open.addAll(batch.size() > 1 ? batch : List.of());
      } else {
        refused++;
        failures.failed(batch.get(verdict));
        open.addAll(batch.subList(verdict + 1, batch.size()));
        deliver(batch.subList(0, verdict));
      }
    }
  }
}
