package org.raftactors.cluster.nodesim.machine;

import java.nio.file.FileSystem;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.apache.pekko.actor.Address;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.backup.BackupStore;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.MachineClock;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.state.StateDisk;
import org.raftactors.cluster.nodesim.store.Batch;
import org.raftactors.cluster.nodesim.store.LastBatch;
import org.raftactors.cluster.nodesim.store.SimulatedStores;
import org.raftactors.cluster.nodesim.store.StoreDevice;
import org.raftactors.fixtures.files.SimulatedDisk;

/**
 * A simulated machine with its clocks, its disk and the settings of its node. Like a supervisor in
 * production, it restarts a node that ends with exit code 75, but not after any other code.
 */
public final class Machine {

  public static final int PORT = 2551;
  public static final int RESTART_CODE = 75;
  static final String SYSTEM_NAME = "simulated";

  /**
   * A node has ended by itself or on request, rather than being killed.
   *
   * @param started whether the node had finished its start
   * @param downed the number of other nodes that its Pekko cluster has lost by downing
   */
  public record Exit(
      Machine machine,
      int code,
      String reason,
      boolean requested,
      boolean started,
      Downed downed) {}

  /** The hosts whose processes were downed and removed, according to the process that exits. */
  public record Downed(List<String> byResolvers, List<String> byJoins) {}

  private final World world;
  private final Network network;
  private final String name;
  private final RandomGenerator random;
  private final MachineClock clock;
  private final SimulatedDisk disk;
  private final StoreDevice device;
  private final Ledger.Observer observer;
  private final Map<String, Object> settings = new TreeMap<>();
  private final List<Consumer<Exit>> exitListeners = new ArrayList<>();
  private final List<Consumer<@Nullable Throwable>> crashListeners = new ArrayList<>();
  private final List<BiConsumer<String, CompletableFuture<?>>> callListeners = new ArrayList<>();
  private final List<Runnable> lossListeners = new ArrayList<>();
  private final Set<PartitionId> discarded = new TreeSet<>();
  private final Room room = new Room(this);
  private final Costs costs = new Costs(this);
  private final Application application = new Application(this);
  private final StateDisk state;
  private String host;
  private @Nullable NodeProcess process;
  private @Nullable Program program;
  private Function<String, BackupStore> archives = BackupStore::at;
  private int starts;
  private boolean moved;
  private boolean wanted;
  private boolean lostDisk;
  private boolean retired;
  private int holds;
  private boolean startsWhenReleased;

  /** Creates a machine on which no node runs yet. The host is a literal IP address. */
  public Machine(
      Network network, SimulatedStores stores, String name, String host, Ledger.Observer observer) {
    this.world = network.world();
    this.network = network;
    this.name = name;
    this.host = host;
    this.observer = observer;
    this.random = world.random("machine " + name);
    this.clock = new MachineClock(world, random.nextLong(-1L << 50, 1L << 50));
    this.disk = new SimulatedDisk(name, clock::millis);
    this.device = stores.newDevice();
    this.state = new StateDisk(world, this);
  }

  public String name() {
    return name;
  }

  /** Returns the settings of the next start, by their paths. The operator may edit them. */
  public Map<String, Object> settings() {
    return settings;
  }

  /** Lets another program start the node, in place of the program with the ledgers. */
  public void install(Program other) {
    program = other;
  }

  /**
   * Lets the next processes reach this store, whatever place their settings name for the archive.
   */
  public void useArchive(BackupStore store) {
    archives = location -> store;
  }

  Function<String, BackupStore> archives() {
    return archives;
  }

  @Nullable Program program() {
    return program;
  }

  public String nodeId() {
    return (String) settings.get("raft-actors.node.node-id");
  }

  /** Returns the entry for this node in {@code initial-nodes}. */
  public String rosterEntry() {
    return nodeId() + "@" + host + ":" + PORT;
  }

  public String host() {
    return host;
  }

  /** Gives the machine another address, which the next start uses. */
  public void moveTo(String newHost) {
    host = newHost;
    moved = true;
  }

  /** Tells whether the machine has ever been given another address. */
  public boolean hasMoved() {
    return moved;
  }

  public MachineClock clock() {
    return clock;
  }

  public SimulatedDisk disk() {
    return disk;
  }

  public StateDisk state() {
    return state;
  }

  public Costs costs() {
    return costs;
  }

  public Application application() {
    return application;
  }

  public Room room() {
    return room;
  }

  public StoreDevice device() {
    return device;
  }

  /** Returns the partitions that were discarded here after their last state machine was made. */
  public Set<PartitionId> discarded() {
    return discarded;
  }

  /** Returns the process of the node, which may be paused or stopping, or null if none lives. */
  public @Nullable NodeProcess process() {
    return process != null && process.process().isAlive() ? process : null;
  }

  /** Tells whether a process lives that is neither paused nor stopping. */
  public boolean isUp() {
    return process != null && process.process().isRunning() && !process.isStopping();
  }

  /** Tells whether the node is meant to run, even if its supervisor has yet to restart it. */
  public boolean isWanted() {
    return wanted;
  }

  public void onExit(Consumer<Exit> listener) {
    exitListeners.add(listener);
  }

  /** Tells a listener of each crash of a replica. The cause is null if the replica just stopped. */
  public void onReplicaCrash(Consumer<@Nullable Throwable> listener) {
    crashListeners.add(listener);
  }

  /** Tells a listener of each call of the operator at this machine, with its coming answer. */
  public void onCall(BiConsumer<String, CompletableFuture<?>> listener) {
    callListeners.add(listener);
  }

  public void called(String what, CompletableFuture<?> answer) {
    callListeners.forEach(listener -> listener.accept(what, answer));
  }

  /** Starts the node. If its last process is still stopping, the start follows the end. */
  public void start() {
    startsWhenReleased = holds > 0;
    wanted = !retired && holds == 0;
    if (wanted && process() == null) {
      FileSystem files = disk.newProcess();
      Address address = new Address("pekko", SYSTEM_NAME, host, PORT);
      process = new NodeProcess(this, network, nextProcessName(), files, address);
      world.trace().add(process.process().name(), "starts at " + host);
    }
  }

  /** Lets the supervisor restart a node that is exiting, after its usual delay. */
  public void restartAfterExit() {
    wanted = true;
  }

  /** Asks the node to shut down in order, as SIGTERM does. */
  public void stop() {
    wanted = false;
    if (process() != null) {
      process.shutDown();
    }
  }

  /** Kills the process, as SIGKILL does. The operating system keeps unsynced data. */
  public void kill() {
    wanted = false;
    if (process() != null) {
      process.kill();
    }
  }

  /**
   * Cuts the power, which drops unsynced data.
   *
   * @return the batches of the store that had been durable, and are unreadable now
   */
  public List<Batch> cutPower(LastBatch lastBatch) {
    if (process != null) {
      process.endpoint().vanish();
    }
    List<Batch> lost = device.powerCut(lastBatch);
    kill();
    disk.powerCut(random);
    return lost;
  }

  /** Kills the process and empties the disk. The settings stay, so the node can be started. */
  public void wipe() {
    loseDisk();
    disk.wipe();
    state.wipe();
  }

  /** Kills the process, and replaces the content of the disk by an older copy. */
  public void putBack(SimulatedDisk.Copy copy) {
    loseDisk();
    disk.putBack(copy);
    state.putBack(copy);
  }

  private void loseDisk() {
    kill();
    lostDisk = true;
    lossListeners.forEach(Runnable::run);
  }

  /** Tells whether the disk has been wiped or put back, so that the node must never vote again. */
  public boolean hasLostItsDisk() {
    return lostDisk;
  }

  void onLostDisk(Runnable listener) {
    lossListeners.add(listener);
  }

  /** Kills the process for good. Later calls of {@link #start} have no effect. */
  public void retire() {
    retired = true;
    kill();
  }

  public boolean isRetired() {
    return retired;
  }

  /** Starts a retired machine after all. */
  public void comeBack() {
    retired = false;
    start();
  }

  /** Kills the process, and defers all starts until {@link #release}. */
  public void hold() {
    startsWhenReleased |= wanted;
    holds++;
    kill();
  }

  /** Ends one {@link #hold}. The node starts if it was running then, or has been started since. */
  public void release() {
    if (--holds == 0 && startsWhenReleased) {
      start();
    }
  }

  World world() {
    return world;
  }

  String nextProcessName() {
    return name + "#" + ++starts;
  }

  public Ledger.Observer observer() {
    return observer;
  }

  void replicaEnded(@Nullable Throwable cause) {
    crashListeners.forEach(listener -> listener.accept(cause));
  }

  void exited(int code, String reason, boolean requested, boolean started, Downed downed) {
    world.trace().add(name, "exits with " + code);
    world.trace().remark(name, reason);
    Exit exit = new Exit(this, code, reason, requested, started, downed);
    wanted &= requested || code == RESTART_CODE;
    exitListeners.forEach(listener -> listener.accept(exit));
    world.after(
        Duration.ofMillis(random.nextLong(500, 3_000)),
        () -> {
          if (wanted) {
            start();
          }
        });
  }

  @Override
  public String toString() {
    return name;
  }
}
