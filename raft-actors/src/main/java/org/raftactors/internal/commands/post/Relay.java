package org.raftactors.internal.commands.post;

import static java.util.concurrent.CompletableFuture.completedStage;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.RejectReason;
import org.raftactors.internal.core.once.Body;
import org.raftactors.internal.core.post.Letter;
import org.raftactors.internal.core.post.Packet;
import org.raftactors.internal.core.post.Packet.Kind;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.support.process.Stages;
import org.raftactors.internal.support.util.BackOff;

/**
 * Delivers and settles the letters of one partition, while it is led from here and has letters. It
 * belongs to the state machine's thread, and nothing here is durable.
 *
 * <p>Each target partition has a {@link RelayLane} with one entry in flight, so a target delays no
 * other. {@link SendWindows} keeps callers from sending faster than a lane delivers.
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

    void when(CompletionStage<Runnable> next);

    void after(Duration delay, Runnable next);

    /** Reports that a pair has stalled. */
    void stalled(Letter letter, String reason);
  }

  private static final StepBound MOST_LETTERS = new StepBound("letters in an entry", 4_096, 4);

  static final BackOff PAUSES = BackOff.of(Duration.ofMillis(10), Duration.ofSeconds(2));

  /** Delivered letters wait so long for others, with which they are settled in one entry. */
  private static final Duration SETTLE_DELAY = Duration.ofMillis(50);

  /** Letters of this weight are settled at once. It is half of what a target is sure to have. */
  private static final long SETTLE_WEIGHT = 32 << 10;

  /** One settlement keeps up with the deliveries of all lanes. */
  private static final long HEAVIEST_SETTLEMENT = 8 * Letter.MAX_WEIGHT;

  private final Host host;
  private final Post post;
  private final Carrier carrier;
  private final Posts shared;
  private final KeyRange allKeys;
  final int mostDelivered;
  final int maxEntryBytes;

  /** The weight of an entry or a page, unless a window allows more. */
  final long heaviestEntry;

  final SendWindows windows;
  private final Map<KeyRange, RelayLane> lanes = new LinkedHashMap<>();

  /** The mark of the letter that each lane has last tried to deliver. Any thread may read it. */
  final Map<KeyRange, Letter> attempted = new ConcurrentHashMap<>();

  /** The marks of the letters that have arrived, and are yet to be settled. */
  final LetterQueue delivered;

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
      SendWindows windows,
      boolean takesBatches,
      int maxEntryBytes) {
    this.host = host;
    this.post = post;
    this.carrier = carrier;
    this.shared = shared;
    this.windows = windows;
    this.maxEntryBytes = maxEntryBytes;
    this.delivered = new LetterQueue(shared.held);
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
    Set<RelayLane> touched = new LinkedHashSet<>();
    // While the lane of all keys scans, any pair may have earlier letters.
    boolean inDoubt = lanes.containsKey(allKeys) && !carrier.rangeOf("").equals(allKeys);
    due.forEach(letter -> touched.add(laneOf(carrier.rangeOf(letter.to())).add(letter, inDoubt)));
    touched.forEach(RelayLane::step);
  }

  /** Ignores all answers from now on. */
  public void close() {
    closed = true;
    shared.backlogs.remove(this);
    delivered.clear();
    lanes.values().forEach(RelayLane::end);
    if (retries != null) {
      retries.close();
    }
  }

  /** Retries leave a quarter of the node's room to healthy letters, and await their settlement. */
  boolean hasRoomForRetries() {
    return !shared.isNearlyFull() && delivered.weight <= 2 * heaviestEntry;
  }

  /** Tells whether the letters of further pairs that go on could overflow a working lane. */
  boolean hasBusyLane() {
    return lanes.values().stream().anyMatch(RelayLane::isBusy);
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

  List<Letter> nextAfter(List<Letter> marks) {
    return post.query(new Packet(Kind.NEXT, marks));
  }

  /**
   * Lets the targets in one partition take first letters that are too old for its floor.
   *
   * @return the verdicts on the resets, each of which is one entry
   */
  List<CompletionStage<Integer>> reopen(List<Letter> marks) {
    List<CompletionStage<Integer>> verdicts = new ArrayList<>();
    for (int from = 0, to = 0; from < marks.size(); from = to) {
      long weight = 0;
      do {
        weight += 2 * marks.get(to++).weight();
      } while (to < marks.size() && weight + 2 * marks.get(to).weight() <= heaviestEntry);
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

  RelayLane laneOf(KeyRange range) {
    return lanes.computeIfAbsent(
        range, keys -> new RelayLane(keys, this, host, post, carrier, shared));
  }

  /** Removes a lane that has nothing left to do. */
  void endLane(KeyRange range) {
    Objects.requireNonNull(lanes.remove(range)).end();
    attempted.remove(range);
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

  void settleSoon(List<Letter> letters) {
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

  void settle() {
    if (settling || delivered.letters.isEmpty()) {
      settleIsDue = settling;
      return;
    }
    settling = true;
    deliveredWeight = 0;
    List<Letter> marks =
        delivered.first(MOST_LETTERS.get(), Math.min(HEAVIEST_SETTLEMENT, maxEntryBytes));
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
}
