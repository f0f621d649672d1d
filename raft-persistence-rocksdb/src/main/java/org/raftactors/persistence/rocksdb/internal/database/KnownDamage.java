package org.raftactors.persistence.rocksdb.internal.database;

import java.time.temporal.ChronoUnit;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.persistence.rocksdb.internal.format.DamageEntry;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.format.JournalDamage;
import org.raftactors.persistence.rocksdb.internal.format.RangeReader;
import org.raftactors.persistence.rocksdb.internal.format.StoreKeys;
import org.rocksdb.RocksDBException;

/**
 * The damaged persistence ids of a store, as far as known: those that were noted durably before,
 * and those that a reader met since. Any thread asks and adds; the writer thread loads and stores.
 */
public final class KnownDamage {

  private final Map<String, JournalDamage> byPersistenceId = new ConcurrentHashMap<>();

  /** Takes in the notes of the database; before anything is served. */
  public void load(Database database) throws RocksDBException, DamagedRecordException {
    database.forward(
        new RangeReader.Range(database.meta(), StoreKeys.FIRST_DAMAGE, StoreKeys.AFTER_DAMAGES),
        0,
        cursor -> {
          byte[] key = cursor.key();
          add(DamageEntry.decode(key, cursor.value()));
          return true;
        });
  }

  /** Adds what was found; tells whether that is news, which must be noted. */
  public boolean add(JournalDamage found) {
    JournalDamage damage =
        new JournalDamage(
            found.persistenceId(),
            found.sequenceNr(),
            found.detail(),
            found.found().truncatedTo(ChronoUnit.MILLIS));
    JournalDamage kept =
        byPersistenceId.merge(
            damage.persistenceId(),
            damage,
            (known, other) -> other.sequenceNr() < known.sequenceNr() ? other : known);
    return kept.equals(damage);
  }

  public void forget(String persistenceId) {
    byPersistenceId.remove(persistenceId);
  }

  public Optional<JournalDamage> of(String persistenceId) {
    return Optional.ofNullable(byPersistenceId.get(persistenceId));
  }

  public Map<String, JournalDamage> all() {
    return Map.copyOf(byPersistenceId);
  }
}
