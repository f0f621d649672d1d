package org.raftactors.cluster.internal.operations.inspect;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.raftactors.internal.offline.inspect.Finding;
import org.raftactors.internal.offline.inspect.StoredJournal;
import org.raftactors.internal.offline.inspect.UnreadableDataException;
import org.raftactors.persistence.rocksdb.RocksDbStoreException;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;

/** A journal in the store of a stopped node. */
record StoreJournal(Path directory, ReadOnlyStore store, String persistenceId)
    implements StoredJournal {

  private static final Pattern FILE =
      Pattern.compile("[0-9]{6,}\\.(sst|log|segment)|MANIFEST-[0-9]+|CURRENT");

  @Override
  public Optional<Item> savedState() throws IOException {
    try {
      return store.newestSnapshot(persistenceId).map(StoreJournal::item);
    } catch (RocksDbStoreException e) {
      throw failure(directory, e);
    }
  }

  @Override
  public void events(long from, Predicate<Item> visitor) throws IOException {
    try {
      store.events(persistenceId, from, event -> visitor.test(item(event)));
    } catch (RocksDbStoreException e) {
      JournalDamage damage = e.damage().orElseThrow(() -> failure(directory, e));
      Path file = namedIn(damage.detail(), directory).orElse(fileOf(damage.sequenceNr()));
      throw new UnreadableDataException(Finding.damage(file, describe(damage)));
    }
  }

  @Override
  public Path fileOf(long sequenceNumber) throws IOException {
    try {
      return store.fileOf(persistenceId, sequenceNumber);
    } catch (RocksDbStoreException e) {
      throw failure(directory, e);
    }
  }

  /** Checks all of its records, also those that no start would read. */
  Optional<Finding> verify() throws IOException {
    Optional<JournalDamage> damage = store.verify(persistenceId);
    if (damage.isEmpty()) {
      return Optional.empty();
    }
    try {
      events(damage.get().sequenceNr(), event -> false);
      // The event is good: the damage is in a saved state, or was noted earlier.
      return Optional.of(
          Finding.damage(
              namedIn(damage.get().detail(), directory).orElse(directory), describe(damage.get())));
    } catch (UnreadableDataException e) {
      return Optional.of(e.damageOrThrow());
    }
  }

  /** RocksDB tells the file of its own findings in words only. */
  private static Optional<Path> namedIn(String message, Path directory) {
    return FILE.matcher(message).results().findFirst().map(name -> directory.resolve(name.group()));
  }

  private static String describe(JournalDamage damage) {
    return "journal " + damage.persistenceId() + ": " + damage.detail();
  }

  private static Item item(ReadOnlyStore.Serialized stored) {
    return new Item(stored.sequenceNr(), stored.bytes());
  }

  static UnreadableDataException failure(Path directory, RocksDbStoreException cause) {
    String message = String.valueOf(cause.getMessage());
    return cause.reason() == RocksDbStoreException.Reason.CORRUPTED
        ? new UnreadableDataException(
            Finding.damage(namedIn(message, directory).orElse(directory), message))
        : new UnreadableDataException(message, cause);
  }
}
