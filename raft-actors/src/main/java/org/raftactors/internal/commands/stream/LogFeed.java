package org.raftactors.internal.commands.stream;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.internal.commands.stream.FollowedPage.Outcome;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.TermRanges;
import org.raftactors.internal.core.membership.Fence;

/**
 * The replica's side of streams: answers each {@link FollowLog}, and knows the log that readers
 * hold. Owned by one incarnation of the replica. Nothing is durable: after a crash, cursors ask
 * again. A reader costs one request and at most one page that is being read.
 */
public final class LogFeed {
  /** Time for which a request holds the log. A cursor asks several times within it. */
  static final long HOLD = 6 * LogCursor.PATIENCE;

  /** Begins the names of the readers of projections, which have places of their own. */
  public static final String OF_A_PROJECTION = "projection ";

  private static final class Reader {
    @Nullable FollowLog open;
    long heldFrom = Long.MAX_VALUE;
    long expiresAt;
    boolean reading;
  }

  private final PartitionId partition;
  private final FollowedLog log;
  private final int maxReaders;
  private final Map<String, Reader> readers = new LinkedHashMap<>();
  private long announcedIndex;

  /**
   * A feed without readers.
   *
   * @param partition of the replica
   * @param log of the replica
   * @param maxReaders number of streams that it serves at a time; projections get as many places
   */
  public LogFeed(PartitionId partition, FollowedLog log, int maxReaders) {
    this.partition = partition;
    this.log = log;
    this.maxReaders = maxReaders;
  }

  /**
   * The position before the first entry.
   *
   * @param partition any partition
   * @return its token
   */
  public static Token start(PartitionId partition) {
    return new Token(partition, Fence.INITIAL.generation(), 0, 0);
  }

  /**
   * Handles a request.
   *
   * @param request of a cursor
   * @param now monotonic nanoseconds
   */
  public void receive(FollowLog request, long now) {
    Reader reader = admit(request.reader(), now);
    if (reader == null) {
      reply(request, Outcome.BUSY, LogPosition.ZERO, List.of());
      return;
    }
    reader.open = request.wantsAnswer() ? request : null;
    long hold = request.holdMillis() > 0 ? request.holdMillis() * 1_000_000 : HOLD;
    reader.expiresAt = request.kind() == FollowLog.Kind.RELEASE ? now : now + hold;
    Token after = request.after().orElse(null);
    reader.heldFrom =
        1 + (after == null ? log.commitIndex() : Math.min(after.index(), log.commitIndex()));
    if (!request.wantsAnswer()) {
      return;
    }
    if (after == null || after.index() > log.commitIndex()) {
      log.confirm(success -> confirmed(reader, request, success));
    } else {
      serve(reader);
    }
  }

  private @Nullable Reader admit(String name, long now) {
    Reader reader = readers.get(name);
    if (reader == null) {
      expire(now);
      if (readers.keySet().stream().filter(it -> isOfProjection(it) == isOfProjection(name)).count()
          < maxReaders) {
        reader = new Reader();
        readers.put(name, reader);
      }
    }
    return reader;
  }

  private static boolean isOfProjection(String reader) {
    return reader.startsWith(OF_A_PROJECTION);
  }

  /** Frees the places of readers whose hold has ended. */
  private void expire(long now) {
    readers
        .values()
        .removeIf(
            reader ->
                !reader.reading
                    && (now - reader.expiresAt >= 0 || reader.heldFrom == Long.MAX_VALUE));
  }

  /** Tells a replica that lagged from a token that lies beyond everything committed. */
  private void confirmed(Reader reader, FollowLog request, boolean success) {
    if (!request.equals(reader.open)) {
      return; // a later request may name an entry that was committed after this confirmation
    }
    Token after = request.after().orElse(null);
    if (!success) {
      answer(reader, Outcome.UNAVAILABLE, LogPosition.ZERO);
    } else if (after == null) {
      answer(reader, Outcome.READ, positionAt(log.commitIndex()));
    } else if (after.index() > log.commitIndex()) {
      dismiss(reader, Outcome.FOREIGN, LogPosition.ZERO);
    } else {
      serve(reader);
    }
  }

  /** Tells whether any stream follows the log here. */
  public boolean hasReaders() {
    return !readers.isEmpty();
  }

  /** Serves the waiting readers if more was applied. Called after each step of the replica. */
  public void wake() {
    if (log.appliedIndex() != announcedIndex) {
      announcedIndex = log.appliedIndex();
      if (!readers.isEmpty()) {
        readers.values().forEach(this::serve);
      }
    }
  }

  private void serve(Reader reader) {
    FollowLog request = reader.open;
    Token after = request == null ? null : request.after().orElse(null);
    if (request == null || after == null || reader.reading || after.index() > log.commitIndex()) {
      return;
    }
    if (isForeign(after)) {
      dismiss(reader, Outcome.FOREIGN, LogPosition.ZERO);
    } else if (after.index() < log.terms().baseIndex()) {
      dismiss(reader, Outcome.COMPACTED, positionAt(log.terms().baseIndex()));
    } else if (after.index() < log.appliedIndex()) {
      reader.reading = true;
      log.read(after.index() + 1, log.appliedIndex(), entries -> found(reader, after, entries));
    } else if (request.kind() == FollowLog.Kind.READ) {
      Outcome outcome = log.isCurrent() ? Outcome.READ : Outcome.UNAVAILABLE;
      answer(reader, outcome, positionAt(after.index()));
    }
  }

  /** Judges a token up to the commit index. Below the base, only the order of terms is known. */
  private boolean isForeign(Token token) {
    if (token.index() < 0
        || !token.partition().equals(partition)
        || token.generation() < 1
        || token.generation() > log.generationAt(token.index())) {
      return true;
    }
    TermRanges terms = log.terms();
    return token.index() < terms.baseIndex()
        ? token.term() > terms.termAt(terms.baseIndex())
        : token.term() != terms.termAt(token.index());
  }

  private void found(Reader reader, Token after, List<LogEntry> entries) {
    reader.reading = false;
    FollowLog request = reader.open;
    // The reader may have moved meanwhile, or a compaction may have passed it.
    if (request == null
        || !request.after().equals(Optional.of(after))
        || after.index() < log.terms().baseIndex()) {
      serve(reader);
    } else if (entries.isEmpty()) {
      answer(reader, Outcome.UNAVAILABLE, LogPosition.ZERO);
    } else {
      send(reader, request, AppliedRange.of(log, entries, request.outcomes()));
    }
  }

  private void send(Reader reader, FollowLog request, @Nullable AppliedRange range) {
    if (range == null) {
      dismiss(reader, Outcome.COMPACTED, positionAt(log.knownAfter()));
    } else {
      reader.open = null;
      reply(request, Outcome.READ, range.end(), range.effects());
    }
  }

  private LogPosition positionAt(long index) {
    return new LogPosition(index, log.terms().termAt(index));
  }

  private void dismiss(Reader reader, Outcome outcome, LogPosition position) {
    reader.heldFrom = Long.MAX_VALUE;
    answer(reader, outcome, position);
  }

  private void answer(Reader reader, Outcome outcome, LogPosition end) {
    FollowLog request = reader.open;
    reader.open = null;
    if (request != null) {
      reply(request, outcome, end, List.of());
    }
  }

  private void reply(
      FollowLog request, Outcome outcome, LogPosition end, List<FollowedEntry> entries) {
    if (request.wantsAnswer()) {
      long generation = log.generationAt(end.index());
      log.send(
          request,
          new FollowedPage(
              request.number(), outcome, end.index(), end.term(), entries, generation));
    }
  }

  /**
   * The log that readers hold.
   *
   * @param now monotonic nanoseconds
   * @return its lowest index, {@link Long#MAX_VALUE} if they hold none
   */
  public long heldFrom(long now) {
    expire(now);
    return readers.values().stream().mapToLong(each -> each.heldFrom).min().orElse(Long.MAX_VALUE);
  }

  /** Refuses the open requests, since the incarnation ends. */
  public void stop() {
    for (Reader reader : readers.values()) {
      answer(reader, Outcome.UNAVAILABLE, LogPosition.ZERO);
    }
    readers.clear();
  }
}
