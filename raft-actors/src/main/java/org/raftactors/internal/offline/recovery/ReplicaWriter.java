package org.raftactors.internal.offline.recovery;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import org.apache.pekko.actor.typed.ActorSystem;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionSettings;
import org.raftactors.ReplicaSpec;
import org.raftactors.SnapshotView;
import org.raftactors.internal.commands.apply.AppliedDigest;
import org.raftactors.internal.commands.snapshot.ForeignSnapshot;
import org.raftactors.internal.commands.snapshot.SnapshotHeader;
import org.raftactors.internal.commands.snapshot.SnapshotInfo;
import org.raftactors.internal.commands.snapshot.Snapshots;
import org.raftactors.internal.core.log.EntryKind;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.LogPosition;
import org.raftactors.internal.core.log.Payload;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.membership.Configuration;
import org.raftactors.internal.core.membership.ConfigurationFormat;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.core.reshape.Attachment;
import org.raftactors.internal.core.reshape.AttachmentFormat;
import org.raftactors.internal.core.step.StepBound;
import org.raftactors.internal.core.write.HardState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.snapshot.SnapshotStore;

/**
 * Writes the journal and the snapshot of a replica that has never run: the log that it would have
 * if it had always had its first members, and an empty entry of a new term behind it. Blocks. A
 * crash leaves a part, which must not be started. The journal comes first, so that such a part can
 * be found.
 */
public final class ReplicaWriter {

  private static final StepBound EVENT_BYTES =
      new StepBound("bytes in an event of a recovered log", 1 << 20, 1);

  private final ActorSystem<?> system;
  private final PartitionSettings settings;
  private final ReplicaSpec spec;
  private final long term;

  /**
   * Prepares the writing.
   *
   * @param system actor system of the journal
   * @param settings of the partition
   * @param spec the new replica
   * @param term that it is in, not below that of any of its entries
   */
  public ReplicaWriter(
      ActorSystem<?> system, PartitionSettings settings, ReplicaSpec spec, long term) {
    this.system = system;
    this.settings = settings;
    this.spec = spec;
    this.term = term;
  }

  /**
   * Writes a copy of another replica, with the same indexes, terms and times.
   *
   * @param source the other replica, which stays as it is
   * @param log its usable part
   * @param entries stands at the first entry of that
   * @param range that it goes on with
   * @throws IOException if something cannot be read or written
   */
  public void copy(ReplicaSpec source, UsableLog log, EntrySpool entries, NewRange range)
      throws IOException {
    SnapshotBase base = new SnapshotBase(log.start(), members().withFence(log.firstFence()));
    long undoneFrom = undoneFrom(log, range);
    try (JournalAppender journal = newJournal()) {
      LogPosition previous = log.start();
      while (previous.index() < log.last().index()) {
        List<LogEntry> batch = new ArrayList<>();
        long bytes = 0;
        for (long index = previous.index() + 1;
            index <= log.last().index() && bytes < EVENT_BYTES.get();
            index++) {
          LogEntry entry = withOwnMembers(entries.next(index), index >= undoneFrom);
          batch.add(entry);
          bytes += entry.sizeBytes();
        }
        journal.append(event(base, previous, batch));
        previous = batch.get(batch.size() - 1).position();
      }
      Written end = end(base, previous, log.lastMillis(), log.lastFence(), range);
      journal.append(
          log.snapshot().filter(SnapshotInfo::hosted).isPresent() ? end.onExactlyOnceBase() : end);
    }
    if (log.snapshot().isPresent()) {
      String name = log.snapshot().get().name();
      try (SnapshotStore.Content content = Snapshots.openOne(system, settings, source, name)) {
        ForeignSnapshot old = ForeignSnapshot.open(name, content);
        writeSnapshot(base, old.header().timestampMillis(), old.header().digest(), old.copy());
      }
    }
  }

  /**
   * Writes a replica whose log begins at a snapshot of the same partition.
   *
   * @param snapshot of which only the header has been read
   * @param range that it goes on with
   * @throws IOException if something cannot be read or written
   */
  public void copy(ForeignSnapshot snapshot, NewRange range) throws IOException {
    SnapshotHeader old = snapshot.header();
    Fence fence = old.base().configuration().fence();
    SnapshotBase base = new SnapshotBase(old.base().position(), members().withFence(fence));
    try (JournalAppender journal = newJournal()) {
      journal.append(
          end(base, base.position(), old.timestampMillis(), fence, range).onExactlyOnceBase());
    }
    writeSnapshot(base, old.timestampMillis(), old.digest(), snapshot.copy());
  }

  /** Returns the index from which splits are undone; one that no entry has if none is. */
  private static long undoneFrom(UsableLog log, NewRange range) {
    return log.fenceChanges().stream()
        .filter(
            entry ->
                Attachment.of(entry) instanceof Attachment.Split split
                    && split.child() == range.undoneChild())
        .mapToLong(LogEntry::index)
        .findFirst()
        .orElse(Long.MAX_VALUE);
  }

  private LogEntry withOwnMembers(LogEntry entry, boolean undoesSplit) {
    if (entry.kind() != EntryKind.CONFIGURATION) {
      return entry;
    }
    Attachment attachment = Attachment.of(entry);
    if (attachment instanceof Attachment.Split split) {
      attachment =
          undoesSplit
              ? null
              : new Attachment.Split(
                  split.plan(),
                  split.child(),
                  split.kept(),
                  split.moved(),
                  spec.initialVoters(),
                  spec.initialLearners());
    }
    return fencing(
        entry.position(), entry.timestampMillis(), entry.configuration().fence(), attachment);
  }

  private LogEntry fencing(
      LogPosition at, long millis, Fence fence, @Nullable Attachment attachment) {
    byte[] bytes =
        ConfigurationFormat.writeEntry(
            members().withFence(fence), AttachmentFormat.write(attachment));
    return new LogEntry(at.index(), at.term(), millis, EntryKind.CONFIGURATION, Payload.of(bytes));
  }

  /**
   * Writes the journal of a replica that has its snapshot already. May be repeated after a crash.
   *
   * @param snapshot durable in the replica's store
   * @param withEntry true to put an empty entry of the snapshot's next term behind it
   * @throws IOException if the journal cannot be written
   */
  public void standOn(SnapshotInfo snapshot, boolean withEntry) throws IOException {
    try (JournalAppender journal = new JournalAppender(system, settings, spec.persistenceId())) {
      if (journal.foundEvents() == 0) {
        LogPosition at = snapshot.position();
        long millis = snapshot.header().timestampMillis();
        var empty =
            new LogEntry(at.index() + 1, at.term() + 1, millis, EntryKind.NO_OP, Payload.EMPTY);
        Written end = event(snapshot.header().base(), at, withEntry ? List.of(empty) : List.of());
        journal.append(snapshot.hosted() ? end.onExactlyOnceBase() : end);
      }
    }
  }

  /**
   * Writes a replica without a state.
   *
   * @param range that it begins with
   * @throws IOException if it cannot be written
   */
  public void empty(NewRange range) throws IOException {
    try (JournalAppender journal = newJournal()) {
      journal.append(end(baseAt(LogPosition.ZERO), LogPosition.ZERO, 0, Fence.INITIAL, range));
    }
  }

  /**
   * Writes a replica with a given state. Several replicas of a partition may be given the same.
   *
   * @param state as its state machine writes it into a snapshot
   * @throws IOException if it cannot be written
   */
  public void withState(byte[] state) throws IOException {
    SnapshotBase base = baseAt(new LogPosition(1, term));
    try (JournalAppender journal = newJournal()) {
      journal.append(end(base, base.position(), 0));
    }
    writeSnapshot(base, 0, AppliedDigest.empty().value(), out -> out.write(state));
  }

  private JournalAppender newJournal() throws IOException {
    JournalAppender journal = new JournalAppender(system, settings, spec.persistenceId());
    if (journal.foundEvents() > 0) {
      journal.close();
      throw new IOException("journal " + spec.persistenceId() + " exists already");
    }
    return journal;
  }

  private SnapshotBase baseAt(LogPosition position) {
    return new SnapshotBase(position, members());
  }

  private Configuration members() {
    return new Configuration(spec.initialVoters(), spec.initialLearners());
  }

  /** Ends a log with the entries that lead from its fence to its new range. */
  private Written end(
      SnapshotBase base, LogPosition last, long millis, Fence fence, NewRange range) {
    if (fence.admits(range.generation())) {
      return end(base, last, millis);
    }
    List<LogEntry> entries = new ArrayList<>();
    int cuts = range.cuts().size();
    for (int i = 0; i <= cuts; i++) {
      entries.add(
          fencing(
              new LogPosition(last.index() + 1 + i, term),
              millis,
              new Fence(range.generation() - cuts + i, false),
              i < cuts ? range.cuts().get(i) : null));
    }
    return event(base, last, entries);
  }

  private Written end(SnapshotBase base, LogPosition last, long millis) {
    return event(
        base,
        last,
        List.of(new LogEntry(last.index() + 1, term, millis, EntryKind.NO_OP, Payload.EMPTY)));
  }

  private Written event(SnapshotBase base, LogPosition previous, List<LogEntry> entries) {
    return new Written(
        new HardState(term, null), base, previous, entries, previous.index() + entries.size());
  }

  private void writeSnapshot(
      SnapshotBase base, long millis, OptionalLong digest, SnapshotView state) throws IOException {
    try (Snapshots snapshots = Snapshots.open(system, settings, spec)) {
      snapshots.verify(
          snapshots.write(
              new SnapshotHeader(spec.clusterId(), spec.partition(), base, millis, digest),
              state,
              () -> false));
    }
  }
}
