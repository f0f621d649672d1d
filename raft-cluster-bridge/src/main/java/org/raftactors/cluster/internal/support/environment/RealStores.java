package org.raftactors.cluster.internal.support.environment;

import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.raftactors.internal.support.loop.Loops;
import org.raftactors.persistence.rocksdb.RocksDbCleanup;
import org.raftactors.persistence.rocksdb.RocksDbStore;
import org.raftactors.persistence.rocksdb.RocksDbStores;
import org.raftactors.persistence.rocksdb.internal.ReadOnlyStore;

/** The stores in RocksDB. */
final class RealStores implements NodeStores {

  @Override
  public RocksDbStore store(ClassicActorSystemProvider system, String configPath) {
    return RocksDbStores.get(system).store(configPath);
  }

  @Override
  public RocksDbStore open(ClassicActorSystemProvider system, String configPath) {
    RocksDbStores stores = RocksDbStores.get(system);
    stores.writeOnLoops(configPath, Loops::syncAfterRound, Loops::hasTimeToSync);
    return stores.open(configPath);
  }

  @Override
  public boolean isUsed(ClassicActorSystemProvider system, String configPath) {
    return RocksDbStores.get(system).isUsed(configPath);
  }

  @Override
  public StoreCleanup cleanup(ClassicActorSystemProvider system, String configPath) {
    return new Cleanup(new RocksDbCleanup(system, configPath));
  }

  @Override
  public ReadOnlyStore readOnly(Path directory, Path markDirectory) {
    return ReadOnlyStore.open(directory, markDirectory);
  }

  private record Cleanup(RocksDbCleanup real) implements StoreCleanup {

    @Override
    public CompletionStage<Done> deleteEventsTo(String persistenceId, long toSequenceNr) {
      return real.deleteEventsTo(persistenceId, toSequenceNr);
    }

    @Override
    public CompletionStage<Done> deleteSnapshotsTo(String persistenceId, long toSequenceNr) {
      return real.deleteSnapshotsTo(persistenceId, toSequenceNr);
    }

    @Override
    public CompletionStage<Done> forget(String persistenceId) {
      return real.forget(persistenceId);
    }

    @Override
    public CompletionStage<Optional<Instant>> forgotten(String persistenceId) {
      return real.forgotten(persistenceId);
    }

    @Override
    public Supplier<String> purge() {
      return real.purge();
    }
  }
}
