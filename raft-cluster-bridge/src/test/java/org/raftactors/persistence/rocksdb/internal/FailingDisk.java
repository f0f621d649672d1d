package org.raftactors.persistence.rocksdb.internal;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.concurrent.atomic.AtomicInteger;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.database.Database;
import org.raftactors.persistence.rocksdb.internal.format.Batch;
import org.rocksdb.RocksDBException;

/** A disk below a running store that refuses all writes until some of a kind were among them. */
public final class FailingDisk {

  private final String text;
  private final AtomicInteger left;

  private FailingDisk(String text, int times) {
    this.text = text;
    this.left = new AtomicInteger(times);
  }

  /** Fails from now on, until as many writes that hold a text have failed. */
  public static FailingDisk untilRefused(ActorSystem<?> system, String text, int times) {
    FailingDisk disk = new FailingDisk(text, times);
    StoreRegistry.get(system).engine(RocksDbStores.DEFAULT_STORE_PATH).committer(disk::commit);
    return disk;
  }

  /** Tells whether writes succeed again. */
  public boolean isWell() {
    return left.get() <= 0;
  }

  private void commit(Database database, Batch batch) throws RocksDBException {
    if (isWell()) {
      BatchCommitter.writeAndSync(database, batch);
      return;
    }
    if (batch.changes().stream()
        .anyMatch(
            change ->
                (new String(change.key(), ISO_8859_1) + new String(change.value(), ISO_8859_1))
                    .contains(text))) {
      left.decrementAndGet();
    }
    throw new RocksDBException("IO error: planned");
  }
}
