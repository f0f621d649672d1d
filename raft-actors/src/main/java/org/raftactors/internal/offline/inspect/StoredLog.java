package org.raftactors.internal.offline.inspect;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.internal.core.invariant.Invariant;
import org.raftactors.internal.core.invariant.InvariantViolation;
import org.raftactors.internal.core.log.LogEntry;
import org.raftactors.internal.core.log.SnapshotBase;
import org.raftactors.internal.core.write.DurableState;
import org.raftactors.internal.core.write.Written;
import org.raftactors.internal.support.codec.DecodeException;
import org.raftactors.internal.support.codec.StoredFormats;

/**
 * The log of a stopped replica, rebuilt from its saved state and its events as a start would
 * rebuild it. Damage ends the reading: the state is then the one before it. Entries stay on disk.
 */
public final class StoredLog {

  private final PartitionId partition;
  private final StoredJournal journal;
  private DurableState state = DurableState.initial(Written.END.base());
  private long sequenceNumber;
  private boolean ended;
  private @Nullable Finding damage;

  private StoredLog(PartitionId partition, StoredJournal journal) {
    this.partition = partition;
    this.journal = journal;
  }

  public static StoredLog read(PartitionId partition, StoredJournal journal) throws IOException {
    StoredLog log = new StoredLog(partition, journal);
    try {
      log.recover();
    } catch (UnreadableDataException e) {
      Finding found = e.damageOrThrow().in(partition);
      log.damage = log.sequenceNumber == 0 ? found : found.at(log.state.last().index() + 1);
    }
    return log;
  }

  /** Makes the log of a replica that has written no event yet. */
  public static StoredLog on(SnapshotBase base, PartitionId partition, StoredJournal journal) {
    StoredLog log = new StoredLog(partition, journal);
    log.state = DurableState.initial(base);
    return log;
  }

  private void recover() throws IOException {
    try {
      Optional<StoredJournal.Item> saved = journal.savedState();
      if (saved.isPresent()) {
        state = StoredFormats.state(saved.get().bytes());
        sequenceNumber = saved.get().sequenceNumber();
      }
      journal.events(sequenceNumber + 1, this::add);
      Invariant.check(sequenceNumber > 0, () -> "all events of its journal are gone");
    } catch (DecodeException | InvariantViolation e) {
      throw damaged(sequenceNumber + 1, String.valueOf(e.getMessage()));
    }
  }

  private boolean add(StoredJournal.Item item) {
    Written event = StoredFormats.event(item.bytes());
    ended = event.ended();
    if (ended) {
      state = DurableState.initial(event.base());
    } else {
      Invariant.check(
          item.sequenceNumber() == sequenceNumber + 1,
          () ->
              "events %d to %d are deleted, but no saved state includes them"
                  .formatted(sequenceNumber + 1, item.sequenceNumber() - 1));
      DurableState before = sequenceNumber == 0 ? DurableState.initial(event.base()) : state;
      state = before.after(event, item.sequenceNumber());
    }
    sequenceNumber = item.sequenceNumber();
    return !ended;
  }

  private UnreadableDataException damaged(long event, String detail) throws IOException {
    return new UnreadableDataException(Finding.damage(journal.fileOf(event), detail));
  }

  /** {@return the sum of the events} */
  public DurableState state() {
    return state;
  }

  /** {@return the sequence number of the last event that was read} */
  public long sequenceNumber() {
    return sequenceNumber;
  }

  public boolean hasEnded() {
    return ended;
  }

  public Optional<Finding> damage() {
    return Optional.ofNullable(damage);
  }

  /** Visits each entry of a range within the log, or fails at the first that it cannot read. */
  public void entries(long from, long to, Consumer<LogEntry> visitor) throws IOException {
    if (from > to) {
      return;
    }
    Walk walk = new Walk(from, to, visitor);
    try {
      journal.events(walk.event, walk);
      if (walk.next <= to) {
        throw damaged(walk.event, walk.obstacle);
      }
    } catch (UnreadableDataException e) {
      throw new UnreadableDataException(e.damageOrThrow().in(partition).at(walk.next));
    }
  }

  /**
   * The journal also holds entries that were replaced: one counts only with the term that the log
   * has there.
   */
  private final class Walk implements Predicate<StoredJournal.Item> {
    private final long to;
    private final Consumer<LogEntry> visitor;
    private long next;
    private long event;
    private String obstacle = "the log has this entry, but no event of the journal holds it";

    Walk(long from, long to, Consumer<LogEntry> visitor) {
      this.to = to;
      this.visitor = visitor;
      this.next = from;
      this.event = state.sequence().startFor(from);
    }

    @Override
    public boolean test(StoredJournal.Item item) {
      event = item.sequenceNumber();
      List<LogEntry> entries;
      try {
        entries = StoredFormats.event(item.bytes()).entries();
      } catch (DecodeException e) {
        obstacle = String.valueOf(e.getMessage());
        return false;
      }
      for (LogEntry entry : entries) {
        if (next <= to && entry.index() == next && state.terms().contains(entry.position())) {
          if (!entry.payload().isIntact()) {
            obstacle = "the bytes of the entry are not those that were proposed";
            return false;
          }
          visitor.accept(entry);
          next++;
        }
      }
      return next <= to;
    }
  }
}
