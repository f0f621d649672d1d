package org.raftactors.cluster.nodesim;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.raftactors.PartitionId;
import org.raftactors.cluster.LeaderTransfer;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.RaftNode;
import org.raftactors.cluster.internal.runtime.explain.Explanation;
import org.raftactors.cluster.internal.runtime.explain.Finding;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Chronicle;
import org.raftactors.cluster.nodesim.judges.Linearizability;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.network.Network;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Shape;
import org.raftactors.cluster.nodesim.schedule.Site;

/** Simulated nodes with three partitions, for directed scenarios about their leaders. */
final class SteeredCluster implements AutoCloseable {

  static final List<PartitionId> PARTITIONS =
      List.of(new PartitionId(1), new PartitionId(2), new PartitionId(3));

  final World world = new World(1);
  final Site site;
  final Clients clients;
  private boolean writing;
  private int writes;

  /** Prepares nodes that are in the zones z1, z2, z0, z1 and so on, without starting them. */
  SteeredCluster(int nodes, Map<String, Object> settings) {
    this(nodes, settings, true);
  }

  /**
   * A test that gives the cluster a second history must keep the clients away, which would notice.
   */
  SteeredCluster(int nodes, Map<String, Object> settings, boolean withClients) {
    Map<String, Object> all = new TreeMap<>(settings);
    all.putIfAbsent("raft-actors.node.partitions", PARTITIONS.size());
    all.put("raft-actors.sleep.after", "2s");
    Chronicle chronicle = new Chronicle(world, "a");
    site = new Site(world, new Shape(nodes, 3, 1_000_000, all), chronicle::observer);
    clients =
        new Clients(
            site,
            chronicle,
            new Linearizability(world, chronicle),
            withClients ? site::serving : List::of);
    site.addFounders();
    world.every(Duration.ofMillis(400), this::write);
  }

  /** Starts the nodes that do not run, and lets them settle. */
  SteeredCluster start() {
    site.machines().forEach(Machine::start);
    world.runUntil(() -> site.serving().size() == site.machines().size(), Duration.ofMinutes(1));
    assertThat(site.serving()).isEqualTo(site.machines());
    pass(10);
    return this;
  }

  Machine node(int number) {
    return site.machines().get(number - 1);
  }

  void pass(int seconds) {
    world.runFor(Duration.ofSeconds(seconds));
  }

  /** Cuts a node off from all others, and lets them elect their leaders. */
  void cutOff(Machine machine) {
    Set<String> others = new TreeSet<>(site.machines().stream().map(Machine::name).toList());
    others.remove(machine.name());
    site.network().add(Network.Fault.cut(Set.of(machine.name()), others));
    site.network().add(Network.Fault.cut(others, Set.of(machine.name())));
    pass(5);
  }

  /** Starts or stops a trickle of writes to all partitions. */
  void writing(boolean on) {
    writing = on;
  }

  private void write() {
    if (writing) {
      String key = Clients.KEYS.get(writes++ % Clients.KEYS.size());
      var unused = clients.write(site.serving().get(0).process(), key);
    }
  }

  <T> CompletableFuture<T> send(Machine at, Function<RaftNode, CompletionStage<T>> request) {
    NodeProcess process = at.process();
    return CompletableFuture.supplyAsync(() -> request.apply(process.node()), process.process())
        .thenCompose(stage -> stage);
  }

  <T> T answer(CompletableFuture<T> request) {
    assertThat(world.runUntil(request::isDone, Duration.ofSeconds(30))).as("answered").isTrue();
    return request.join();
  }

  <T> T ask(Machine at, Function<RaftNode, CompletionStage<T>> request) {
    return answer(send(at, request));
  }

  LeaderTransfer transfer(int asked, long partition, String to) {
    return ask(
        node(asked), at -> at.leaders().transfer(new PartitionId(partition), new NodeId(to)));
  }

  Explanation explain() {
    return ask(site.serving().get(0), at -> at.cluster().explain());
  }

  List<Finding> findings(String code) {
    return explain().findings().stream().filter(each -> each.code().equals(code)).toList();
  }

  /** Returns the nodes that lead p1, p2 and p3. */
  List<String> leaders() {
    return ofPartitions(each -> each.leader().map(NodeId::value).orElse("none"));
  }

  List<Long> terms() {
    return ofPartitions(Explanation.Partition::term);
  }

  private <T> List<T> ofPartitions(Function<Explanation.Partition, T> part) {
    return explain().partitions().stream().filter(each -> each.id().value() > 0).map(part).toList();
  }

  /** Counts the warnings in the logs of all nodes that contain a text. */
  long warnings(String text) {
    return world.trace().lines().stream()
        .filter(line -> line.contains("WARN") && line.contains(text))
        .count();
  }

  @Override
  public void close() {
    world.close();
  }
}
