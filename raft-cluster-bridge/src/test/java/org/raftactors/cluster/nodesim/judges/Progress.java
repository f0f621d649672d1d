package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges progress without healing. If a majority of a partition's voters is up, connected and has
 * working disks, then a write and a linearizable read through each of these voters must succeed. In
 * a joint configuration, both sets of voters need such a majority.
 */
public final class Progress {

  public static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Duration RETRY = Duration.ofMillis(500);

  private record Demand(String key, Machine machine) {
    @Override
    public String toString() {
      return key + " through " + machine;
    }
  }

  private final Site site;
  private final World world;
  private final List<String> keys;
  private final BiFunction<NodeProcess, String, CompletableFuture<Boolean>> probe;
  private View view = new View("", List.of(), Set.of());

  /**
   * Creates the judge.
   *
   * @param probe writes and then reads a key through a node, and tells whether both succeeded
   */
  public Progress(
      Site site,
      List<String> keys,
      BiFunction<NodeProcess, String, CompletableFuture<Boolean>> probe) {
    this.site = site;
    this.world = site.world();
    this.keys = keys;
    this.probe = probe;
  }

  /** Demands progress, and demands it again after one of the serving nodes has been restarted. */
  public void demandAlsoAfterARestart(int round) {
    List<Machine> serving = demand();
    if (!serving.isEmpty()) {
      Machine restarted = serving.get(world.random("restart " + round).nextInt(serving.size()));
      world.trace().add("progress", "restart " + restarted);
      restarted.kill();
      restarted.start();
      demand();
    }
  }

  /** Runs until all that must serve has served, and returns the machines that had to serve. */
  public List<Machine> demand() {
    List<Demand> demands = demands();
    List<Demand> open = new ArrayList<>(demands);
    demands.forEach(each -> tryUntilDone(each, open));
    world.trace().add("progress", "demanded: " + open);
    world.count(open.isEmpty() ? "calm without a majority" : "calm with a majority");
    if (!world.runUntil(open::isEmpty, PATIENCE)) {
      // Plans go on in a calm, so a machine may have left, or may have given its voter away.
      open.retainAll(demands());
      if (!open.isEmpty()) {
        world.fail("progress", "no write and read of " + open + " within " + PATIENCE);
        world.runFor(Duration.ZERO);
      }
      world.count("demand outdated by a plan");
    }
    return demands.stream().map(Demand::machine).filter(Machine::isWanted).toList();
  }

  private List<Demand> demands() {
    view = View.newest(site).orElse(view);
    Majorities majorities = new Majorities(site, view);
    List<Demand> demands = new ArrayList<>();
    for (ClusterPartition partition : view.partitions()) {
      String key = keyOf(partition);
      if (key != null) {
        mustServe(majorities, partition).forEach(each -> demands.add(new Demand(key, each)));
      }
    }
    return demands;
  }

  private String keyOf(ClusterPartition partition) {
    return partition
        .range()
        .flatMap(range -> keys.stream().filter(range::contains).findFirst())
        .orElse(null);
  }

  private void tryUntilDone(Demand demand, List<Demand> open) {
    Machine machine = demand.machine();
    if (site.marks(machine).contains(Mark.GONE)) {
      open.remove(demand);
    }
    if (open.contains(demand)) {
      if (machine.isUp() && machine.process().hasNode()) {
        var unused =
            probe
                .apply(machine.process(), demand.key())
                .thenAccept(done -> open.removeIf(each -> done && each.equals(demand)));
      }
      world.after(RETRY, () -> tryUntilDone(demand, open));
    }
  }

  /** Returns the voters through which a partition must serve at present. */
  private List<Machine> mustServe(Majorities majorities, ClusterPartition partition) {
    List<PartitionId> needed = new ArrayList<>(List.of(partition.id()));
    // reshaping.md, "Failures during a plan": the keys of a split or merge wait while its other
    // partition or the system partition has no majority.
    partition
        .plan()
        .filter(plan -> plan.kind() != PartitionPlan.Kind.MOVE)
        .ifPresent(plan -> needed.addAll(majorities.neededBy(plan)));
    List<Machine> voters = majorities.voters(partition.id());
    List<Machine> group = majorities.groupFor(needed);
    List<Machine> informed =
        majorities.groupFor(Stream.concat(needed.stream(), Stream.of(Majorities.SYSTEM)).toList());
    return group.stream()
        .filter(each -> voters.isEmpty() || voters.contains(each))
        .filter(each -> informed.contains(each) || knowsTheRange(each, majorities, partition))
        .toList();
  }

  /** Without the system partition, a node cannot learn how a split or merge has ended. */
  private boolean knowsTheRange(
      Machine machine, Majorities majorities, ClusterPartition partition) {
    int initialPartitions = (int) site.shape().settings().get("raft-actors.node.partitions");
    long known =
        machine.isUp() && machine.process().isStarted()
            ? View.of(machine).partitions().stream()
                .filter(each -> each.id().equals(partition.id()))
                .mapToLong(ClusterPartition::generation)
                .findAny()
                .orElse(0)
            : partition.generation() == 1 && partition.id().value() <= initialPartitions ? 1 : 0;
    return known > 0
        && majorities.logs(partition.id()).configurations().stream()
            .allMatch(each -> each.fence().admits(known));
  }
}
