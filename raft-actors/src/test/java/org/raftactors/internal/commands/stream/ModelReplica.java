package org.raftactors.internal.commands.stream;

import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.TermRanges;

/** A real {@link LogFeed} on a model of a log that lags, compacts and crashes. */
final class ModelReplica implements FollowedLog {
  static final int PAGE = 4;

  private final StreamWorld world;
  LogFeed feed;
  long base;
  long applied;
  long commit;
  long unknownUpTo;
  boolean cutOff;
  int fetches;
  private int incarnation;

  ModelReplica(StreamWorld world) {
    this.world = world;
    this.feed = new LogFeed(StreamWorld.PARTITION, this, 2);
  }

  void crash() {
    incarnation++;
    feed = new LogFeed(StreamWorld.PARTITION, this, 2);
    applied = base;
    commit = base;
  }

  void applyUpTo(long index) {
    applied = Math.max(applied, index);
    commit = Math.max(commit, applied);
    feed.wake();
  }

  void compact() {
    base = Math.max(base, Math.min(applied, feed.heldFrom(world.now) - 1));
  }

  @Override
  public TermRanges terms() {
    TermRanges terms = TermRanges.startingAt(new LogPosition(base, StreamWorld.term(base)));
    for (long index = base + 1; index <= commit; index++) {
      terms = terms.extend(index, StreamWorld.term(index));
    }
    return terms;
  }

  @Override
  public long generationAt(long index) {
    return 1;
  }

  @Override
  public long commitIndex() {
    return commit;
  }

  @Override
  public long appliedIndex() {
    return applied;
  }

  @Override
  public boolean isCurrent() {
    return !cutOff;
  }

  @Override
  public long knownAfter() {
    return Math.max(base, unknownUpTo);
  }

  /** Like the real table, it knows duplicates only from the base to the applied index. */
  @Override
  public @Nullable FollowedEntry effectOf(LogEntry entry) {
    long index = entry.index();
    boolean duplicate = index > base && index <= applied && !StreamWorld.hasEffect(index);
    List<byte[]> commands = duplicate ? List.of() : List.of(new byte[0]);
    return index <= unknownUpTo
        ? null
        : new FollowedEntry(
            index,
            entry.term(),
            0,
            Collections.nCopies(commands.size(), ""),
            commands,
            generationAt(index),
            Optional.empty(),
            Optional.empty());
  }

  @Override
  public void send(FollowLog request, FollowedPage page) {
    world.answer(request.reader(), page);
  }

  @Override
  public void read(long from, long to, Consumer<List<LogEntry>> found) {
    fetches++;
    List<LogEntry> entries =
        LongStream.rangeClosed(from, to)
            .limit(PAGE)
            .mapToObj(
                index ->
                    new LogEntry(
                        index, StreamWorld.term(index), 0, EntryKind.COMMAND, Payload.EMPTY))
            .toList();
    later(() -> found.accept(world.fails() ? List.of() : entries));
  }

  @Override
  public void confirm(Consumer<Boolean> done) {
    long readIndex = world.committed;
    later(
        () -> {
          boolean success = !cutOff && !world.fails();
          if (success) {
            commit = Math.max(commit, readIndex);
          }
          done.accept(success);
        });
  }

  private void later(Runnable step) {
    int asked = incarnation;
    world.later(
        () -> {
          if (asked == incarnation) {
            step.run();
          }
        });
  }
}
