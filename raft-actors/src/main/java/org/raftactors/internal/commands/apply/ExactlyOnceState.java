package org.raftactors.internal.commands.apply;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.apache.pekko.annotation.InternalApi;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeyRange;
import org.raftactors.PartitionId;
import org.raftactors.RejectCause;
import org.raftactors.SnapshotView;
import org.raftactors.internal.commands.post.Declined;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.once.DeferredCommands;
import org.raftactors.internal.core.once.EntryRefused;
import org.raftactors.internal.core.once.Envelope;
import org.raftactors.internal.core.once.ExactlyOnceEntry;
import org.raftactors.internal.core.once.ExactlyOnceImage;
import org.raftactors.internal.core.once.ExactlyOnceTable;
import org.raftactors.internal.core.once.Forecast;
import org.raftactors.internal.core.once.NotOwned;
import org.raftactors.internal.core.once.Outcome;
import org.raftactors.internal.core.once.Recorded;
import org.raftactors.internal.core.once.Refusal;
import org.raftactors.internal.core.once.ResultChanges;
import org.raftactors.internal.core.once.ResultMemory;
import org.raftactors.internal.core.once.Verdict;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.Span;
import org.raftactors.internal.support.util.KeySpace;

/**
 * A replica's table of sessions, request ids, tickets and timers, its key range, and the part of
 * the log for which it knows the entries without effect. Belongs to the thread that applies.
 * Durable in snapshots and checkpoints: after a crash it is made again from one, and from the
 * entries after it. The results of these entries may come from a {@link
 * org.raftactors.internal.commands.recording.ResultStore}.
 *
 * <p>It also holds the {@link WriteDigest}, which takes the same ways through snapshots, splits and
 * merges.
 */
@InternalApi
public final class ExactlyOnceState {
  private final PartitionId partition;
  private final ExactlyOnceTable table;
  private long knownAfter;

  /** Index of the last exactly-once entry that was applied, 0 if none is known. */
  private long lastIndex;

  private Fence fence = Fence.INITIAL;
  private @Nullable Span range;
  private WriteDigest writes = WriteDigest.NONE;
  private RefusedEntries refused = new RefusedEntries(0);
  private OptionalLong storedMark = OptionalLong.empty();

  public ExactlyOnceState(
      PartitionId partition, ExactlyOnceTable table, long knownAfter, long lastIndex) {
    this.partition = partition;
    this.table = table;
    this.knownAfter = knownAfter;
    this.lastIndex = lastIndex;
  }

  /**
   * Makes a state that holds nothing.
   *
   * @param partition the partition
   * @param keptResultsBytes bound on the results that it will keep
   * @param index of the last entry that is applied
   * @return the state
   */
  public static ExactlyOnceState empty(PartitionId partition, long keptResultsBytes, long index) {
    return new ExactlyOnceState(
        partition, new ExactlyOnceTable(partition.value(), keptResultsBytes), index, 0);
  }

  public ExactlyOnceState shaped(Fence present, @Nullable Span keys) {
    fence = present;
    range = keys;
    return this;
  }

  /** {@return the key range; empty if no split or merge has changed it} */
  public Optional<Span> range() {
    return Optional.ofNullable(range);
  }

  /**
   * Tells which keys the partition owns until the next split or merge.
   *
   * @param initial gives the range that the partition was created with, which is empty for all
   *     keys; called only if a key is tested, and no split or merge has changed the range
   * @return a test that later changes of this state do not affect
   */
  public Predicate<String> ownedKeys(Supplier<Optional<KeyRange>> initial) {
    Span present = range;
    return key ->
        present != null
            ? KeyRange.of(present).contains(key)
            : initial.get().map(keys -> keys.contains(key)).orElse(true);
  }

  /**
   * Describes a key that the state machine has refused.
   *
   * @param initial as for {@link #ownedKeys}
   */
  public NotOwned notOwned(String key, Supplier<Optional<KeyRange>> initial) {
    KeySpace space =
        range().map(KeyRange::of).or(initial).map(KeyRange::space).orElseGet(() -> new KeySpace(1));
    return new NotOwned(partition.value(), space.position(key));
  }

  /** Returns the digest of what the commands have written. */
  public WriteDigest writes() {
    return writes;
  }

  /** Notes the hash of what the commands of the present entry have written. */
  public void wrote(LogEntry entry, long hash) {
    writes = writes.wrote(partition.value(), entry.index(), hash);
  }

  /** Notes that the state machine has refused the present entry. */
  public void refused(LogEntry entry, Refusal reason) {
    writes = writes.refused(partition.value(), entry.index());
    refused.add(entry.index(), reason.code());
    if (entry.kind() != EntryKind.HOSTED) { // the table has noted an exactly-once entry
      table.skip(entry);
    }
  }

  /** Notes that the present entry had no effect, and that the table has no record of it. */
  public void declined(LogEntry entry) {
    writes = writes.refused(partition.value(), entry.index());
    refused.addDeclined(entry.index());
    table.skip(entry);
  }

  /** Notes that the state machine has taken over the state of a merge's source. */
  public void tookOver(ExactlyOnceState source) {
    writes = writes.absorbed(source.writes);
  }

  /** Returns what a state machine with storage of its own keeps. It shares the refused entries. */
  public StoredDigest toStore(LogEntry last, OptionalLong entries) {
    return new StoredDigest(
        last.term(), entries, writes, refused, OptionalLong.of(EntryMark.of(last)), 0);
  }

  /** Takes over the digest of a state machine that is ahead, before its entries are replayed. */
  public void adopt(StoredDigest stored) {
    writes = stored.writes();
    refused = stored.refused();
    storedMark = stored.mark();
  }

  /** Takes over the digest and the refused entries of another state of the same replica. */
  public void adopt(ExactlyOnceState other) {
    writes = other.writes;
    refused = other.refused;
    storedMark = other.storedMark;
  }

  /** Returns the {@link EntryMark} of the digest that was adopted at the start. */
  public OptionalLong storedMark() {
    return storedMark;
  }

  /**
   * Tells whether a {@link #replay} of the entries after an index would know each refused entry.
   */
  public boolean knowsRefusalsAfter(long index) {
    return refused.completeAfter() <= index;
  }

  public ExactlyOnceState startingWith(WriteDigest first) {
    writes = first;
    refused = new RefusedEntries(first.lastRefused());
    return this;
  }

  /** {@return the fence at the last entry} */
  public Fence fence() {
    return fence;
  }

  /**
   * Follows an entry that is no exactly-once entry. A new generation closes the lanes. Time stands
   * still behind a seal, so all snapshots of a sealed partition hold the same state.
   *
   * @param entry the next entry
   */
  public void pass(LogEntry entry) {
    if (!fence.sealed()) {
      table.pass(entry.timestampMillis());
    }
    if (entry.kind() == EntryKind.CONFIGURATION && !entry.configuration().fence().equals(fence)) {
      fence = entry.configuration().fence();
      table.closeLanes();
    }
  }

  /**
   * Gives away all that belongs to the keys of a child.
   *
   * @param split of the entry that has just {@linkplain #pass passed}
   * @param seedIndex index that the child's log begins with
   * @return the child's state
   */
  public ExactlyOnceState split(Attachment.Split split, long seedIndex) {
    ExactlyOnceTable moved = table.split(split.child(), KeyRange.of(split.moved())::contains);
    range = split.kept();
    return new ExactlyOnceState(
            new PartitionId(split.child()), moved, seedIndex, isUsed() ? seedIndex : 0)
        .shaped(fence, split.moved())
        .startingWith(writes.forChild());
  }

  /**
   * Takes over the state of a sealed partition.
   *
   * @param entry the entry that has just {@linkplain #pass passed}
   * @param absorb its attachment
   * @param source from a snapshot of that partition
   */
  public void absorb(LogEntry entry, Attachment.Absorb absorb, ExactlyOnceState source) {
    table.merge(source.table, entry.timestampMillis());
    range = MergedRange.widened(partition, range, absorb.absorbed());
    if (source.isUsed()) {
      lastIndex = entry.index();
    }
  }

  /**
   * Applies an exactly-once entry. If the machine throws anything but {@link Declined}, this state
   * must not be used for more.
   *
   * @param entry the next entry
   * @param machine gets its commands, if they count
   * @param <X> the failure of the machine
   * @return the answer for its proposer
   * @throws X if the machine does
   */
  public <X extends Exception> Outcome apply(LogEntry entry, ExactlyOnceTable.Machine<X> machine)
      throws X {
    lastIndex = entry.index();
    return table.apply(entry, machine);
  }

  /**
   * Applies an entry with a record.
   *
   * @return null if the request needs no verdict, and must now be applied like a bare request
   */
  public <R> @Nullable Applied<R> applyRecorded(
      LogEntry entry, Recorded record, RecordedStep.Rows rows) {
    boolean isVoid = writes.lastRefused() >= entry.index() - record.placeInRound();
    RecordedStep<R> step = begin(entry, record, isVoid, rows);
    if (step == null) {
      return null;
    }
    Applied<R> answer = step.apply(log());
    if (!step.wasAdmitted() && record.verdict() != Verdict.Empty.NOT_RUN) {
      declined(entry);
    }
    return answer;
  }

  private <R> @Nullable RecordedStep<R> begin(
      LogEntry entry, Recorded record, boolean isVoid, RecordedStep.Rows rows) {
    lastIndex = entry.index();
    if (record.dropped() != 0) {
      table.dropIds(record.dropped());
      rows.changeIds(ids -> ids.drop(record.dropped()));
    }
    return record.verdict() == Verdict.Empty.PASSED
        ? null
        : new RecordedStep<>(table, partition.value(), entry, record, isVoid, rows);
  }

  /** Begins the forecast for entries that follow at once, and all have the given time. */
  public Forecast forecast(long millis) {
    return table.forecast(millis);
  }

  /** Returns a number that stands for the partition and its generation in the rows of ids. */
  public long log() {
    return (partition.value() << Integer.SIZE) ^ fence.generation();
  }

  /**
   * Follows an entry of any kind that the state machine has applied before a restart. The state
   * machine's storage may have kept its result.
   *
   * @param entry the next entry
   * @param result the encoded result, or null if it is lost
   */
  public void replay(LogEntry entry, byte @Nullable [] result) {
    OptionalLong refusal = refused.codeAt(entry.index());
    // The digest is ahead of this entry, so only the list can tell whether a record was void.
    Recorded record = Recorded.of(entry);
    RecordedStep<?> step =
        record == null
            ? null
            : begin(entry, record, refused.isDeclined(entry.index()), new RecordedStep.Rows() {});
    if (step != null) {
      step.apply(log());
      if (refused.isDeclined(entry.index())) {
        table.skip(entry);
      }
    } else if (refused.isDeclined(entry.index())) {
      replayDeclined(entry);
    } else if (entry.kind() != EntryKind.HOSTED) {
      pass(entry);
      refusal.ifPresent(code -> table.skip(entry));
    } else if (refusal.isPresent()) {
      apply(
          entry,
          hosted -> {
            throw new EntryRefused(Refusal.decode(partition.value(), refusal.getAsLong()));
          });
    } else if (result != null) {
      apply(entry, hosted -> result);
    } else {
      lastIndex = entry.index();
      table.replay(entry);
    }
  }

  private void replayDeclined(LogEntry entry) {
    table.skip(entry);
    if (entry.kind() != EntryKind.HOSTED) {
      pass(entry);
      return;
    }
    try {
      apply(
          entry,
          hosted -> {
            throw new Declined(RejectCause.MESSAGE_BACKLOG_FULL);
          });
    } catch (Declined expected) {
      // The table has stopped at the same point as when the entry was applied.
    }
  }

  /** Returns a checkpoint that shares the table, so it must be encoded before the next entry. */
  public ExactlyOnceCheckpoint checkpoint(LogPosition position) {
    return new ExactlyOnceCheckpoint(position, table, knownAfter, lastIndex);
  }

  /** Returns the state at a later checkpoint with the same fence. It has no digest yet. */
  public ExactlyOnceState with(ExactlyOnceCheckpoint later) {
    return new ExactlyOnceState(partition, later.table(), later.knownAfter(), later.lastIndex())
        .shaped(fence, range);
  }

  /** Estimates the memory of the table, with its results. */
  public long estimatedBytes() {
    return table.estimatedBytes();
  }

  /** {@return the changes of the kept results since the previous call} */
  public ResultChanges takeResultChanges() {
    return table.takeResultChanges();
  }

  /**
   * Forgets which entries had no effect, up to the durable base of the log.
   *
   * @param index of that base
   */
  public void compactedTo(long index) {
    knownAfter = Math.max(knownAfter, index);
    table.forgetSkipped(index);
    refused.forgetThrough(index);
  }

  /**
   * Drops large and old results beyond the allowance of a memory. No decision depends on them.
   *
   * @return the encoded size of the results that stay, which the memory now holds
   */
  public long trimResults(ResultMemory memory) {
    long kept = table.trimResults(memory.allowance());
    memory.hold(kept);
    return kept;
  }

  /** Drops all results of a state that is about to be replaced. */
  public void dropResults() {
    table.trimResults(0);
  }

  /** {@return true if there is no session, request id, ticket or timer that time could end} */
  public boolean holdsNothing() {
    return table.image().isEmpty();
  }

  /** {@return true if an exactly-once entry has gone into this state} */
  public boolean isUsed() {
    return lastIndex > 0;
  }

  /**
   * Puts the command of an open ticket into the decision to commit it.
   *
   * @param decision as its proposer sent it
   * @return the decision for the log
   */
  public ExactlyOnceEntry.Decide complete(ExactlyOnceEntry.Decide decision) {
    return table.complete(decision);
  }

  /**
   * Finds the requests that retry a recorded request, or cancel a pending timer.
   *
   * @param requests requests with an id, or for a ticket or a timer
   * @return the answer for each
   */
  public List<Boolean> knows(List<Envelope> requests) {
    return requests.stream().map(table::knows).toList();
  }

  /**
   * Makes the entries for the timers that are due at a time of the log, the earliest first.
   *
   * @param logMillis that time
   * @param maxCount bound on their number
   * @param maxBytes bound on their commands, which the first may exceed
   * @return perhaps none
   */
  public List<ExactlyOnceEntry.Fire> due(long logMillis, int maxCount, long maxBytes) {
    return table.due(logMillis, maxCount, maxBytes);
  }

  /**
   * Leaves a timer pending, but does not count it as due at this replica for up to a minute.
   *
   * @param timer as {@link #due} has given it
   */
  public void setAside(ExactlyOnceEntry.Fire timer) {
    table.setAside(timer);
  }

  public boolean hasDeferred() {
    return table.hasDeferred();
  }

  public @Nullable DeferredCommands deferredFrom(byte[] place, boolean inclusive) {
    return table.deferredFrom(place, inclusive);
  }

  /** {@return the part that other threads may see, as of now} */
  public ExactlyOnceProgress progress() {
    return new ExactlyOnceProgress(
        table.skipped(),
        knownAfter,
        table.nextDueMillis(),
        table.timersAside(),
        table.usage(),
        table.expiry(),
        table.idRowsMillis());
  }

  /**
   * Adds this state, as it is now, to a view for {@code Snapshots.write}. Nothing is added if the
   * table is empty, the range has never changed, and no exactly-once entry can be read from the log
   * any more.
   *
   * @param machine the view of the state machine at the same index
   * @return a view that closes the given one
   */
  public SnapshotView addTo(SnapshotView machine) {
    return view(table.image(), machine);
  }

  /** The same for a recovered replica, which goes on with this log. */
  public SnapshotView addForRecoveryTo(SnapshotView machine) {
    return view(table.image().forRecovery(), machine);
  }

  /** The same for a cluster that begins with a backup, and has neither its sessions nor its log. */
  public SnapshotView addWithoutSessionsTo(SnapshotView machine, long index) {
    compactedTo(index);
    return view(table.image().forRestoredBackup(), machine);
  }

  private SnapshotView view(ExactlyOnceImage image, SnapshotView machine) {
    SnapshotView content =
        image.isEmpty() && lastIndex <= knownAfter && range == null
            ? machine
            : new ExactlyOnceView(image, knownAfter, lastIndex, range, machine);
    return writes.hasBegun() ? new DigestedView(writes, content) : content;
  }
}
