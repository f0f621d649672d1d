package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Judges progress without healing. If a majority of a partition's voters is up, connected and has
 * working disks, then a write and a linearizable read through each of these voters must succeed.
 */
public final class Progress {

  public static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final Duration RETRY = Duration.ofMillis(500);

  private final Site site;
  private final World world;
  private final List<String> keys;
  private final BiFunction<NodeProcess, String, CompletableFuture<Boolean>> probe;
  private List<ClusterPartition> partitions = List.of();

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
    site.serving().stream()
        .findFirst()
        .ifPresent(any -> partitions = any.process().node().cluster().partitions().list());
    Set<String> open = new TreeSet<>();
    List<Machine> serving = new ArrayList<>();
    for (ClusterPartition partition : partitions) {
      String key = keyOf(partition);
      for (Machine machine : key == null ? List.<Machine>of() : mustServe(partition)) {
        String demand = partition.id() + " through " + machine;
        open.add(demand);
        serving.add(machine);
        tryUntilDone(machine, key, demand, open);
      }
    }
    world.trace().add("progress", "demanded: " + open);
    world.count(open.isEmpty() ? "calm without a majority" : "calm with a majority");
    if (!world.runUntil(open::isEmpty, PATIENCE)) {
      world.fail("progress", "no write and read of " + open + " within " + PATIENCE);
      world.runFor(Duration.ZERO);
    }
    return serving;
  }

  private String keyOf(ClusterPartition partition) {
    return partition
        .range()
        .flatMap(range -> keys.stream().filter(range::contains).findFirst())
        .orElse(null);
  }

  private void tryUntilDone(Machine machine, String key, String demand, Set<String> open) {
    if (open.contains(demand)) {
      if (machine.isUp() && machine.process().hasNode()) {
        var unused =
            probe
                .apply(machine.process(), key)
                .thenAccept(done -> open.removeIf(each -> done && each.equals(demand)));
      }
      world.after(RETRY, () -> tryUntilDone(machine, key, demand, open));
    }
  }

  private List<Machine> mustServe(ClusterPartition partition) {
    List<Machine> voters = voters(List.of(partition));
    List<Machine> majority = soundMajority(voters);
    // disks.md, "After a power cut": a voter that doubts the end of its log waits for all voters.
    boolean mayWait =
        majority.size() < voters.size()
            && majority.stream().anyMatch(each -> site.marks(each).contains(Mark.POWER_CUT));
    return mayWait || !majority.stream().allMatch(this::canStart) ? List.of() : majority;
  }

  /** operating.md: after a start or a resumption, a node waits for a majority of the nodes. */
  private boolean canStart(Machine machine) {
    return soundMajority(voters(partitions)).contains(machine)
        || soundMajority(site.machines()).contains(machine);
  }

  private List<Machine> voters(List<ClusterPartition> of) {
    return site.machines().stream()
        .filter(
            machine ->
                of.stream()
                    .flatMap(partition -> partition.replicas().stream())
                    .filter(replica -> replica.role() != ClusterPartition.Role.LEARNER)
                    .anyMatch(replica -> replica.node().value().equals(machine.nodeId())))
        .toList();
  }

  /**
   * Returns a largest group of healthy machines without faults between them, if it is a majority.
   */
  private List<Machine> soundMajority(List<Machine> machines) {
    List<Machine> best = List.of();
    for (int members = 1; members < 1 << machines.size(); members++) {
      List<Machine> group = new ArrayList<>();
      for (int i = 0; i < machines.size(); i++) {
        if ((members >> i & 1) == 1) {
          group.add(machines.get(i));
        }
      }
      if (group.size() > best.size() && group.stream().allMatch(each -> isSoundIn(group, each))) {
        best = group;
      }
    }
    return 2 * best.size() > machines.size() ? best : List.of();
  }

  private boolean isSoundIn(List<Machine> group, Machine machine) {
    return machine.isWanted()
        && (machine.process() == null || machine.process().process().isRunning())
        && !site.marks(machine).contains(Mark.BAD_DISK)
        && group.stream().allMatch(other -> site.network().isSound(machine.name(), other.name()));
  }
}
