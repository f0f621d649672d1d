package org.raftactors.cluster.nodesim.store;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Supplier;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.StoreRules;
import org.raftactors.persistence.rocksdb.internal.StoreRules.HighMark;

/** The batches and the high-water mark of a store from its opening until it closes. */
final class OpenLog implements AutoCloseable {

  private final StoreDevice device;
  private final StoreFiles files;
  private final boolean created;
  private Batch last;
  private HighMark mark;

  /**
   * Opens or creates a store with the checks of the real opening, and brings its mark up to date.
   *
   * @throws RocksDbStoreException if the store cannot be trusted
   */
  OpenLog(StoreDevice device, StoreRules rules, StoreFiles files, Supplier<UUID> newId)
      throws IOException {
    this.device = device;
    this.files = files;
    Batch found = files.lastBatch();
    HighMark marked = files.mark();
    created = found == null;
    if (found == null && marked != null) {
      throw rules.refused(
          new StoreVerdict(
              StoreVerdict.Kind.OTHER_STORE, "it has a high-water mark, but its database is lost"));
    }
    if (Files.exists(files.damagedLog())) {
      throw rules.error(
          Reason.CORRUPTED,
          "The store is damaged: more than the last batch of %s cannot be read."
              .formatted(files.damagedLog()));
    }
    last = found == null ? device.stores().newStore(newId.get()) : found;
    StoreVerdict verdict = last.verdict(marked);
    if (verdict.damaged()) {
      throw rules.refused(verdict);
    }
    files.writeLastBatch(last);
    device.durable(last); // This is news if the file system had failed to sync the batch.
    mark = marked == null ? new HighMark(0, true, last.storeId(), 0, 0) : marked;
    writeMark(false);
  }

  boolean created() {
    return created;
  }

  Batch last() {
    return last;
  }

  boolean isMarked() {
    return mark.batch() == last.number();
  }

  void append(List<Change> changes) throws IOException {
    Batch next = device.stores().append(last, mark, changes);
    files.writeLastBatch(next);
    last = next;
    device.durable(next);
  }

  void writeMark(boolean clean) throws IOException {
    HighMark next =
        new HighMark(mark.count() + 1, clean, last.storeId(), last.number(), last.history());
    mark = next; // First, since a crash within the write may leave this mark on the disk.
    files.writeMark(next);
  }

  /**
   * Applies a crash.
   *
   * @param unsynced the changes that were being written
   * @return the synced batch that was lost, if any
   */
  Optional<Batch> crash(LastBatch fate, List<Change> unsynced) throws IOException {
    if (fate == LastBatch.WHOLE && !unsynced.isEmpty()) {
      append(unsynced);
    } else if (fate == LastBatch.TORN && files.holdStore()) {
      files.leaveUnreadable(1);
    } else if (fate == LastBatch.UNREADABLE && files.holdStore()) {
      if (!unsynced.isEmpty()) {
        files.leaveUnreadable(1);
      } else if (!isMarked()) {
        files.leaveUnreadable(1);
        files.writeLastBatch(last.previous());
        return Optional.of(last);
      }
    }
    return Optional.empty();
  }

  @Override
  public void close() {
    files.close();
  }
}
