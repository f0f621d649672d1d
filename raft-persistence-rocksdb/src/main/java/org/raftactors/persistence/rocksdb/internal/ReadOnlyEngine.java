package org.raftactors.persistence.rocksdb.internal;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException.Reason;
import org.raftactors.persistence.rocksdb.internal.database.DataFiles;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.database.DirectoryCheck;
import org.raftactors.persistence.rocksdb.internal.database.JournalChunk;
import org.raftactors.persistence.rocksdb.internal.database.JournalEnd;
import org.raftactors.persistence.rocksdb.internal.database.KnownDamage;
import org.raftactors.persistence.rocksdb.internal.database.MetaTable;
import org.raftactors.persistence.rocksdb.internal.database.PersistenceIdChunk;
import org.raftactors.persistence.rocksdb.internal.database.ReadOnlyChecks;
import org.raftactors.persistence.rocksdb.internal.database.ReadOnlySegments;
import org.raftactors.persistence.rocksdb.internal.database.RecycledFragments;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotCheck;
import org.raftactors.persistence.rocksdb.internal.database.SnapshotSelection;
import org.raftactors.persistence.rocksdb.internal.files.Directories;
import org.raftactors.persistence.rocksdb.internal.files.FileProblem;
import org.raftactors.persistence.rocksdb.internal.files.MarkFile;
import org.raftactors.persistence.rocksdb.internal.files.StoreErrors;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.IdEntry;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;
import org.raftactors.persistence.rocksdb.internal.format.Payload;
import org.raftactors.persistence.rocksdb.internal.format.RecordCodec;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/**
 * A store that is only read, by the caller's thread. RocksDB applies its write-ahead logs in
 * memory. Nothing is written to its directory.
 */
@InternalApi
public final class ReadOnlyEngine implements ReadOnlyStore {

  private static final int CHUNK_RECORDS = 1000;
  private static final long CHUNK_BYTES = 1 << 20;

  private final ReadLock lock;
  private final Database database;
  private final ReadOnlyChecks checks;
  private final KnownDamage noted = new KnownDamage();
  private final ReadOnlySegments segments;

  private ReadOnlyEngine(ReadLock lock, Path directory, Path markDirectory) throws IOException {
    this.lock = lock;
    this.checks = new ReadOnlyChecks(directory, markDirectory);
    checks.beforeOpening();
    Optional<Path> lost = DirectoryCheck.manifest(directory).filter(Files::notExists);
    if (lost.isPresent()) {
      throw StoreErrors.missing(directory, lost.get().toString(), "CURRENT names it");
    }
    RecycledFragments.refuseInManifest(directory);
    this.database =
        RecycledFragments.withSafeLogs(
            directory, logs -> Database.openReadOnly(directory, logs, checks.hasUnreadableLog()));
    try {
      this.segments =
          database.read(
              "its history",
              db -> {
                ReadOnlySegments view =
                    db.viewLog(Files.exists(markDirectory.resolve(MarkFile.FILE)));
                noted.load(db);
                return view;
              });
      checks.afterOpening(database.identity(), segments);
    } catch (IOException | RuntimeException e) {
      database.close();
      throw e;
    }
  }

  /** Opens a store; {@link ReadOnlyStore#open} describes it. */
  public static ReadOnlyStore open(Path directory, Path markDirectory) {
    try {
      requireStore(directory, markDirectory);
      NativeLibrary.load();
      StoreErrors.refuseLaterFormat(directory);
      ReadLock lock = ReadLock.take(directory);
      try {
        return new ReadOnlyEngine(lock, directory, markDirectory);
      } catch (IOException | RuntimeException e) {
        lock.close();
        throw e;
      }
    } catch (IOException e) {
      throw StoreErrors.error(
          Reason.IO,
          directory,
          "The RocksDB store at %s cannot be read (%s).".formatted(directory, e),
          e);
    }
  }

  private static void requireStore(Path directory, Path markDirectory) throws IOException {
    for (Path file : List.of(directory.resolve("CURRENT"), markDirectory.resolve(MarkFile.FILE))) {
      if (Directories.isHidden(file)) {
        throw new AccessDeniedException(String.valueOf(file.getParent()));
      }
    }
    if (!Files.isDirectory(directory)) {
      throw StoreErrors.error(
          Reason.DIRECTORY, directory, "There is no directory " + directory + ".", null);
    }
    if (!Files.isReadable(directory)) {
      throw new AccessDeniedException(directory.toString());
    }
    DirectoryCheck.refuseEmptyMountPoint(directory, markDirectory);
    if (!Files.exists(directory.resolve("CURRENT"))) {
      boolean lost = Files.exists(markDirectory.resolve(MarkFile.FILE));
      throw StoreErrors.error(
          lost ? Reason.CORRUPTED : Reason.DIRECTORY,
          directory,
          (lost
                  ? "The RocksDB store at %s has lost its file CURRENT."
                  : "The directory %s holds no store: it has no file CURRENT.")
              .formatted(directory),
          null);
    }
  }

  @Override
  public UUID storeId() {
    return database.identity().storeId();
  }

  @Override
  public long batch() {
    return segments.end().position().batch();
  }

  @Override
  public boolean mayLackItsEnd() {
    return checks.mayLackItsEnd();
  }

  @Override
  public List<FileProblem> problems() {
    return checks.problems();
  }

  @Override
  public List<FileProblem> verifyFiles() {
    return database.read(
        "its data files",
        db ->
            Stream.concat(DataFiles.verify(db).stream(), segments.verifyFiles().stream()).toList());
  }

  @Override
  public List<String> persistenceIds() {
    PersistenceIdChunk all =
        database.read(
            "the persistence ids",
            db ->
                PersistenceIdChunk.read(
                    db, StoreKeys.FIRST_PERSISTENCE_ID, Integer.MAX_VALUE, true));
    return Stream.concat(
            all.persistenceIds().stream(), all.damages().stream().map(JournalDamage::persistenceId))
        .sorted()
        .toList();
  }

  @Override
  public Optional<JournalDamage> verify(String persistenceId) {
    try {
      events(persistenceId, 1, event -> true);
      database.read(
          "snapshots of persistence id " + persistenceId,
          db ->
              SnapshotCheck.read(db, persistenceId, number(db, persistenceId), 0, Long.MAX_VALUE));
      return noted.of(persistenceId);
    } catch (RocksDbStoreException e) {
      return Optional.of(e.damage().orElseThrow(() -> e));
    }
  }

  /** The number in the keys of a persistence id; 0, which no event has, for an unknown one. */
  private static long number(Database db, String persistenceId)
      throws RocksDBException, DamagedRecordException {
    IdEntry entry = MetaTable.entry(db, persistenceId);
    return entry == null ? 0 : entry.id();
  }

  @Override
  public Path fileOf(String persistenceId, long sequenceNr) {
    return database
        .read("its data files", db -> locate(db, persistenceId, sequenceNr))
        .orElse(database.directory());
  }

  private static Optional<Path> locate(Database db, String persistenceId, long sequenceNr)
      throws RocksDBException {
    try {
      long id = number(db, persistenceId);
      // The index uses the number of unknown persistence ids for rows of its own.
      Optional<Path> segment = id == 0 ? Optional.empty() : segmentOf(db, id, sequenceNr);
      return segment.isPresent()
          ? segment
          : DataFiles.holding(db, db.journal(), StoreKeys.of(id, sequenceNr));
    } catch (DamagedRecordException e) {
      return DataFiles.holding(db, db.meta(), StoreKeys.persistenceId(persistenceId));
    }
  }

  /** If the index is damaged, the finding itself names the file. */
  private static Optional<Path> segmentOf(Database db, long id, long sequenceNr)
      throws RocksDBException, DamagedRecordException {
    try {
      return db.events().segmentOf(id, sequenceNr);
    } catch (RocksDBException e) {
      if (StoreErrors.isCorruption(e)) {
        return Optional.empty();
      }
      throw e;
    }
  }

  @Override
  public Optional<Serialized> newestSnapshot(String persistenceId) {
    return database.read(
        "a snapshot of persistence id " + persistenceId,
        db -> {
          List<Serialized> found = new ArrayList<>();
          db.backward(
              SnapshotSelection.to(Long.MAX_VALUE).range(db, number(db, persistenceId)),
              cursor -> {
                Payload payload = RecordCodec.decode(cursor.value(), cursor.key()).payload();
                found.add(
                    serialized(
                        StoreKeys.sequenceNr(cursor.key()), Objects.requireNonNull(payload)));
                return false;
              });
          return found.stream().findFirst();
        });
  }

  @Override
  public void events(String persistenceId, long fromSequenceNr, Predicate<Serialized> visitor) {
    String what = "events of persistence id " + persistenceId;
    IdEntry entry = database.read(what, db -> end(db, persistenceId));
    JournalChunk.Request next =
        JournalChunk.Request.first(persistenceId, entry, fromSequenceNr, Long.MAX_VALUE);
    while (!next.isDone()) {
      JournalChunk.Request request = next;
      JournalChunk chunk = database.read(what, db -> upToDamage(db, request));
      for (JournalChunk.Event event : chunk.events()) {
        if (!visitor.test(serialized(event.sequenceNr(), event.payload()))) {
          return;
        }
      }
      next = request.after(chunk);
    }
  }

  /** An end that cannot be read is left open: reading forward finds where the damage begins. */
  private static IdEntry end(Database db, String persistenceId)
      throws RocksDBException, DamagedRecordException {
    try {
      return JournalEnd.find(db, persistenceId);
    } catch (RocksDBException e) {
      IdEntry entry = MetaTable.entry(db, persistenceId);
      if (entry == null || !StoreErrors.isCorruption(e)) {
        throw e;
      }
      return new IdEntry(
          entry.id(), entry.journaled(), entry.deletedTo(), Long.MAX_VALUE, entry.anchor());
    }
  }

  /** Reads a chunk that ends before damage, unless it begins with it. */
  private static JournalChunk upToDamage(Database db, JournalChunk.Request request)
      throws RocksDBException, DamagedRecordException {
    try {
      return JournalChunk.read(db, request.limited(CHUNK_RECORDS, CHUNK_BYTES, 0));
    } catch (DamagedRecordException e) {
      JournalDamage damage = e.damage();
      if (damage == null || damage.sequenceNr() <= request.from()) {
        throw e;
      }
      return JournalChunk.read(
          db, request.limited(damage.sequenceNr() - request.from(), CHUNK_BYTES, 0));
    }
  }

  private static Serialized serialized(long sequenceNr, Payload payload) {
    return new Serialized(sequenceNr, payload.serializerId(), payload.manifest(), payload.bytes());
  }

  @Override
  public void close() {
    try (lock) {
      database.close();
    }
  }
}
