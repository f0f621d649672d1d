package org.raftactors.persistence.rocksdb.internal.database;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.StoreVerdict.Kind;
import org.raftactors.persistence.rocksdb.internal.files.Directories;
import org.raftactors.persistence.rocksdb.internal.files.MarkCheck;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.files.StoreSettings;
import org.raftactors.persistence.rocksdb.internal.files.TornEnds;
import org.raftactors.persistence.rocksdb.internal.format.HistoryEntry;
import org.raftactors.persistence.rocksdb.internal.format.Mark;
import org.raftactors.persistence.rocksdb.internal.format.StoreIdentity;
import org.raftactors.persistence.rocksdb.internal.format.StorePosition;
import org.raftactors.persistence.rocksdb.internal.segments.Segments;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A second, independent record of how far the store was synced. RocksDB cannot tell a log that was
 * cut off, or whose youngest file vanished, from one that was never longer; a store that is behind
 * its mark has lost acknowledged writes and must not open.
 *
 * <p>Used by the writer thread. What was acknowledged after the last mark can still be cut off
 * unseen: the interval between marks is a setting, and both {@code syncMark} and a write itself can
 * ask for one. A copy of the directory that holds the mark, too, is put back unseen: for that the
 * mark can lie in a directory of its own.
 */
public final class HighWaterMark implements AutoCloseable {

  /** Left by a crash during the creation; the next one begins afresh. */
  public static final String UNFINISHED = MarkFile.FILE + ".new";

  private static final Logger LOG = LoggerFactory.getLogger(HighWaterMark.class);

  private final MarkFile file;
  private final StoreIdentity store;
  private final boolean cleanBefore;
  private Mark last;

  private HighWaterMark(MarkFile file, StoreIdentity store, Mark last) {
    this.file = file;
    this.store = store;
    this.cleanBefore = last.clean();
    this.last = last;
  }

  /** Opens the mark of a store, and refuses the store if the two do not agree. */
  public static HighWaterMark open(
      Path storeDirectory, Path markDirectory, StoreIdentity store, HistoryEntry history) {
    Path path = markDirectory.resolve(MarkFile.FILE);
    try {
      boolean created = !Files.exists(path);
      if (created) {
        refuseIfDamaged(storeDirectory, MarkCheck.withoutFile(history));
        Directories.create(markDirectory);
        MarkFile.create(
            path,
            markDirectory.resolve(UNFINISHED),
            new Mark(1, store.created(), store.storeId(), history.position()));
      }
      MarkFile file = MarkFile.open(path);
      try {
        MarkFile.Content content = file.read();
        refuseUnknown(path, storeDirectory, content);
        refuseIfDamaged(storeDirectory, MarkCheck.withFile(store, history, content));
        Mark newest = content.newest();
        if (newest == null) {
          throw new IllegalStateException("A file without a mark has passed its check.");
        }
        if (content.otherDamaged()) {
          LOG.warn("One slot of {} cannot be read; the other one agrees with the store.", path);
        }
        // A killed process may have left the mark or its name unsynced. The next batch will refer
        // to this mark, so a power cut must not take it back. A sync alone would not do, because
        // Linux calls a page clean after a failed sync.
        file.write(newest);
        Directories.sync(markDirectory);
        HighWaterMark mark = new HighWaterMark(file, store, newest);
        mark.write(history.position(), false);
        return mark;
      } catch (IOException | RuntimeException e) {
        file.close();
        throw e;
      }
    } catch (IOException e) {
      if (StoreErrors.isNoSpace(markDirectory, e)) {
        throw StoreErrors.full(storeDirectory, e);
      }
      throw StoreErrors.error(
          Reason.IO,
          storeDirectory,
          "The file " + path + " cannot be read or written (" + e + ").",
          e);
    }
  }

  /** Lets the opening of the segments ask the mark before anything is changed. */
  static Segments.Witness witness(StoreSettings settings, StoreIdentity store) {
    Path directory = settings.directory();
    Path path = settings.markDirectory().resolve(MarkFile.FILE);
    return new Segments.Witness() {
      @Override
      public boolean exists() {
        return Files.exists(path);
      }

      @Override
      public void check(HistoryEntry end) {
        if (settings.sync()) {
          TornEnds.refuseLoss(directory, end.position().batch());
          try {
            refuseIfDamaged(
                directory,
                exists() ? compare(MarkFile.read(path), end) : MarkCheck.withoutFile(end));
          } catch (IOException e) {
            throw new UncheckedIOException(e);
          }
        }
      }

      private StoreVerdict compare(MarkFile.Content content, HistoryEntry end) {
        refuseUnknown(path, directory, content);
        return MarkCheck.withFile(store, end, content);
      }
    };
  }

  static void refuseUnknown(Path path, Path storeDirectory, MarkFile.Content content) {
    if (content.unknownVersion() != 0) {
      throw StoreErrors.error(
          Reason.FORMAT,
          storeDirectory,
          "The file %s has format version %d, this library reads version %d; use a library that knows it."
              .formatted(path, content.unknownVersion(), MarkFile.VERSION),
          null);
    }
  }

  private static void refuseIfDamaged(Path storeDirectory, StoreVerdict verdict) {
    if (verdict.kind() != Kind.SOUND) {
      throw StoreErrors.verdict(storeDirectory, verdict);
    }
  }

  /** Without syncs a power failure may lose acknowledged writes: then there is nothing to mark. */
  public static void remove(Path storeDirectory, Path markDirectory) {
    Path path = markDirectory.resolve(MarkFile.FILE);
    try {
      Files.deleteIfExists(path);
    } catch (IOException e) {
      throw StoreErrors.error(
          Reason.IO, storeDirectory, "Cannot delete " + path + " (" + e + ").", e);
    }
  }

  /** Tells whether the store was stopped with nothing in flight before it was opened this time. */
  public boolean cleanBefore() {
    return cleanBefore;
  }

  public Mark last() {
    return last;
  }

  /** Records durably that everything up to a position is synced. */
  public void write(StorePosition position, boolean clean) throws IOException {
    if (last.position().equals(position) && last.clean() == clean) {
      return;
    }
    Mark mark = new Mark(last.count() + 1, clean, store.storeId(), position);
    file.write(mark);
    last = mark;
  }

  @Override
  public void close() {
    file.close();
  }
}
