package org.raftactors.state.internal.store;

import com.typesafe.config.Config;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.pekko.actor.ActorSystem;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.dispatch.MessageDispatcher;
import org.raftactors.internal.commands.snapshot.StateStorePurges;
import org.raftactors.internal.support.memory.HeapShare;
import org.raftactors.internal.support.memory.HeapUse;
import org.raftactors.internal.support.memory.MemoryPlan;
import org.raftactors.internal.support.monitoring.EndedIds;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.process.TestClock;
import org.raftactors.persistence.rocksdb.RocksDbMemorySetup;
import org.raftactors.state.internal.storage.RocksStorage;
import org.raftactors.state.internal.storage.Storage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Ties a shared database to its surroundings: the disk, the clock, and an actor system. */
public final class Stores {

  private static final Logger LOG = LoggerFactory.getLogger(Stores.class);

  private static final String NODE_ID = "raft-actors.node.node-id";
  private static final String DISPATCHER = "raft-actors.snapshots.dispatcher";
  private static final Duration RECLAIM_INTERVAL = Duration.ofSeconds(5);

  /** The rows are a cache, so a stop need not wait for them as long as for the logs. */
  private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

  private Stores() {}

  /** Makes a database in a new folder of a directory, which its stop deletes. */
  public static SharedDatabase temporary(Path directory) {
    StateSetup real = real(RocksStorage.temporary(directory));
    HeapShare cache = HeapShare.of(4 << 20);
    return new SharedDatabase(
        real.storage, cache, real.nanoTime, real.random, () -> Rebuilding.DONE);
  }

  /** Makes the database of an actor system, which stops when no actor is left. */
  public static SharedDatabase of(ActorSystem system) {
    Optional<StateSetup> simulated = system.settings().setup().get(StateSetup.class);
    StateSetup setup = simulated.orElseGet(() -> real(storageOf(system)));
    Monitor monitor = Monitor.get(Adapter.toTyped(system));
    AtomicReference<SharedDatabase> made = new AtomicReference<>();
    SharedDatabase database =
        new SharedDatabase(
            setup.storage,
            MemoryPlan.share(Adapter.toTyped(system), HeapUse.ROW_CACHE),
            setup.nanoTime,
            setup.random,
            () -> Rebuilding.of(monitor.replicas(), Objects.requireNonNull(made.get())::isUsedBy));
    made.set(database);
    database.deleteWhen(EndedIds.get(Adapter.toTyped(system))::contains);
    Config config = system.settings().config();
    if (!config.hasPath(NODE_ID) || config.getString(NODE_ID).isBlank()) {
      database.serveSeveralClusters();
    }
    MessageDispatcher blocking = system.dispatchers().lookup(config.getString(DISPATCHER));
    Runnable stop =
        () -> {
          if (simulated.isPresent()) {
            var unused = database.stop();
          } else {
            stop(database, blocking);
          }
        };
    system.registerOnTermination(stop);
    Runnable maintain =
        () -> {
          monitor.cluster().ifPresent(database::belongTo);
          database.maintain();
        };
    repeat(system, SharedDatabase.MAINTENANCE_INTERVAL, maintain, blocking);
    repeat(system, RECLAIM_INTERVAL, database::reclaim, blocking);
    monitor.watchStateStore(database::sample);
    StateStorePurges.get(Adapter.toTyped(system)).beginner().set(database::purge);
    return database;
  }

  private static StateSetup real(Storage storage) {
    return new StateSetup(storage, System::nanoTime, new SecureRandom());
  }

  private static Storage storageOf(ActorSystem system) {
    return new RocksStorage(
        StateSettings.read(system.settings().config()),
        system.settings().setup().get(RocksDbMemorySetup.class).orElse(null));
  }

  private static void repeat(
      ActorSystem system, Duration pause, Runnable task, MessageDispatcher blocking) {
    Runnable guarded =
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            // An exception would end the repetition, and with it the flushes.
            LOG.error("The upkeep of the state store has failed, and is retried", e);
          }
        };
    TestClock clock = TestClock.of(system);
    if (clock == null) {
      system.scheduler().scheduleWithFixedDelay(pause, pause, guarded, blocking);
    } else {
      // A fixed delay would run on the test's thread, once for each second that the test lets pass.
      clock.realTimer(
          pause,
          () -> {
            guarded.run();
            repeat(system, pause, task, blocking);
          },
          blocking);
    }
  }

  /** Stops on another thread, so that a disk or a state machine that hangs cannot hang this one. */
  private static void stop(SharedDatabase database, MessageDispatcher blocking) {
    try {
      CompletableFuture.completedFuture(database)
          .thenComposeAsync(SharedDatabase::stop, blocking)
          .get(CLOSE_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.warn(
          "The state store has not closed within {} s, because its disk or a state machine hangs."
              + " The next start applies the newest commands again",
          CLOSE_TIMEOUT.toSeconds(),
          e);
    }
  }
}
