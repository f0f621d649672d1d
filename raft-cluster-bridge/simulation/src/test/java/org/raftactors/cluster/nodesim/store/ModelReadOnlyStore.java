package org.raftactors.cluster.nodesim.store;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.StoreVerdict;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/** The modelled store of a stopped node, opened without changing its directory. */
final class ModelReadOnlyStore implements ReadOnlyStore {

  private final Path directory;
  private final Batch last;
  private final boolean lacksEnd;
  private final List<FileProblem> problems = new ArrayList<>();
  private final Runnable unlock;
  private boolean closed;

  private ModelReadOnlyStore(Path directory, StoreFiles files, Batch last, Runnable unlock)
      throws IOException {
    this.directory = directory;
    this.last = last;
    this.unlock = unlock;
    this.lacksEnd = Files.exists(files.unreadableEnd());
    if (Files.exists(files.damagedLog())) {
      problems.add(
          new FileProblem(files.damagedLog(), true, "more than its last batch is unreadable"));
    }
    if (lacksEnd) {
      String detail = "the last write is unreadable, and may have been acknowledged";
      problems.add(new FileProblem(files.unreadableEnd(), false, detail));
    }
    StoreVerdict verdict = last.verdict(files.mark());
    if (verdict.damaged()) {
      problems.add(
          new FileProblem(
              files.markFile(), true, "the store cannot be trusted: " + verdict.detail()));
    }
  }

  static ReadOnlyStore open(
      StoreDevice device, Path directory, Path markDirectory, Runnable unlock) {
    StoreFiles files = new StoreFiles(device.stores(), directory, markDirectory);
    try {
      Batch last = files.lastBatch();
      if (last == null) {
        boolean lost = Files.isDirectory(directory) && files.mark() != null;
        throw failure(lost ? Reason.CORRUPTED : Reason.DIRECTORY, directory, "has no file CURRENT");
      }
      if (device.isLocked(directory, false)) {
        throw failure(Reason.LOCKED, directory, "is in use");
      }
      return new ModelReadOnlyStore(directory, files, last, unlock);
    } catch (IOException e) {
      throw failure(Reason.IO, directory, "cannot be read (" + e + ")");
    }
  }

  private static RocksDbStoreException failure(Reason reason, Path directory, String what) {
    return new RocksDbStoreException(
        reason, directory, "The store at " + directory + " " + what + ".", null);
  }

  @Override
  public UUID storeId() {
    return last.storeId();
  }

  @Override
  public long batch() {
    return last.number();
  }

  @Override
  public boolean mayLackItsEnd() {
    return lacksEnd;
  }

  @Override
  public List<FileProblem> problems() {
    return List.copyOf(problems);
  }

  @Override
  public List<FileProblem> verifyFiles() {
    return List.of();
  }

  @Override
  public List<String> persistenceIds() {
    return last.contents().persistenceIds();
  }

  @Override
  public Optional<JournalDamage> verify(String persistenceId) {
    return Optional.empty();
  }

  @Override
  public Path fileOf(String persistenceId, long sequenceNr) {
    return directory;
  }

  @Override
  public Optional<Serialized> newestSnapshot(String persistenceId) {
    return last.contents().newestSnapshot(persistenceId).map(Stored::serialized);
  }

  @Override
  public void events(String persistenceId, long fromSequenceNr, Predicate<Serialized> visitor) {
    for (Stored event : last.contents().events(persistenceId, fromSequenceNr, Long.MAX_VALUE)) {
      if (!visitor.test(event.serialized())) {
        return;
      }
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      unlock.run();
    }
  }
}
