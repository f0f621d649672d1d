package org.raftactors.state;

import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.apache.pekko.actor.AbstractExtensionId;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.Extension;
import org.apache.pekko.annotation.InternalApi;
import org.raftactors.StateMachineFactory;
import org.raftactors.internal.commands.calls.CallKind;
import org.raftactors.internal.support.monitoring.StateStoreSample;
import org.raftactors.state.internal.rows.DiskMachineFactory;
import org.raftactors.state.internal.store.FieldCheck;
import org.raftactors.state.internal.store.SharedDatabase;
import org.raftactors.state.internal.store.Stores;
import org.raftactors.state.internal.store.SystemDatabase;
import org.raftactors.state.internal.store.TemporaryFactory;

/**
 * Keeps the rows of all {@link DiskMachine}s of a node in one RocksDB database, in the folder
 * {@code state} of the node's directory. Its settings are in {@code raft-actors.state}, and it
 * honours a {@link org.raftactors.persistence.rocksdb.RocksDbMemorySetup}.
 *
 * <p>The rows are a cache of the snapshots and logs. If the database fails, the store restarts the
 * replicas that use it, and opens it again. If a file is damaged, these replicas rebuild their rows
 * in a new database. All methods are thread-safe.
 *
 * <p><b>Damage.</b> RocksDB verifies a checksum whenever it reads a block, so damaged rows never
 * become a result. Nothing reads the files only to check them. When a file is damaged or missing,
 * the store renames the folder {@code state/current} to {@code state/damaged}. The replicas vote
 * while they rebuild their rows, but the node is not ready. With a replication factor of 1, each
 * partition is unavailable until it has its rows again.
 *
 * <p>The folder {@code state/damaged} is never read again, but it may hold the last copy of a
 * partition whose snapshots are damaged too. So it is deleted only when all replicas of the node
 * have started and caught up. If the disk has no room for both copies, and the other nodes are
 * healthy, delete the folder by hand, even while the node runs. If the new database is damaged as
 * well, the store deletes that database and keeps the first.
 *
 * <p><b>Rebuilding by hand.</b> To make a node rebuild all its rows, stop it, delete the folder
 * {@code state}, and start it. This also gives back the space of deleted and overwritten rows.
 * Delete the folder, too, when you go back to a build without state on disk. Do not put back an
 * older copy of the folder, and do not keep it when you empty a node's directory, because the node
 * would never give back the space of partitions that it no longer hosts.
 *
 * <p><b>A full disk.</b> The store leaves half of {@code min-free-disk} to the logs, so that the
 * node can still vote. If its replicas need more room, it fails. All replicas with rows then
 * restart with a growing pause, and still vote, until there is room again. A snapshot whose rows do
 * not fit holds up only its own replica, which deletes what it has restored, and retries. Each such
 * attempt fills the disk for a moment, so the node may reject writes even if it has room between
 * the attempts. A replica that receives a snapshot keeps its old rows until it has restored the new
 * rows.
 *
 * <p><b>Memory and files.</b> The cache holds rows, indexes and filters, and also counts the write
 * buffers. Raise {@code cache-size} if {@code raft_state_store_cache_misses_total} grows quickly
 * and reads are slow. The store keeps about 512 files open at most.
 *
 * <p>After a restore or a recovery, a surviving node deletes the rows of the old cluster once it
 * has started and the program has called {@link #get}, even if the node gets no replica.
 */
public final class StateStore implements Extension, AutoCloseable {

  private static final class Id extends AbstractExtensionId<StateStore> {
    @Override
    public StateStore createExtension(ExtendedActorSystem system) {
      return new StateStore(SystemDatabase.of(system), false);
    }
  }

  private static final Id ID = new Id();

  private final SharedDatabase database;
  private final boolean temporary;

  private StateStore(SharedDatabase database, boolean temporary) {
    this.database = database;
    this.temporary = temporary;
  }

  /**
   * Returns the state store of an actor system. This touches no file. The first replica that needs
   * the database opens it, or else the started node if the database exists. It is flushed and
   * closed when the actor system has terminated.
   *
   * @param system a typed or classic actor system
   * @return the same store for each call
   * @throws IllegalArgumentException if a setting is wrong, or {@code
   *     raft-actors.persistence.rocksdb.store.directory} is not set
   */
  public static StateStore get(ClassicActorSystemProvider system) {
    return ID.get(system);
  }

  /**
   * Makes an empty store without an actor system, for inspection and for unit tests. Each state
   * machine of its factories begins empty, and loses its rows when it is closed. Like the factories
   * of a node, these factories need a {@link org.raftactors.ReplicaContext}, whose key space
   * decides the order of the keys. A unit test makes a context with {@code ReplicaContext.of}.
   *
   * <p>Inspection rebuilds the rows from a snapshot and the log, and does not read the node's
   * folder {@code state}. Give it, and {@code AdminTool.withGet}, a factory of a temporary store,
   * and never a factory of {@link #get}. This code reads a balance as of the end of the log,
   * including entries that may be uncommitted:
   *
   * <pre>{@code
   * try (NodeData data = NodeData.open(directory);
   *     StateStore store = StateStore.temporary(scratch)) {
   *   ReplicaData replica = data.replica(data.partitionOf(account));
   *   var factory = store.recording(new Balances());
   *   long last = replica.last().index();
   *   try (var state = replica.asOfUncommitted(last, codecs.command(), factory)) {
   *     return state.query(account);
   *   }
   * }
   * }</pre>
   *
   * @param directory the store makes a folder of its own in it, which {@link #close} deletes; it
   *     needs room for the rows of the state machines that are open
   * @return a store that the caller must close
   * @throws java.io.UncheckedIOException if the folder cannot be made
   */
  public static StateStore temporary(Path directory) {
    return new StateStore(Stores.temporary(directory), true);
  }

  /**
   * Makes the factory of state machines that keep their rows in this store, and whose leader
   * records the outcome of each command. Only the leader calls {@link DiskMachine#apply}. The log
   * entry carries the result and the changed rows, so followers, replays and restores run no code
   * of the application, and that code may change with each deployment.
   *
   * <p>A command may run more than once, or without being committed, so it must have no effect
   * outside its rows. If it throws, its request has no effect, and is rejected as {@code
   * command-failed}. The same happens to a request that makes more than 100,000 changes, or whose
   * changes and results exceed 4 MiB, or whose changes repeat 16 MiB of keys. The {@code apply} of
   * a {@code StateMachine} that wraps these state machines is not called.
   *
   * <p>Request ids and their results are rows, so only the disk bounds their number. An id normally
   * stays for up to one and a half times its time to live.
   *
   * <p>The log may hold commands that release 0.8.0 or earlier has stored without their outcomes.
   * Every replica runs these itself, so leave {@code apply} unchanged until {@code raft-admin purge
   * --finish-switch} has succeeded.
   *
   * <p>Several applications of a node may each have a factory of the same store.
   *
   * <p>A start normally reads a bounded part of the log. It may read all entries since the newest
   * snapshot if the disk was short of room, if sessions, tickets and timers take more than 16 MiB
   * with their results, or if the node stopped between a split or merge and the snapshot that
   * follows it. That takes longer, but loses nothing.
   *
   * @param machine runs the commands of all leaders, and the queries of all replicas
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the factory for the application
   * @throws IllegalArgumentException if a field of the machine can {@linkplain DiskMachine hold
   *     state}
   */
  public <C, Q, R> StateMachineFactory<C, Q, R> recording(DiskMachine<C, Q, R> machine) {
    return make(machine, List.of());
  }

  /**
   * Makes a factory like {@link #recording(DiskMachine)}, for a machine that {@linkplain
   * Rows#call(Object) calls} other systems. It serves nodes and groups alike.
   *
   * @param machine runs the commands of all leaders, and the queries of all replicas
   * @param calls the handlers, which run on the nodes of the leaders, and never in an inspection
   * @param <C> commands
   * @param <Q> queries
   * @param <R> results
   * @return the factory for the application
   */
  public <C, Q, R> StateMachineFactory<C, Q, R> recording(
      DiskMachine<C, Q, R> machine, Calls<? extends C> calls) {
    return make(machine, Objects.requireNonNull(calls, "calls").kinds());
  }

  private <C, Q, R> StateMachineFactory<C, Q, R> make(
      DiskMachine<C, Q, R> machine, List<CallKind> kinds) {
    FieldCheck.refuseState(machine);
    return temporary
        ? new TemporaryFactory<>(database, machine)
        : new DiskMachineFactory<>(database, machine, true, kinds);
  }

  /**
   * Returns the condition of the store, and figures about its size, cache and flushes. The metrics
   * and {@code explain} show the same. This does no I/O.
   *
   * @return the state of this moment; the figures are 0 until the database has been opened
   * @hidden
   */
  @SuppressWarnings("InvalidBlockTag") // Error Prone does not know the tag.
  @InternalApi
  public StateStoreSample statistics() {
    return database.sample();
  }

  /**
   * Closes a temporary store, and deletes its folder. If some of its state machines are still open,
   * that happens when the last of them is closed. On the store of an actor system this call has no
   * effect, because that store closes with its system.
   */
  @Override
  public void close() {
    if (temporary) {
      var unused = database.stop();
    }
  }
}
