package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeProcess;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.process.MachineClock;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.internal.support.process.SteadyClock;

/**
 * Judges progress without healing. If a majority of a partition's voters is up, connected and has
 * working disks with room, then a write and a linearizable read through each of these voters must
 * succeed. In a joint configuration, both sets of voters need such a majority.
 */
public final class Progress {

  public static final Duration PATIENCE = Duration.ofSeconds(60);

  private static final long SMALL_LEAP_MILLIS = 1_000;

  private static final String WRITE = "write and read";
  private static final Duration RETRY = Duration.ofMillis(500);

  /** The time in which the nodes must have noticed that a network is slow. */
  private static final Duration UNTIL_NOTICED = Duration.ofSeconds(20);

  /** Ends a run in which a partition rightly rejects writes until a backup is restored. */
  public static final class NeedsARestore extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private record Demand(
      String key, Machine machine, ClusterPartition partition, List<Machine> voters, long madeAt) {
    @Override
    public String toString() {
      return key + " through " + machine;
    }
  }

  private final Site site;
  private final World world;
  private final List<String> keys;
  private final BiFunction<NodeProcess, String, CompletableFuture<Boolean>> probe;
  private View view = View.NONE;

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
    LastView.of(site).forget();
  }

  /** Demands progress, and demands it again after one of the serving nodes has been restarted. */
  public void demandAlsoAfterARestart(int round) {
    List<Machine> served = demand();
    List<Machine> serving = served.stream().filter(new Majorities(site, view)::canStart).toList();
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
    return demand(WRITE, keys, probe);
  }

  /**
   * Demands that timers fire wherever a write would have to succeed, without the help of a write.
   *
   * @param waiting gives the keys whose timers have yet to fire
   */
  public void demandTimers(Supplier<List<String>> waiting) {
    if (!waiting.get().isEmpty()) {
      world.count("timers demanded in a calm");
      demand(
          "timer",
          waiting.get(),
          (at, key) -> CompletableFuture.completedFuture(!waiting.get().contains(key)));
    }
  }

  private List<Machine> demand(
      String what,
      List<String> among,
      BiFunction<NodeProcess, String, CompletableFuture<Boolean>> attempt) {
    List<Demand> demands = demands(among);
    long began = world.now();
    Predicate<Demand> awaitsALeap = demand -> awaitsALeap(demand, began);
    List<Demand> held = new ArrayList<>(demands.stream().filter(awaitsALeap).toList());
    List<Demand> open = new ArrayList<>(demands.stream().filter(it -> !held.contains(it)).toList());
    demands.forEach(each -> tryUntilDone(each, held.contains(each) ? held : open, attempt));
    world.trace().add("progress", "demanded: " + open + (held.isEmpty() ? "" : ", later " + held));
    boolean isAnyOpen = !open.isEmpty() || !held.isEmpty();
    world.count(isAnyOpen ? "calm with a majority" : "calm without a majority");
    judge(what, open);
    if (!held.isEmpty()) {
      world.count("calm that waits for a leap of clocks");
      long end = Math.max(began + MachineClock.LEAP_LASTS.toNanos(), endOfLeaps(running()));
      while (world.now() < end && held.stream().anyMatch(awaitsALeap)) {
        world.runUntil(held::isEmpty, RETRY);
      }
      judge(what, held);
    }
    return demands.stream().map(Demand::machine).filter(Machine::isWanted).toList();
  }

  private void judge(String what, List<Demand> open) {
    long begun = world.now();
    if (what.equals(WRITE) && !open.isEmpty()) {
      demandHealing(open);
    }
    if (!world.runUntil(open::isEmpty, PATIENCE.minusNanos(world.now() - begun))) {
      view = View.newest(site).orElse(view);
      Majorities majorities = new Majorities(site, view);
      open.removeAll(
          List.copyOf(open).stream().filter(each -> isExcused(each, majorities)).toList());
      if (!open.isEmpty() && open.stream().allMatch(this::needsARestore)) {
        throw new NeedsARestore();
      } else if (!open.isEmpty()) {
        Standstill.fail(site, "progress", "no " + what + " of " + open + " within " + PATIENCE);
      }
    }
  }

  /** without-recording.md: if no majority agrees on the writes, the partition stops writing. */
  private boolean needsARestore(Demand demand) {
    Applications applications = site.part(Applications.class);
    return applications != null
        && view.ownerOf(demand.key())
            .filter(it -> applications.noMajorityAgrees(it.id()))
            .isPresent();
  }

  /**
   * monitoring.md: writes are rejected while a leap that has not lasted would move the time of a
   * majority of the voters. That is not so if a majority serves without a leap, or if half of the
   * voters serve without being ahead of the leapt ones. The clock of an absent voter may be ahead.
   */
  private boolean awaitsALeap(Demand demand, long began) {
    List<Machine> leapt =
        running().stream()
            .filter(each -> each.clock().ignoredUntil() > began)
            .filter(Progress::ignoresALeap)
            .toList();
    if (leapt.isEmpty()) {
      return false;
    }
    // The map of a node that has just started may lack voters that the logs have.
    Set<String> voters =
        new TreeSet<>(new Majorities(site, view).listedVoters(demand.partition().id()));
    demand.voters().forEach(each -> voters.add(each.nodeId()));
    List<Machine> own = leapt.stream().filter(each -> voters.contains(each.nodeId())).toList();
    List<Machine> steady =
        site.serving().stream()
            .filter(each -> voters.contains(each.nodeId()) && !own.contains(each))
            .toList();
    if (own.isEmpty() || 2 * steady.size() > voters.size()) {
      return false;
    }
    long earliest = own.stream().mapToLong(Progress::believedMillis).min().orElseThrow();
    long notAhead =
        steady.stream()
            .filter(each -> believedMillis(each) <= earliest + SMALL_LEAP_MILLIS)
            .count();
    return 2 * notAhead < voters.size();
  }

  /** A node that is still starting has to serve too, and can already ignore a leap. */
  private List<Machine> running() {
    return site.machines().stream().filter(Machine::isUp).toList();
  }

  /** Returns the patience with timers, which do not fire while these nodes ignore a leap. */
  public static Duration patienceWithTimers(World world, List<Machine> nodes) {
    return PATIENCE.plusNanos(Math.max(0, endOfLeaps(nodes) - world.now()));
  }

  private static long endOfLeaps(List<Machine> nodes) {
    return nodes.stream()
        .filter(Progress::ignoresALeap)
        .mapToLong(each -> Math.max(0, each.clock().ignoredUntil()))
        .max()
        .orElse(0);
  }

  /** Tells whether a running node ignores a leap of its clock, or the time of a suspension. */
  static boolean ignoresALeap(Machine machine) {
    return machine.clock().millis() > believedMillis(machine) + SMALL_LEAP_MILLIS;
  }

  private static long believedMillis(Machine machine) {
    return SteadyClock.of(machine.process().process()).millis();
  }

  /** A partition whose voters or keys have changed meanwhile keeps the longer patience. */
  private void demandHealing(List<Demand> open) {
    Healing healing = new Healing(site);
    List<Machine> needed = open.stream().map(Demand::machine).distinct().toList();
    if (healing.judgesTheCalm(view) && !healing.await("a storm", open::isEmpty, needed)) {
      view = View.newest(site).orElse(view);
      Majorities majorities = new Majorities(site, view);
      List<Demand> late =
          open.stream()
              .filter(each -> isUnchanged(each, majorities) && !isExcused(each, majorities))
              .toList();
      if (late.isEmpty()) {
        world.count("healing: a late partition is excused");
      } else {
        healing.fail(late, "a storm");
      }
    }
  }

  private boolean isUnchanged(Demand demand, Majorities majorities) {
    ClusterPartition partition = demand.partition();
    return partition.plan().filter(plan -> plan.kind() != PartitionPlan.Kind.MOVE).isEmpty()
        && view.ownerOf(demand.key())
            .filter(owner -> owner.id().equals(partition.id()))
            .filter(owner -> owner.generation() == partition.generation())
            .isPresent()
        && majorities.voters(partition.id()).equals(demand.voters());
  }

  /** Demands that each partition serves, through whichever node. */
  void demandThroughAnyNode(String because, Predicate<String> isExcusedKey) {
    view = View.newest(site).orElse(view);
    List<String> open = new ArrayList<>();
    view.partitions().stream().map(this::keyOf).filter(Objects::nonNull).forEach(open::add);
    for (long end = world.now() + PATIENCE.toNanos(); !open.isEmpty(); ) {
      if (world.now() > end && open.stream().allMatch(isExcusedKey)) {
        world.count("excused: a move has begun after the check of readiness");
        return;
      } else if (world.now() > end) {
        Standstill.fail(
            site, "explanations", "no write and read of " + open + ", although " + because);
      }
      for (Machine machine : site.serving()) {
        for (String key : List.copyOf(open)) {
          var unused =
              probe
                  .apply(machine.process(), key)
                  .thenAccept(done -> open.removeIf(each -> done && each.equals(key)));
        }
      }
      world.runUntil(open::isEmpty, RETRY.multipliedBy(4));
    }
  }

  /** Writes and reads a key of a partition. The result is also true if it has no such key. */
  CompletableFuture<Boolean> mayServe(Machine at, PartitionId partition) {
    return View.of(at)
        .partition(partition)
        .map(this::keyOf)
        .map(key -> probe.apply(at.process(), key))
        .orElse(CompletableFuture.completedFuture(true));
  }

  private List<Demand> demands(List<String> among) {
    view = View.newest(site).or(LastView.of(site)::get).orElse(view);
    Majorities majorities = new Majorities(site, view);
    List<Demand> demands = new ArrayList<>();
    for (ClusterPartition partition : view.partitions()) {
      String key = keyOf(partition, among);
      if (key != null) {
        List<Machine> voters = majorities.voters(partition.id());
        mustServe(majorities, partition)
            .forEach(each -> demands.add(new Demand(key, each, partition, voters, world.now())));
      }
    }
    return demands;
  }

  private String keyOf(ClusterPartition partition) {
    return keyOf(partition, keys);
  }

  private static String keyOf(ClusterPartition partition, List<String> among) {
    return among.stream()
        .filter(key -> SecondLedger.holds(partition, key))
        .findFirst()
        .orElse(null);
  }

  private void tryUntilDone(
      Demand demand,
      List<Demand> open,
      BiFunction<NodeProcess, String, CompletableFuture<Boolean>> attempt) {
    Machine machine = demand.machine();
    if (site.marks(machine).contains(Mark.GONE)) {
      open.remove(demand);
    }
    if (open.contains(demand)) {
      if (machine.isUp() && machine.process().hasNode()) {
        var unused =
            attempt
                .apply(machine.process(), demand.key())
                .thenAccept(done -> open.removeIf(each -> done && each.equals(demand)));
      }
      world.after(RETRY, () -> tryUntilDone(demand, open, attempt));
    }
  }

  /** Returns the voters through which a partition must serve at present. */
  private static List<Machine> mustServe(Majorities majorities, ClusterPartition partition) {
    List<Machine> voters = majorities.voters(partition.id());
    return majorities.ableToServe(partition).stream()
        .filter(each -> voters.isEmpty() || voters.contains(each))
        .toList();
  }

  /** Applies the excuses that can become known only during the wait. Each cites the manual. */
  private boolean isExcused(Demand demand, Majorities majorities) {
    Machine machine = demand.machine();
    ClusterPartition owner = view.ownerOf(demand.key()).orElse(demand.partition());
    boolean isReshaped =
        owner.generation() != demand.partition().generation()
            || owner.plan().filter(plan -> plan.kind() != PartitionPlan.Kind.MOVE).isPresent();
    boolean isUnable = !majorities.ableToServe(owner).contains(machine);
    String excuse = null;
    if (!view.nodes().contains(machine.nodeId())) {
      excuse = "the node has left"; // scaling.md, "Removing a node"
    } else if (!majorities.mayRun(machine)
        || (isUnable && demand.voters().stream().anyMatch(each -> isHeldBack(each, majorities)))) {
      excuse = "no majority of the nodes"; // deploying.md, "Later starts"
    } else if (waitsByANewerMap(machine)) {
      excuse = "no majority of the nodes of a newer map"; // the same section
    } else if (majorities.needsAJoinBeyondACut(machine)) {
      excuse = "a join has ended beyond a cut"; // deploying.md, "Later starts"
    } else if (majorities.awaitsTheMap(machine)) {
      excuse = "the node awaits the map"; // RaftNode.start
    } else if (majorities.awaitsAFounder(machine)) {
      excuse = "the first start lacks a founder"; // deploying.md, "The first start"
    } else if (majorities.lacksRoomForTheMap(machine, owner.id())
        && !(site.serving().contains(machine)
            && new Hindrances(site, view.cluster()).canFetchItsPlace(machine, owner.id()))) {
      excuse = "no room for the map"; // known-limits.md, "Lost snapshots, or no room for them"
    } else if (isUnable
        && demand.voters().stream().anyMatch(each -> majorities.isInDoubt(each, owner.id()))) {
      excuse = "a voter is in doubt again"; // disks.md, "After a power cut"
    } else if (majorities.losesAVoter(
            owner.id(), demand.voters(), demand.madeAt() + UNTIL_NOTICED.toNanos())
        && majorities.needsAVoterOnASlowNetwork(machine, owner)) {
      excuse = "a remaining voter has a slow network"; // known-limits.md, "Moves"
    } else if (majorities.losesAVoterThatSeemedFull(machine, owner, demand.voters())) {
      excuse = "a voter without room was taken away"; // the same section
    } else if (isReshaped && isUnable) {
      excuse = "a split or merge lacks a majority"; // known-limits.md
    } else if (majorities.dependsOnABadApplication(machine, owner, demand.voters())) {
      excuse = "a bad application has shown after a move"; // known-limits.md, "Moves"
    } else if (cannotLearnTheRange(demand, majorities)) {
      excuse = "no node has the new range"; // See the comment of the package reshape.
    } else if (majorities.needsAVoterWithAnEarlierMap(machine, owner.id())) {
      excuse = "a voter lacks the map"; // RaftNode.start
    } else if (majorities.needsAVoterWithoutRoomForASnapshot(machine, owner.id())) {
      // known-limits.md, "Lost snapshots, or no room for them". The others may have compacted their
      // logs only after the demand.
      excuse = "a voter has no room for a snapshot";
    }
    if (excuse != null) {
      world.count("excused: " + excuse);
    }
    return excuse != null;
  }

  /** The nodes that serve may not know of the voters and nodes for which a start has to wait. */
  private boolean waitsByANewerMap(Machine machine) {
    return !site.serving().contains(machine)
        && machine.isUp()
        && machine.process().hasNode()
        && machine.process().state().newestVersion() > view.version()
        && LastView.of(site)
            .get()
            .filter(last -> last.cluster().equals(view.cluster()))
            .filter(last -> last.version() > view.version())
            .filter(last -> !new Majorities(site, last).mayRun(machine))
            .isPresent();
  }

  /** Tells whether a voter with a working disk waits for a majority of the nodes. */
  private boolean isHeldBack(Machine voter, Majorities majorities) {
    return voter.isWanted() && Majorities.hasWorkingDisk(site, voter) && !majorities.mayRun(voter);
  }

  /** Tells whether a node routes a key by an outdated map, and reaches no node with a newer map. */
  private boolean cannotLearnTheRange(Demand demand, Majorities majorities) {
    Machine machine = demand.machine();
    Hindrances hindrances = new Hindrances(site, view.cluster());
    if (!site.serving().contains(machine)
        || (majorities.groupToChange(List.of(Majorities.SYSTEM), any -> true).contains(machine)
            && !hindrances.lacksRoomForTheMap(machine))) {
      return false;
    }
    ClusterPartition known = View.of(machine).ownerOf(demand.key()).orElse(null);
    if (known == null) {
      // The node has yet to learn that the key's named application was created.
      return hindrances
          .lendersOf(machine)
          .allMatch(each -> View.of(each).ownerOf(demand.key()).isEmpty());
    }
    long generation = known.generation();
    return majorities.logs(known.id()).configurations().stream()
            .anyMatch(each -> !each.fence().admits(generation))
        && hindrances
            .lendersOf(machine)
            .flatMap(each -> View.of(each).ownerOf(demand.key()).stream())
            .noneMatch(each -> each.generation() > generation);
  }
}
