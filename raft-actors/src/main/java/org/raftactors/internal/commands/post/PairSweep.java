package org.raftactors.internal.commands.post;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.raftactors.KeyRange;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Letter.Stage;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.core.step.StepBound;

/**
 * Forgets idle pairs. It passes over the marks of one partition's targets twice in each <i>quiet
 * time</i>, which is the setting {@code forget-pairs-after}, and compares the old marks with those
 * of their senders. A pair whose marks differ is never forgotten.
 *
 * <ol>
 *   <li>A quiet time after the last letter, the target retires its mark.
 *   <li>A quiet time later, the sender deletes its mark. The next pass sees that, and notes that
 *       the target's mark is alone.
 *   <li>A quiet time later, the target deletes its mark, if the sender still has none.
 * </ol>
 *
 * <p>Exactly-once delivery needs only the order of these steps. The pauses serve the audit:
 * neighbouring steps fit each other, so a restore whose partitions differ by less than the quiet
 * time neither hides nor invents a loss.
 *
 * <p>A pass reads one page at a time, and pauses between pages. While it is {@linkplain SweepPace
 * late}, it reads several pages at once, and does not pause.
 *
 * <p>A sweep belongs to the state machine's thread at a leader, and nothing here is durable. Each
 * step names the mark that it expects, so sweeps may overlap, and the next pass repeats what
 * failed.
 */
public final class PairSweep {

  /** The replica around a sweep. It runs callbacks as a {@link Relay.Host} does. */
  public interface Host {
    long partition();

    long wallClockMillis();

    /** Returns the monotonic time. */
    long nanos();

    void when(CompletionStage<Runnable> next);

    /** Sets the sweep's only timer. */
    void resumeSweepAfter(Duration delay, Runnable next);

    /** Reports that the last marks of some pairs are deleted. */
    void forgot(int pairs);

    /** Reports that a pass has lasted for too long, and has yet to end. */
    void fellBehind(Duration lasted);

    /** Reports that a pass has ended in time. */
    void keptUp();
  }

  /**
   * How far a pass has come.
   *
   * @param cursor the last mark that it has read, or nothing before its first page
   * @param spent the time for which this replica has led since the pass became due
   */
  public record Progress(List<Letter> cursor, Duration spent) {
    public static final Progress NONE = new Progress(List.of(), Duration.ZERO);
  }

  private static final StepBound MOST_MARKS = new StepBound("marks in a page of a sweep", 512, 4);
  private static final long PAGE_PAUSE_MILLIS = 50;
  private static final int PAGES_AT_ONCE = 8;
  private static final long PERMIT_PERIOD_MILLIS = 10_000;
  private static final long UNREACHABLE_NANOS = Duration.ofMinutes(1).toNanos();

  private final Host host;
  private final Post post;
  private final Carrier carrier;
  private final Posts shared;
  private final long quietMillis;
  private final long heaviestPacket;
  private final SweepPace pace;

  /** When partitions have failed. For a while, the pages do not wait for them again. */
  private final Map<KeyRange, Long> unreachable = new HashMap<>();

  private final Map<Kind, List<Letter>> ownSteps = new EnumMap<>(Kind.class);
  private List<Letter> cursor = List.of();

  // The old marks of the present pass, and those that a failure has left for the next pass.
  private long oldMarks;
  private long marksLeftOut;

  private int unanswered;
  private boolean hasPermit;
  private boolean closed;

  /** Makes a sweep that does nothing until {@link #start}. */
  public PairSweep(
      Host host, Post post, Carrier carrier, Posts shared, Duration quiet, int maxEntryBytes) {
    this.host = host;
    this.post = post;
    this.carrier = carrier;
    this.shared = shared;
    this.quietMillis = quiet.toMillis();
    this.heaviestPacket = Math.min(Letter.MAX_WEIGHT, maxEntryBytes);
    this.pace = new SweepPace(host::nanos, quietMillis);
  }

  /**
   * Soon continues an interrupted pass, or else waits for the next pass. Otherwise a pass that
   * takes longer than a leadership would never reach the last marks.
   *
   * @param reached the {@link #progress()} of an earlier sweep over the same key range, or none
   */
  public void start(Progress reached) {
    if (reached.equals(Progress.NONE)) {
      awaitPass(quietMillis / 2);
    } else {
      cursor = reached.cursor();
      pace.dueIn(reached.spent().negated());
      beginWithin(retryMillis());
    }
  }

  /** Returns how far the present pass has come. */
  public Progress progress() {
    return new Progress(cursor, pace.spent());
  }

  private boolean isLate() {
    return cursor.isEmpty()
        ? pace.isLateAt(0)
        : pace.isLateAt(cursor.get(0).to(), carrier.rangeOf(cursor.get(0).to()));
  }

  private void reportIfBehind() {
    if (pace.isBehind()) {
      host.fellBehind(pace.unfinishedFor());
    }
  }

  private long retryMillis() {
    return Math.min(PERMIT_PERIOD_MILLIS, quietMillis / 10);
  }

  private void awaitPass(long periodMillis) {
    pace.dueIn(beginWithin(periodMillis));
  }

  private void endPass() {
    pace.passEnded(2 * marksLeftOut > oldMarks);
    if (pace.isBehind()) {
      host.fellBehind(pace.unfinishedFor());
    } else {
      host.keptUp();
    }
    oldMarks = 0;
    marksLeftOut = 0;
    cursor = List.of();
    unreachable.clear();
    releasePermit();
    awaitPass(pace.hasMissedTheNextPass() ? retryMillis() : quietMillis / 2);
  }

  /** Ignores all answers and timers from now on. */
  public void close() {
    closed = true;
    releasePermit();
  }

  private void releasePermit() {
    if (hasPermit) {
      hasPermit = false;
      shared.sweeps.release();
    }
  }

  /** Each partition has its own moment in a period, so changes of the leader postpone no pass. */
  private Duration beginWithin(long periodMillis) {
    long offset = (host.partition() * 0x9e3779b97f4a7c15L) >>> 16;
    long delay = periodMillis - Math.floorMod(host.wallClockMillis() + offset, periodMillis);
    host.resumeSweepAfter(Duration.ofMillis(delay), whileOpen(this::begin));
    return Duration.ofMillis(delay);
  }

  private void begin() {
    if (shared.sweeps.tryAcquire()) {
      hasPermit = true;
      nextPage();
    } else {
      reportIfBehind();
      beginWithin(retryMillis());
    }
  }

  private void nextPage() {
    reportIfBehind();
    List<Letter> old = new ArrayList<>();
    boolean hasMore = readPage(old);
    for (int i = 1; hasMore && i < PAGES_AT_ONCE && isLate(); i++) {
      hasMore = readPage(old);
    }
    if (!hasMore && old.isEmpty()) {
      endPass();
      return;
    }
    Map<KeyRange, List<Letter>> bySenders = new LinkedHashMap<>();
    for (Letter mark : old) {
      bySenders.computeIfAbsent(carrier.rangeOf(mark.from()), any -> new ArrayList<>()).add(mark);
    }
    unreachable.values().removeIf(failedAt -> host.nanos() - failedAt > UNREACHABLE_NANOS);
    bySenders.keySet().removeAll(unreachable.keySet());
    oldMarks += old.size();
    marksLeftOut += old.size() - bySenders.values().stream().mapToInt(List::size).sum();
    unanswered++;
    bySenders.values().forEach(marks -> inPackets(marks, this::askSenders));
    answered();
  }

  /** Adds the old marks of the next page to a list. Returns false if no mark was left. */
  private boolean readPage(List<Letter> old) {
    List<Letter> marks = post.query(new Packet(Kind.LIST_RECEIVED, cursor));
    for (Letter mark : marks.subList(0, Math.min(marks.size(), MOST_MARKS.get()))) {
      if (isOld(mark)) {
        old.add(mark);
      }
      cursor = List.of(mark);
    }
    return !marks.isEmpty();
  }

  /** Divides marks into lists that each fit into an entry, and are quickly applied. */
  private void inPackets(List<Letter> marks, Consumer<List<Letter>> send) {
    int first = 0;
    long weight = 0;
    for (int i = 0; i < marks.size(); i++) {
      weight += marks.get(i).weight();
      if (weight > heaviestPacket && i > first) {
        send.accept(List.copyOf(marks.subList(first, i)));
        first = i;
        weight = marks.get(i).weight();
      }
    }
    send.accept(List.copyOf(marks.subList(first, marks.size())));
  }

  private boolean isOld(Letter mark) {
    return (mark.isLive() ? mark.sentAt() : mark.since()) <= host.wallClockMillis() - quietMillis;
  }

  private void askSenders(List<Letter> marks) {
    String key = marks.get(0).from();
    // For a live mark, the sender would also search for rows, which costs several times as much.
    List<Letter> asked = marks.stream().map(mark -> mark.inStage(Stage.RETIRED, 0)).toList();
    var request = carrier.read(key, new Packet(Kind.LAST_SENT, asked));
    await(key, marks, request, sent -> compare(marks, sent));
  }

  /** The senders' marks were read linearizably, and after the targets' marks. */
  private void compare(List<Letter> marks, List<Letter> sent) {
    List<Letter> forgettable = new ArrayList<>();
    for (int i = 0; i < sent.size(); i++) {
      Letter mark = marks.get(i);
      Letter last = sent.get(i);
      boolean agree = last.matches(mark);
      if (!mark.isLive() && last.number() == 0) {
        plan(Kind.FADE, mark);
      } else if (agree && mark.stage() == Stage.RETIRED) {
        forgettable.add(mark);
      } else if (agree) {
        plan(Kind.RETIRE, mark); // If it was alone, a restore has brought the sender's mark back.
      }
    }
    if (!forgettable.isEmpty()) {
      propose(Kind.FORGET, forgettable);
    }
  }

  private void plan(Kind step, Letter mark) {
    ownSteps.computeIfAbsent(step, any -> new ArrayList<>()).add(mark);
  }

  private void propose(Kind step, List<Letter> marks) {
    String key = step.isForTargets() ? marks.get(0).to() : marks.get(0).from();
    List<Letter> letters = new ArrayList<>(marks);
    if (!carrier.isEven()) {
      letters.add(Letter.proposer(carrier.cluster()));
    }
    await(
        key,
        marks,
        carrier.propose(key, Body.carrying(step, letters)),
        verdict -> {
          if (step == Kind.FADE && verdict == Post.DONE) {
            host.forgot((int) marks.stream().filter(mark -> mark.stage() == Stage.ALONE).count());
          }
        });
  }

  private <T> void await(
      String key, List<Letter> marks, CompletionStage<T> request, Consumer<T> next) {
    unanswered++;
    host.when(
        request.handle(
            (answer, failure) ->
                whileOpen(
                    () -> {
                      if (failure == null) {
                        next.accept(answer);
                      } else {
                        unreachable.put(carrier.rangeOf(key), host.nanos());
                        marksLeftOut += marks.size();
                      }
                      answered();
                    })));
  }

  /** The steps in this partition wait for all senders of the page, so that they share entries. */
  private void answered() {
    if (--unanswered > 0) {
      return;
    } else if (ownSteps.isEmpty()) {
      long pause = isLate() ? 0 : Math.min(PAGE_PAUSE_MILLIS, quietMillis / 100);
      host.resumeSweepAfter(Duration.ofMillis(pause), whileOpen(this::nextPage));
    } else {
      ownSteps.forEach((step, all) -> inPackets(all, marks -> propose(step, marks)));
      ownSteps.clear();
    }
  }

  private Runnable whileOpen(Runnable next) {
    return () -> {
      if (!closed) {
        next.run();
      }
    };
  }
}
