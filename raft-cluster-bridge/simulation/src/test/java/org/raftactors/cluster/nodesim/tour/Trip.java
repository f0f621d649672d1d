package org.raftactors.cluster.nodesim.tour;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.Token;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.ClusterPartitions;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RequestId;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The cluster of one {@link Excursion}. Here, a condition that is not met fails the run. */
final class Trip {

  private static final Duration LOOK_EVERY = Duration.ofMillis(100);

  final World world;
  final int variant;
  private final Chronicle chronicle;
  private final Map<String, Object> settings = new TreeMap<>();
  private Site site;
  private Visit visit;
  private Roles roles;

  Trip(World world, int variant) {
    this.world = world;
    this.variant = variant;
    this.chronicle = new Chronicle(world, "a");
    set("sleep.after", variant % 4 == 3 ? "off" : "2s").set("node.founding-delay", "0s");
  }

  /** Gives all nodes a setting below {@code raft-actors}. */
  Trip set(String path, Object value) {
    settings.put("raft-actors." + path, value);
    return this;
  }

  /** Creates the machines, which are in the zones z1, z2, z0, z1 and so on if there are zones. */
  Trip prepare(int nodes, int zones, int partitions) {
    set("node.partitions", partitions);
    Shape shape = new Shape(nodes, zones, variant % 5 == 4 ? 20_000_000 : 1_000_000, settings);
    world.trace().add("excursion", shape.toString());
    site = new Site(world, shape, chronicle::observer);
    visit = new Visit(site);
    roles = new Roles(visit, new Writes(visit, chronicle));
    site.addFounders();
    return this;
  }

  /** Starts the nodes that are down, and waits until all nodes are ready. */
  void start() {
    site.machines().forEach(Machine::start);
    await("all nodes start", 30, () -> site.serving().equals(site.machines()));
    for (NodeProcess each : visit.nodes()) {
      await(each.process() + " is ready", 30, () -> visit.ask(each, each.node()::ready));
    }
  }

  /** Adds a machine whose node is to join. */
  Machine addJoiner() {
    List<String> contacts = site.serving().stream().map(Machine::rosterEntry).toList();
    Machine joiner = site.addMachine();
    joiner.settings().put("raft-actors.node.join", true);
    joiner.settings().put("raft-actors.node.initial-nodes", contacts);
    return joiner;
  }

  Visit visit() {
    return visit;
  }

  Roles roles() {
    return roles;
  }

  List<Machine> machines() {
    return site.machines();
  }

  NodeProcess first() {
    return visit.nodes().get(0);
  }

  List<PartitionId> partitions() {
    return first().partitions().stream().map(ClusterPartition::id).toList();
  }

  /** Calls the operator's API of a node. */
  <T> T change(NodeProcess at, Function<ClusterPartitions, CompletionStage<T>> call) {
    return visit.ask(at, () -> call.apply(at.node().cluster().partitions()));
  }

  NodeId leaderOf(PartitionId id) {
    await(id + " has a leader", 30, () -> roles.leaderOf(id).isPresent());
    return roles.leaderOf(id).orElseThrow();
  }

  /** Makes a node the leader of a partition, if it is not yet. */
  void transfer(PartitionId id, NodeId to) {
    NodeProcess at = first();
    await(
        to + " takes " + id + " over",
        30,
        () -> {
          if (!leaderOf(id).equals(to)) {
            var unused = visit.ask(at, () -> at.node().leaders().transfer(id, to));
          }
          return leaderOf(id).equals(to);
        });
  }

  /** Returns a key that a partition owns and that has not been used. */
  String keyOf(PartitionId id) {
    ClusterPartition partition = first().node().cluster().partitions().get(id).orElseThrow();
    return Stream.generate(() -> "k" + visit.newNumber())
        .filter(partition.range().orElseThrow()::contains)
        .findFirst()
        .orElseThrow();
  }

  /** Appends an entry of at least some bytes to a key. */
  Token write(String key, int bytes) {
    NodeProcess at = first();
    String command = key + " a" + visit.newNumber() + "x".repeat(bytes);
    RequestId id = RequestId.of("write " + visit.newNumber(), "");
    return roles.writes().committed(at, () -> at.client().proposeOnce(key, command, id)).token();
  }

  /** Proposes an entry for a new key of a partition, and does not wait for the outcome. */
  void propose(NodeProcess at, PartitionId id) {
    String key = keyOf(id);
    String command = key + " a" + visit.newNumber();
    var unused = visit.send(at, () -> at.client().propose(key, command));
  }

  String valueOf(String key) {
    return chronicle.value(key);
  }

  /** Demands that a condition comes true within some seconds. */
  void await(String what, double seconds, BooleanSupplier condition) {
    long end = world.now() + nanos(seconds);
    while (!condition.getAsBoolean()) {
      demand(world.now() < end, "it does not come true within " + seconds + " s that " + what);
      world.runFor(LOOK_EVERY);
    }
  }

  /** Demands that a condition stays true for some seconds. */
  void keep(String what, double seconds, BooleanSupplier condition) {
    long begin = world.now();
    while (world.now() < begin + nanos(seconds)) {
      demand(
          condition.getAsBoolean(),
          "it is true for only %.1f s instead of %.1f s that %s"
              .formatted(since(begin), seconds, what));
      world.runFor(LOOK_EVERY);
    }
  }

  void demand(boolean condition, String otherwise) {
    visit.need(condition, otherwise);
  }

  /** Returns the seconds since a time of the world. */
  double since(long time) {
    return (world.now() - time) / 1e9;
  }

  private static long nanos(double seconds) {
    return (long) (seconds * 1e9);
  }
}
