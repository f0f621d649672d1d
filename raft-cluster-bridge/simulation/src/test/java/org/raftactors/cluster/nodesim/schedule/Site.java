package org.raftactors.cluster.nodesim.schedule;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Ledger;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.Room;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.resources.Scarcity;
import org.raftactors.cluster.nodesim.store.SimulatedStores;

/** The machines of a run and their network, and what the schedule has done to them. */
public final class Site {

  /** Something that the schedule has done to a machine, and that judges must take into account. */
  public enum Mark {
    /** The power was cut, so the end of the log may be in doubt. */
    POWER_CUT,
    /** The store has lost a write that it had acknowledged. */
    LOST_WRITE,
    /** The node was started on a wiped disk, or on an older copy of its disk. */
    LOST_DISK,
    /** The snapshots were deleted at some time. */
    LOST_SNAPSHOTS,
    /** The journal of one replica was deleted at some time. */
    LOST_REPLICA,
    /** A disk has had no space at all at some time. */
    RAN_OUT_OF_SPACE,
    /** The node was started in order to join the cluster. */
    JOINER,
    /** The node was started from a backup. */
    RESTORED,
    /** The operator has asked that the node leaves or is replaced, whatever came of that. */
    DISMISSED,
    /** The node has ended because it has left, or because its cluster has not taken it in. */
    GONE,
    /** The node was to replace another node, and has ended because it was refused. */
    REFUSED_JOINER,
    /** A second cluster uses the address of the machine at present. */
    LENDS_ITS_ADDRESS,
    /** The disk is failing, hanging or slow at present. */
    BAD_DISK,
    /** The applications throw or hang at present. */
    BAD_APPLICATION,
    /** Only the named application throws, hangs or is missing at present. */
    BAD_NAMED_APPLICATION,
    /** The node has had a changed {@code apply}, or a replica of it has been outvoted. */
    DIVERGED,
    /** The wall clock has jumped at some time, which a node takes for a pause. */
    CLOCK_JUMPED,
    /** The disk has failed or hung at some time, or the process has stood still. */
    STALLED
  }

  private final World world;
  private final Shape shape;
  private final Network network;
  private final Map<Class<?>, Object> parts = new HashMap<>();
  private final SimulatedStores stores = new SimulatedStores();
  private final Function<String, Ledger.Observer> observers;
  private final List<Machine> machines = new ArrayList<>();
  private final List<Consumer<Machine>> machineListeners = new ArrayList<>();
  private final Map<String, Set<Mark>> marks = new HashMap<>();
  private final Set<String> deletedJournals = new HashSet<>();
  private final DiskLogs logs = new DiskLogs();
  private int fewestVoters;
  private boolean recovered;
  private int added;

  /**
   * Creates a site without machines.
   *
   * @param observers gives the observer for the state machines of a machine, by its name
   */
  public Site(World world, Shape shape, Function<String, Ledger.Observer> observers) {
    this.world = world;
    this.shape = shape;
    this.observers = observers;
    this.network = new Network(world, shape.networkNanos());
    if (shape.settings().containsKey(Network.TCP)) {
      network.useTcp();
    }
    if (NodeConfiguration.isGuest(shape.settings())) {
      network.shareConnections();
    }
    this.fewestVoters = shape.nodes();
    onNewMachine(logs::follow);
    Scarcity.applyTo(this);
  }

  /** Adds the machines of the shape, with the settings for founding a cluster. */
  public void addFounders() {
    for (int i = 0; i < shape.nodes(); i++) {
      addMachine();
    }
    List<String> roster = machines.stream().map(Machine::rosterEntry).toList();
    machines.forEach(each -> each.settings().put("raft-actors.node.initial-nodes", roster));
  }

  /** Adds a machine with a new address and a new node id. Its node is not started. */
  public Machine addMachine() {
    int number = ++added;
    String name = "n" + number;
    Machine machine = new Machine(network, stores, name, "10.0.0." + number, observers.apply(name));
    machine.settings().putAll(shape.settings());
    machine.settings().put("raft-actors.node.node-id", name);
    if (shape.zones() > 0) {
      machine.settings().put("raft-actors.node.zone", "z" + number % shape.zones());
    }
    if (shape.settings().containsKey(Room.SNAPSHOT_SETTING)) {
      machine.disk().mount(Shape.SECOND_DISK);
    }
    machines.add(machine);
    machineListeners.forEach(listener -> listener.accept(machine));
    return machine;
  }

  /** Tells a listener of each machine that is added from now on. */
  public void onNewMachine(Consumer<Machine> listener) {
    machineListeners.add(listener);
  }

  /** Makes a part of the run known to the actions, which are given only the site. */
  public <T> void addPart(Class<T> type, T part) {
    parts.put(type, part);
  }

  public <T> T part(Class<T> type) {
    return type.cast(parts.get(type));
  }

  public World world() {
    return world;
  }

  public Shape shape() {
    return shape;
  }

  public DiskLogs logs() {
    return logs;
  }

  /** Returns the lowest number of voters that a partition may have, which faults must respect. */
  public int fewestVoters() {
    return recovered ? 1 : fewestVoters;
  }

  /** Returns the lowest number of voters that the operator has allowed a partition to shrink to. */
  public int allowedVoters() {
    return fewestVoters;
  }

  /** Notes that a recovery has left each partition with one voter. */
  public void noteRecovery() {
    recovered = true;
  }

  public boolean hasBeenRecovered() {
    return recovered;
  }

  /** Notes that the operator has asked for a replication factor. */
  public void allowVoters(int voters) {
    fewestVoters = Math.min(fewestVoters, voters);
  }

  public Network network() {
    return network;
  }

  public SimulatedStores stores() {
    return stores;
  }

  public List<Machine> machines() {
    return machines;
  }

  /** Returns the machines on which an application can call a node that has started. */
  public List<Machine> serving() {
    return machines.stream().filter(each -> each.isUp() && each.process().isStarted()).toList();
  }

  /** Returns the marks of a machine, which the caller may change. */
  public Set<Mark> marks(Machine machine) {
    return marks.computeIfAbsent(machine.name(), name -> new HashSet<>());
  }

  /** Returns the persistence ids of the journals that faults have deleted, to be added to. */
  public Set<String> deletedJournals() {
    return deletedJournals;
  }

  /** Tells whether a fault may have destroyed a copy of a write, so that no other copy may go. */
  public boolean hasRiskedCopies() {
    return anyHas(Mark.POWER_CUT) || anyHas(Mark.DIVERGED) || hasLostData();
  }

  /** Tells whether a node has lost its disk, its snapshots or a journal. */
  public boolean hasLostData() {
    return anyHas(Mark.LOST_DISK) || anyHas(Mark.LOST_SNAPSHOTS) || anyHas(Mark.LOST_REPLICA);
  }

  /** Tells whether any clock has jumped. A log keeps that time when the machine has gone. */
  public boolean hasHadAClockJump() {
    return marks.values().stream().anyMatch(each -> each.contains(Mark.CLOCK_JUMPED));
  }

  /** Tells whether any machine has a mark. */
  public boolean anyHas(Mark mark) {
    return machines.stream().anyMatch(machine -> marks(machine).contains(mark));
  }
}
