package org.raftactors.internal.commands.stream;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.ForeignTokenException;
import org.raftactors.LogCompactedException;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.TooManyReadersException;
import org.raftactors.internal.commands.stream.FollowLog.Kind;
import org.raftactors.internal.commands.stream.FollowedPage.Outcome;
import org.raftactors.internal.support.util.BackOff;

/**
 * The consumer's side of a stream: a position, one page of entries, and one open request. Messages
 * may be lost, repeated and reordered. Owned by one thread; nothing is durable.
 *
 * <p>A replica that has served is asked to answer when it has a new entry. After a silence it is
 * asked to answer at once. If it refuses or stays silent, the others are tried, in rounds. A page
 * that comes late is still taken, and lengthens the wait, so that copies do not congest a slow
 * link.
 *
 * @param <A> addresses of replicas
 */
public final class LogCursor<A> {
  /** The usual wait for an answer, and the interval at which a hold is renewed. */
  static final long PATIENCE = Duration.ofSeconds(5).toNanos();

  /** Time in which a replica with a longer log may come back, before compaction is reported. */
  static final long GRACE = 2 * PATIENCE;

  /** The longest wait on a slow link. A hold must outlast it. */
  private static final long MOST_PATIENCE = 5 * PATIENCE;

  private static final int MAX_UNANSWERED = 32;

  private record Request<A>(A replica, long sentAt) {}

  /**
   * The way to the replicas.
   *
   * @param <A> addresses of replicas
   */
  public interface Transport<A> {
    /** {@return the present replicas, the preferred one first} */
    List<A> replicas();

    /**
     * Sends a {@link FollowLog}. The answer comes after this call has returned.
     *
     * @param replica the receiver
     * @param number of the request
     * @param kind of the request
     * @param after position of the stream
     */
    void send(A replica, long number, Kind kind, Optional<Token> after);
  }

  private final PartitionId partition;
  private final Transport<A> transport;
  private final Queue<FollowedEntry> page = new ArrayDeque<>();

  /** Answers of the replicas that were tried in this round. */
  private final Map<A, FollowedPage> refusals = new LinkedHashMap<>();

  /** End of the last page. */
  private Optional<Token> position;

  /** The replica that served last, and so holds the log. */
  private @Nullable A holder;

  /**
   * Replicas that were asked and not released since. One that has refused may hold the log, too.
   */
  private final Set<A> holding = new LinkedHashSet<>();

  /** Receiver of the open request, null if there is none. */
  private @Nullable A asked;

  /** The unanswered requests for the page after {@link #position}, by their numbers. */
  private final NavigableMap<Long, Request<A>> unanswered = new TreeMap<>();

  private long patience = PATIENCE;
  private boolean mayAwait;
  private long number;
  private long deadline;
  private BackOff backOff = BackOff.of(Duration.ofMillis(20), Duration.ofSeconds(1));
  private OptionalLong compactedSince = OptionalLong.empty();

  /**
   * A cursor that begins with the first {@link #advance}.
   *
   * @param partition the partition
   * @param after position to begin behind; empty for the end of the committed log
   * @param transport the way to the replicas
   * @param now monotonic nanoseconds
   */
  public LogCursor(PartitionId partition, Optional<Token> after, Transport<A> transport, long now) {
    this.partition = partition;
    this.position = after;
    this.transport = transport;
    this.deadline = now;
  }

  /** {@return the time at which {@link #advance} has something to do; any call may change it} */
  public long deadline() {
    return deadline;
  }

  /** {@return true if several rounds have found no replica that serves} */
  public boolean isStalled() {
    return backOff.isLongest();
  }

  /** {@return the end of the last page, which may come after the last entry that had an effect} */
  public Optional<Token> position() {
    return position;
  }

  /**
   * Takes the next entry.
   *
   * @param now monotonic nanoseconds
   * @return null if none has arrived
   */
  public @Nullable FollowedEntry poll(long now) {
    FollowedEntry entry = page.poll();
    if (entry != null && page.isEmpty()) {
      deadline = now;
    }
    return entry;
  }

  /**
   * Sends the request that is due, if any.
   *
   * @param now monotonic nanoseconds
   * @throws org.raftactors.LogStreamException if the stream cannot go on
   */
  public void advance(long now) {
    if (now - deadline < 0) {
      return;
    }
    deadline = now + PATIENCE;
    if (!page.isEmpty()) {
      tell(holder, Kind.HOLD);
      return;
    }
    if (asked != null) {
      if (!mayAwait) {
        refusals.put(asked, FollowedPage.unavailable(number));
      }
      mayAwait = false;
    }
    asked = choose();
    if (asked == null) {
      endRound(now);
    } else {
      mayAwait &= asked.equals(holder);
      holding.add(asked);
      tell(asked, mayAwait ? Kind.AWAIT : Kind.READ);
      deadline = now + patience;
      unanswered.put(number, new Request<>(asked, now));
      if (unanswered.size() > MAX_UNANSWERED) {
        unanswered.pollFirstEntry();
      }
    }
  }

  private @Nullable A choose() {
    A chosen = null;
    for (A replica : transport.replicas()) {
      if (!refusals.containsKey(replica) && (chosen == null || replica.equals(holder))) {
        chosen = replica;
      }
    }
    return chosen;
  }

  private void endRound(long now) {
    boolean allAnswered = refused(Outcome.UNAVAILABLE).findAny().isEmpty();
    boolean busy = refused(Outcome.BUSY).findAny().isPresent();
    if (busy && allAnswered) {
      throw new TooManyReadersException(partition);
    }
    Optional<FollowedPage> longest =
        refused(Outcome.COMPACTED).min(Comparator.comparingLong(FollowedPage::index));
    if (longest.isPresent() && !busy) {
      compactedSince = OptionalLong.of(compactedSince.orElse(now));
      if (allAnswered || now - compactedSince.getAsLong() >= GRACE) {
        throw new LogCompactedException(position.orElseThrow(), endOf(longest.get()));
      }
    }
    refusals.clear();
    deadline = now + backOff.pause();
    backOff = backOff.doubled();
  }

  private Stream<FollowedPage> refused(Outcome outcome) {
    return refusals.values().stream().filter(each -> each.outcome() == outcome);
  }

  /**
   * Takes an answer.
   *
   * @param answer to any request of this cursor
   * @param now monotonic nanoseconds
   * @throws ForeignTokenException if the position is of another history
   */
  public void answered(FollowedPage answer, long now) {
    Request<A> request = unanswered.remove(answer.number());
    boolean isLate = asked == null || answer.number() != number;
    if (request == null || (isLate && answer.outcome() != Outcome.READ)) {
      return;
    }
    // The time of an answer that was awaited includes the wait for a new entry.
    long most = isLate || !mayAwait ? MOST_PATIENCE : patience;
    patience = Math.max(PATIENCE, Math.min(most, 2 * (now - request.sentAt())));
    A replica = request.replica();
    asked = null;
    mayAwait = answer.outcome() == Outcome.READ;
    switch (answer.outcome()) {
      case READ -> served(replica, answer);
      case FOREIGN -> throw new ForeignTokenException(position.orElseThrow());
      default -> refusals.put(replica, answer);
    }
    deadline = page.isEmpty() ? now : now + PATIENCE;
  }

  private void served(A replica, FollowedPage answer) {
    unanswered.clear();
    page.addAll(answer.entries());
    position = Optional.of(endOf(answer));
    holding.remove(replica);
    release();
    holding.add(replica);
    holder = replica;
    refusals.clear();
    backOff = backOff.reset();
    compactedSince = OptionalLong.empty();
  }

  private Token endOf(FollowedPage answer) {
    long generation = Math.max(answer.generation(), 1);
    return new Token(partition, generation, answer.term(), answer.index());
  }

  /** Releases the log. A hold that this does not reach expires. */
  public void close() {
    release();
  }

  private void release() {
    holding.forEach(replica -> tell(replica, Kind.RELEASE));
    holding.clear();
  }

  private void tell(@Nullable A replica, Kind kind) {
    if (replica != null) {
      transport.send(replica, ++number, kind, position);
    }
  }
}
