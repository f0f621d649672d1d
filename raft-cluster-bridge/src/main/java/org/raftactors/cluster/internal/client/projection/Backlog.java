package org.raftactors.cluster.internal.client.projection;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.raftactors.Committed;
import org.raftactors.LogEvent;
import org.raftactors.PartitionId;
import org.raftactors.RangeChange;
import org.raftactors.Token;
import org.raftactors.internal.commands.stream.FollowedCommand;

/**
 * The elements that have arrived from the streams and are not committed yet. It decides which of
 * them may be handled, so that the commands of each key stay in order. Pure; owned by one thread.
 */
final class Backlog {

  /**
   * The content of one commit.
   *
   * @param events the elements that the commit consumes, in the order of their arrival
   * @param after the offset after these elements
   */
  record Batch(List<LogEvent<FollowedCommand>> events, Offset after) {}

  private final int batchSize;

  /** Beyond this size of commands, only partitions without a waiting element may add an element. */
  private final long mostBytes;

  private final List<LogEvent<FollowedCommand>> events = new ArrayList<>();
  private final Map<PartitionId, Integer> counts = new HashMap<>();

  /** Survivors whose last element is an absorption, which may have to wait for its source. */
  private final Set<PartitionId> absorbing = new HashSet<>();

  private long bytes;

  /** The size of the next batch. It is 1 after a failure, and doubles with each success. */
  private int limit;

  Backlog(int batchSize, long mostBytes) {
    this.batchSize = batchSize;
    this.mostBytes = mostBytes;
    this.limit = batchSize;
  }

  /** Makes the next batches small, so that an entry which always fails ends up alone. */
  void narrow() {
    limit = 1;
  }

  /** Returns the time of the oldest waiting command. */
  Optional<Instant> oldest() {
    return entriesOf(events).stream().map(Committed::timestamp).min(Instant::compareTo);
  }

  /** Selects the entries that have commands. */
  static List<Committed<FollowedCommand>> entriesOf(List<LogEvent<FollowedCommand>> events) {
    return events.stream()
        .filter(event -> event instanceof Committed<FollowedCommand>)
        .map(event -> (Committed<FollowedCommand>) event)
        .filter(entry -> !entry.commands().isEmpty())
        .toList();
  }

  /**
   * Tells whether a partition's stream may deliver another element. A partition without a waiting
   * element always may, because the other partitions may be waiting for it.
   */
  boolean hasRoomFor(PartitionId partition) {
    return !has(partition)
        || (!absorbing.contains(partition) && events.size() < 2L * batchSize && bytes < mostBytes);
  }

  boolean has(PartitionId partition) {
    return counts.containsKey(partition);
  }

  void add(LogEvent<FollowedCommand> event) {
    events.add(event);
    counts.merge(event.token().partition(), 1, Integer::sum);
    bytes += sizeOf(event);
    if (isAbsorption(event)) {
      absorbing.add(event.token().partition());
    }
  }

  /** Tells whether all entries of a partition up to a token have been committed. */
  boolean hasReached(Offset offset, Token token) {
    Token at = offset.tokens().get(token.partition());
    Optional<Token> next =
        events.stream()
            .map(LogEvent::token)
            .filter(each -> each.partition().equals(token.partition()))
            .findFirst();
    // A stream leaves out entries without effect, so it may step over the token.
    return at != null
        && (at.index() >= token.index() || (next.isPresent() && isAfter(next.get(), token)));
  }

  private static boolean isAfter(Token one, @Nullable Token other) {
    return other != null
        && one.partition().equals(other.partition())
        && one.index() > other.index();
  }

  /**
   * Chooses the next elements. They stay here until they are {@linkplain #remove removed}.
   *
   * @param stop a token that its partition must not pass, if there is one
   */
  Batch next(Offset offset, @Nullable Token stop) {
    if (events.isEmpty()) {
      return new Batch(List.of(), offset);
    }
    SortedMap<PartitionId, Token> tokens = new TreeMap<>(offset.tokens());
    List<LogEvent<FollowedCommand>> chosen = new ArrayList<>();
    for (int i = 0; i < events.size() && chosen.size() < limit; i++) {
      LogEvent<FollowedCommand> event = events.get(i);
      if (isAfter(event.token(), stop)) {
        continue;
      }
      if (!(event instanceof LogEvent.RangeChanged<FollowedCommand> changed)
          || passes(changed.change(), tokens)) {
        tokens.replace(event.token().partition(), event.token()); // An absorbed source stays out.
        chosen.add(event);
      }
    }
    return new Batch(chosen, offset.with(tokens));
  }

  /** Applies a change to the tokens, unless it is an absorption whose source is not finished. */
  private static boolean passes(RangeChange change, SortedMap<PartitionId, Token> tokens) {
    if (change.kind() == RangeChange.Kind.ABSORBED) {
      Token source = tokens.get(change.other().orElseThrow());
      if (source == null || !change.follows(source)) {
        return false;
      }
      tokens.remove(source.partition());
    }
    change.childStart().ifPresent(start -> tokens.put(start.partition(), start));
    return true;
  }

  /** Forgets the elements of a batch that was committed. */
  void remove(Batch batch) {
    limit = Math.min(batchSize, 2 * limit);
    Set<Token> done = new HashSet<>();
    for (LogEvent<FollowedCommand> event : batch.events()) {
      done.add(event.token());
      counts.computeIfPresent(event.token().partition(), (id, n) -> n == 1 ? null : n - 1);
      bytes -= sizeOf(event);
      if (isAbsorption(event)) {
        absorbing.remove(event.token().partition());
      }
    }
    events.removeIf(event -> done.contains(event.token()));
  }

  void clear() {
    events.clear();
    counts.clear();
    absorbing.clear();
    bytes = 0;
  }

  private static boolean isAbsorption(LogEvent<FollowedCommand> event) {
    return event instanceof LogEvent.RangeChanged<FollowedCommand> changed
        && changed.change().kind() == RangeChange.Kind.ABSORBED;
  }

  private static long sizeOf(LogEvent<FollowedCommand> event) {
    return event instanceof Committed<FollowedCommand> entry
        ? entry.commands().stream().mapToLong(FollowedCommand::size).sum()
        : 0;
  }
}
