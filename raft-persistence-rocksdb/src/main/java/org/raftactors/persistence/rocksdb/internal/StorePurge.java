package org.raftactors.persistence.rocksdb.internal;

import java.util.function.Supplier;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.format.DamagedRecordException;
import org.raftactors.persistence.rocksdb.internal.segments.Segments;
import org.rocksdb.RocksDBException;

/** Removes the deleted events and snapshots from the files of a store. */
final class StorePurge implements Supplier<String> {

  private final StoreEngine engine;
  private final FullCompaction compaction = new FullCompaction();
  private boolean hasBegun;

  StorePurge(StoreEngine engine) {
    this.engine = engine;
  }

  @Override
  public String get() {
    return engine.reclaimer().exclusively(this::proceed);
  }

  private String proceed() {
    if (!hasBegun) {
      engine.journals("").forEach(this::deleteAgain);
      engine.read("its segments", StorePurge::emptySegments);
      hasBegun = true;
    }
    Database.Reader<String> step = db -> compaction.proceed(db.rocks(), db.all());
    return engine.read("its files", db -> db.headroom().compact(step));
  }

  private static boolean emptySegments(Database database)
      throws RocksDBException, DamagedRecordException {
    Segments segments = database.segments();
    if (segments != null) {
      segments.keeper().moveAll();
    }
    return true;
  }

  /**
   * The {@link SpaceReclaimer} may have dropped a file with the marker of a deletion. Nobody reads
   * the events that it hid, but a compaction would keep them.
   */
  private void deleteAgain(String persistenceId) {
    StoreTask<Void> deletion =
        new StoreTask<>() {
          @Override
          void stage(WriterSession session) throws RocksDBException {
            PersistenceIdState state = session.state(persistenceId);
            if (state.deletedTo > 0) {
              session.deleteEvents(state.id, 0, state.deletedTo);
            }
          }
        };
    engine.done(deletion).toCompletableFuture().join();
  }
}
