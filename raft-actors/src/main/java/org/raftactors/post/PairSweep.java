package org.raftactors.post;

import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.raftactors.KeyRange;
import org.raftactors.core.hosted.Body;
import org.raftactors.core.post.Letter;
import org.raftactors.core.post.Letter.Stage;
import org.raftactors.core.post.Packet;
import org.raftactors.core.post.Packet.Kind;
import org.raftactors.core.step.StepBound;

/**
 * Forgets the pairs in which a key has no rows. It passes over the marks of one partition's targets
 * twice in each <i>quiet time</i>, which is the setting {@code forget-pairs-after}, and compares
 * the old marks with those of their senders. A pair whose marks differ is never forgotten.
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
 * <p>A sweep belongs to the state machine's thread at a leader, and nothing here is durable. Each
 * step names the mark that it expects, so sweeps may overlap, and the next pass repeats what
 * failed.
 */
public final class PairSweep {

  /** The replica around a sweep. It runs callbacks as a {@link Relay.Host} does. */
  public interface Host {
    long partition();

    long wallClockMillis();

    /** Tells whether the cluster has the format level for forgetting. */
    boolean mayForget();

    void when(CompletionStage<Runnable> next);

    /** Sets the sweep's only timer. */
    void resumeSweepAfter(Duration delay, Runnable next);

    /** Reports that the last marks of some pairs are deleted. */
    void forgot(int pairs);
  }

  private static final StepBound MOST_MARKS = new StepBound("marks in a page of a sweep", 256, 4);
  private static final long PAGE_PAUSE_MILLIS = 50;
  private static final long PERMIT_PERIOD_MILLIS = 10_000;

  private final Host host;
  private final Post post;
  private final Carrier carrier;
  private final Posts shared;
  private final long quietMillis;
  private final int maxEntryBytes;

  /** The partitions that have failed in this pass. Each page would wait for them again. */
  private final Set<KeyRange> unreachable = new HashSet<>();

  private final Map<Kind, List<Letter>> ownSteps = new EnumMap<>(Kind.class);
  private List<Letter> cursor = List.of();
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
    this.maxEntryBytes = maxEntryBytes;
  }

  /**
   * Soon continues an interrupted pass, or else waits for the next pass. Otherwise a pass that
   * takes longer than a leadership would never reach the last marks.
   *
   * @param reached empty, or the {@link #cursor()} of an earlier sweep over the same key range
   */
  public void start(List<Letter> reached) {
    cursor = reached;
    beginWithin(reached.isEmpty() ? quietMillis / 2 : retryMillis());
  }

  /** Returns the last mark that the present pass has read, or nothing between passes. */
  public List<Letter> cursor() {
    return cursor;
  }

  private long retryMillis() {
    return Math.min(PERMIT_PERIOD_MILLIS, quietMillis / 10);
  }

  private void awaitPass() {
    releasePermit();
    beginWithin(quietMillis / 2);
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
  private void beginWithin(long periodMillis) {
    long offset = (host.partition() * 0x9e3779b97f4a7c15L) >>> 16;
    long delay = periodMillis - Math.floorMod(host.wallClockMillis() + offset, periodMillis);
    host.resumeSweepAfter(Duration.ofMillis(delay), whileOpen(this::begin));
  }

  private void begin() {
    if (!host.mayForget()) {
      awaitPass();
    } else if (shared.sweeps.tryAcquire()) {
      hasPermit = true;
      nextPage();
    } else {
      beginWithin(retryMillis());
    }
  }

  private void nextPage() {
    List<Letter> marks = post.query(new Packet(Kind.LIST_RECEIVED, cursor));
    if (marks.isEmpty()) {
      cursor = List.of();
      unreachable.clear();
      awaitPass();
      return;
    }
    Map<KeyRange, List<Letter>> bySenders = new LinkedHashMap<>();
    long room = maxEntryBytes;
    for (int i = 0; i < Math.min(marks.size(), MOST_MARKS.get()); i++) {
      Letter mark = marks.get(i);
      room -= mark.weight();
      if (room < 0 && i > 0) {
        break;
      } else if (isOld(mark)) {
        bySenders.computeIfAbsent(carrier.rangeOf(mark.from()), any -> new ArrayList<>()).add(mark);
      }
      cursor = List.of(mark);
    }
    bySenders.keySet().removeAll(unreachable);
    unanswered++;
    bySenders.values().forEach(this::askSenders);
    answered();
  }

  private boolean isOld(Letter mark) {
    return (mark.isLive() ? mark.sentAt() : mark.since()) <= host.wallClockMillis() - quietMillis;
  }

  private void askSenders(List<Letter> marks) {
    String key = marks.get(0).from();
    await(key, carrier.read(key, new Packet(Kind.LAST_SENT, marks)), sent -> compare(marks, sent));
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
      } else if (agree && (mark.stage() == Stage.ALONE || hasEnded(last))) {
        plan(Kind.RETIRE, mark); // If it was alone, a restore has brought the sender's mark back.
      }
    }
    if (!forgettable.isEmpty()) {
      propose(Kind.FORGET, forgettable);
    }
  }

  private boolean hasEnded(Letter lastSent) {
    boolean senderHasRows = lastSent.body().length > 0;
    return !senderHasRows || !post.hasRows(lastSent.to());
  }

  private void plan(Kind step, Letter mark) {
    ownSteps.computeIfAbsent(step, any -> new ArrayList<>()).add(mark);
  }

  private void propose(Kind step, List<Letter> marks) {
    String key = step.isForTargets() ? marks.get(0).to() : marks.get(0).from();
    await(
        key,
        carrier.propose(key, Body.carrying(step, marks)),
        verdict -> {
          if (step == Kind.FADE && verdict == Post.DONE) {
            host.forgot((int) marks.stream().filter(mark -> mark.stage() == Stage.ALONE).count());
          }
        });
  }

  private <T> void await(String key, CompletionStage<T> request, Consumer<T> next) {
    unanswered++;
    host.when(
        request.handle(
            (answer, failure) ->
                whileOpen(
                    () -> {
                      if (failure == null) {
                        next.accept(answer);
                      } else {
                        unreachable.add(carrier.rangeOf(key));
                      }
                      answered();
                    })));
  }

  /** The steps in this partition wait for all senders of the page, so that they share entries. */
  private void answered() {
    if (--unanswered > 0) {
      return;
    } else if (ownSteps.isEmpty()) {
      Duration pause = Duration.ofMillis(Math.min(PAGE_PAUSE_MILLIS, quietMillis / 100));
      host.resumeSweepAfter(pause, whileOpen(this::nextPage));
    } else {
      ownSteps.forEach(this::propose);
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
