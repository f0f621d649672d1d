package org.raftactors.cluster.nodesim.judges;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.PartitionPlan;
import org.raftactors.cluster.RaftCluster;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.NodeStanding;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.network.Network.Port;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Tells which machines can work together at one moment, and for which partitions they are a
 * majority. The voters come from the logs on the disks. Only the key ranges, the plans and the list
 * of nodes come from a node, namely from the node with the newest log of the system partition.
 */
final class Majorities {

  static final PartitionId SYSTEM = new PartitionId(0);

  /** What one node knows about its cluster. The nodes are those that have not left. */
  record View(
      String cluster,
      long version,
      List<ClusterPartition> partitions,
      Set<String> nodes,
      Set<String> joined,
      Holders holders,
      Map<PartitionId, Set<String>> founders) {

    static final View NONE =
        new View("", -1, List.of(), Set.of(), Set.of(), new Holders(Set.of(), Set.of()), Map.of());

    static View of(Machine machine) {
      RaftCluster cluster = machine.process().node().cluster();
      Set<String> nodes = new TreeSet<>(List.of(machine.nodeId()));
      cluster.silence().keySet().forEach(node -> nodes.add(node.value()));
      ClusterMap map = machine.process().state().map();
      Set<String> joined = new TreeSet<>(nodes);
      map.nodes().stream()
          .filter(node -> node.standing() == NodeStanding.JOINING)
          .forEach(node -> joined.remove(node.id().value()));
      return new View(
          cluster.id().orElse(""),
          map.version(),
          cluster.partitions().list(),
          nodes,
          joined,
          Holders.in(map),
          foundersIn(map));
    }

    /**
     * Returns the nodes of each partition's first voters. Only they can hold its first election.
     */
    private static Map<PartitionId, Set<String>> foundersIn(ClusterMap map) {
      Map<PartitionId, Set<String>> founders = new TreeMap<>();
      for (MappedPartition partition : map.partitions().all()) {
        founders.put(
            partition.id(),
            partition.replicas().stream()
                .filter(replica -> partition.genesis().voters().contains(replica.id()))
                .map(replica -> replica.node().value())
                .collect(Collectors.toSet()));
      }
      return founders;
    }

    /** Returns the view of the serving node that knows most, if any node serves. */
    static Optional<View> newest(Site site) {
      return site.serving().stream()
          .max(Comparator.comparingLong(machine -> systemIndexOn(site, machine)))
          .map(View::of);
    }

    private static long systemIndexOn(Site site, Machine machine) {
      String cluster = machine.process().node().cluster().id().orElse("");
      return site.logs().of(cluster, SYSTEM).commitIndexOn(machine);
    }

    Optional<ClusterPartition> partition(PartitionId id) {
      return partitions.stream().filter(each -> each.id().equals(id)).findAny();
    }

    Optional<ClusterPartition> ownerOf(String key) {
      return partitions.stream().filter(each -> SecondLedger.holds(each, key)).findAny();
    }

    /** Returns the ids of the partitions, including the system partition. */
    List<PartitionId> allPartitions() {
      return Stream.concat(Stream.of(SYSTEM), partitions.stream().map(ClusterPartition::id))
          .toList();
    }

    List<PartitionPlan> plans() {
      return partitions.stream().flatMap(each -> each.plan().stream()).distinct().toList();
    }
  }

  private final Site site;
  private final View view;
  private final Hindrances hindrances;
  private final List<Machine> doubting;
  private final boolean toleratesSlowNetworks;

  /** All groups of healthy machines without faults between them, beginning with the largest. */
  private final List<List<Machine>> groups = new ArrayList<>(List.of(List.of()));

  Majorities(Site site, View view) {
    this(site, view, false);
  }

  private Majorities(Site site, View view, boolean toleratesSlowNetworks) {
    this.toleratesSlowNetworks = toleratesSlowNetworks;
    this.site = site;
    this.view = view;
    this.doubting =
        site.machines().stream().filter(each -> Hindrances.doubtsItsLogEnd(site, each)).toList();
    this.hindrances = new Hindrances(site, view.cluster());
    for (Machine machine : site.machines()) {
      for (List<Machine> group : List.copyOf(groups)) {
        if (isHealthy(machine) && group.stream().allMatch(other -> isSound(machine, other))) {
          groups.add(Stream.concat(group.stream(), Stream.of(machine)).toList());
        }
      }
    }
    groups.sort(Comparator.comparingInt(group -> -group.size()));
  }

  private boolean isHealthy(Machine machine) {
    return machine.isWanted()
        && view.nodes().contains(machine.nodeId())
        && (machine.process() == null || machine.process().process().isRunning())
        && hasWorkingDisk(site, machine)
        && isSound(machine, machine);
  }

  static boolean hasWorkingDisk(Site site, Machine machine) {
    return !site.marks(machine).contains(Mark.BAD_DISK)
        && !site.marks(machine).contains(Mark.LOST_DISK)
        && machine.room().isEnoughForTheStore()
        && !Hindrances.lacksRoomForItsBackup(machine);
  }

  /** Tells whether requests or their answers are all lost between two machines. */
  boolean isCut(Machine one, Machine other) {
    return site.network().isCut(one.name(), other.name(), Port.REMOTING)
        || site.network().isCut(other.name(), one.name(), Port.REMOTING);
  }

  /**
   * As {@code NetworkUpkeep} says, a leader that reaches a majority stays, unless a voter that may
   * lead is better connected. Tells whether a machine may stay cut from such a leader.
   */
  private boolean mayBeCutFromTheLeader(Machine machine, PartitionId partition) {
    List<Machine> voters = voters(partition);
    return voters.stream()
            .anyMatch(
                each -> runs(each) && isCut(machine, each) && reachesAMajority(each, partition))
        && voters.stream().noneMatch(each -> mustTakeOver(each, partition));
  }

  private boolean mustTakeOver(Machine voter, PartitionId partition) {
    return isHealthy(voter)
        && hindrances.mayLead(voter, partition)
        && !Applications.hinder(site, view, List.of(voter), List.of(partition))
        && site.machines().stream().allMatch(each -> !runs(each) || isSound(voter, each));
  }

  private static boolean runs(Machine machine) {
    return machine.process() == null ? machine.isWanted() : machine.isUp();
  }

  boolean reachesAMajority(Machine voter, PartitionId partition) {
    DiskLogs.Partition logs = logs(partition);
    return logs.configurations().stream()
        .map(Configuration::voters)
        .anyMatch(
            voters ->
                2
                        * logs.machinesOf(voters).stream()
                            .filter(each -> runs(each) && !isCut(each, voter))
                            .count()
                    > voters.size());
  }

  private boolean isSound(Machine one, Machine other) {
    return toleratesSlowNetworks
        ? site.network().isUncut(one.name(), other.name())
        : site.network().isSound(one.name(), other.name());
  }

  DiskLogs.Partition logs(PartitionId partition) {
    return site.logs().of(view.cluster(), partition);
  }

  /** Returns a largest group that is a working majority of all these partitions, or no machines. */
  List<Machine> groupFor(List<PartitionId> partitions) {
    return groupsFor(partitions, any -> true).findFirst().orElse(List.of());
  }

  /** Returns a largest group that can carry a plan out, or no machines. */
  List<Machine> groupFor(PartitionPlan plan) {
    return groupToChange(neededBy(plan), each -> !hindrances.holdsUp(each, plan));
  }

  /** Returns a working majority of these partitions in which each machine reaches the leaders. */
  List<Machine> groupToChange(List<PartitionId> partitions, Predicate<Machine> usable) {
    return groupsFor(partitions, usable)
        .filter(group -> group.stream().allMatch(each -> reachesLeaders(each, partitions)))
        .findFirst()
        .orElse(List.of());
  }

  private boolean reachesLeaders(Machine machine, List<PartitionId> partitions) {
    return partitions.stream().noneMatch(each -> mayBeCutFromTheLeader(machine, each));
  }

  /** Returns all machines that belong to some working majority that a partition needs to serve. */
  List<Machine> ableToServe(ClusterPartition partition) {
    PartitionPlan plan = partition.plan().orElse(null);
    List<PartitionId> own = List.of(partition.id());
    Predicate<Machine> usable =
        each ->
            plan == null
                || plan.kind() == PartitionPlan.Kind.MOVE
                || !hindrances.holdsUp(each, plan);
    if (plan != null && hindrances.waitsForItsPlan(partition, plan)) {
      return groupToChange(Stream.concat(own.stream(), neededBy(plan).stream()).toList(), usable);
    }
    return groupsOf(own, usable.and(this::mayRun)).flatMap(List::stream).distinct().toList();
  }

  /** Tells whether a configuration from before some time takes one of these voters away. */
  boolean losesAVoter(PartitionId partition, List<Machine> former, long before) {
    DiskLogs.Partition logs = logs(partition);
    return logs.configurations().stream()
        .filter(each -> logs.firstWrittenAt(each) < before)
        .anyMatch(each -> !logs.machinesOf(each.voters()).containsAll(former));
  }

  /**
   * Tells whether a machine has no majority because a voter that seemed to have no room is being
   * taken away, while half of the remaining voters have no room.
   */
  boolean losesAVoterThatSeemedFull(
      Machine machine, ClusterPartition partition, List<Machine> former) {
    DiskLogs.Partition logs = logs(partition.id());
    for (Configuration each : logs.configurations()) {
      List<Machine> staying = logs.machinesOf(each.voters());
      long full = staying.stream().filter(voter -> !voter.room().isEnoughForTheStore()).count();
      if (staying.size() == each.voters().size()
          && former.containsAll(staying)
          && 2 * full >= staying.size()
          && former.stream()
              .filter(voter -> !staying.contains(voter))
              .anyMatch(voter -> voter.room().mayHaveSeemedShortAt(logs.firstWrittenAt(each)))) {
        return !ableToServe(partition).contains(machine);
      }
    }
    return false;
  }

  /** Tells whether a machine has no majority since a change that relied on a bad application. */
  boolean dependsOnABadApplication(
      Machine machine, ClusterPartition partition, List<Machine> former) {
    List<Machine> voters = voters(partition.id());
    return !(voters.containsAll(former)
            && former.containsAll(voters)
            && logs(partition.id()).configurations().size() == 1)
        && Applications.hinder(site, view, voters, List.of(partition.id()))
        && !ableToServe(partition).contains(machine);
  }

  /** Tells whether a machine has a majority only with voters that lose or delay some messages. */
  boolean needsAVoterOnASlowNetwork(Machine machine, ClusterPartition partition) {
    return !ableToServe(partition).contains(machine)
        && new Majorities(site, view, true).ableToServe(partition).contains(machine)
        && voters(partition.id()).stream()
            .anyMatch(
                voter ->
                    site.network().isSlow(voter.name(), machine.name())
                        || site.network().isSlow(machine.name(), voter.name()));
  }

  /** Tells whether a machine has a majority only with voters that cannot learn of their replica. */
  boolean needsAVoterWithAnEarlierMap(Machine machine, PartitionId partition) {
    List<Machine> informed = groupToChange(List.of(SYSTEM), any -> true);
    // A first voter that has not learned of its replica has no log yet.
    Set<String> founders = view.founders().getOrDefault(partition, Set.of());
    List<Machine> unaware =
        site.machines().stream()
            .filter(each -> voters(partition).contains(each) || founders.contains(each.nodeId()))
            .filter(
                each ->
                    hindrances.doesNotKnowItsReplica(each, partition)
                        || lacksRoomForTheMap(each, partition)
                        || (awaitsTheMap(each) && hindrances.needsTheMapFor(each, partition)))
            .filter(
                each ->
                    !informed.contains(each)
                        || hindrances.lacksRoomForTheMap(each)
                        || hindrances.cannotCatchUp(each, informed, SYSTEM))
            .filter(
                each ->
                    !voters(partition).contains(each)
                        || !hindrances.canFetchItsPlace(each, partition))
            .toList();
    return !unaware.isEmpty()
        && groupsFor(List.of(partition), any -> true)
            .noneMatch(
                group ->
                    group.contains(machine)
                        && isMajority(
                            group.stream().filter(each -> !unaware.contains(each)).toList(),
                            partition));
  }

  /** Tells whether a node was taken out of the system partition, and cannot be taken in again. */
  boolean awaitsTheMap(Machine machine) {
    return hindrances.hasLostTheSystemPartition(machine)
        && !logs(SYSTEM).configurations().isEmpty()
        && logs(SYSTEM).configurations().stream()
            .noneMatch(each -> logs(SYSTEM).machinesOf(each.members()).contains(machine))
        && groupsFor(List.of(SYSTEM), any -> true)
            .noneMatch(
                group -> group.contains(machine) && reachesLeaders(machine, List.of(SYSTEM)));
  }

  /** Tells whether a founder reaches neither all founders nor a node of the new cluster. */
  boolean awaitsAFounder(Machine machine) {
    Predicate<Machine> isReached = each -> runs(each) && !isCut(machine, each);
    Predicate<Machine> hasEntered =
        each ->
            site.logs().hasHadLogs(each)
                || (each.isUp()
                    && each.process().hasNode()
                    && !each.process().state().clusterId().isEmpty());
    return site.machines().stream().filter(isReached).noneMatch(hasEntered)
        && !site.marks(machine).contains(Mark.JOINER)
        && site.machines().stream()
            .anyMatch(each -> !site.marks(each).contains(Mark.JOINER) && !isReached.test(each));
  }

  /** Tells whether a node needs the map for a partition, has lost it, and cannot receive it. */
  boolean lacksRoomForTheMap(Machine machine, PartitionId partition) {
    return hindrances.lacksRoomForTheMap(machine) && hindrances.needsTheMapFor(machine, partition);
  }

  /** Tells whether a machine has a majority only with voters that have no room for a snapshot. */
  boolean needsAVoterWithoutRoomForASnapshot(Machine machine, PartitionId partition) {
    List<Machine> healthy = voters(partition).stream().filter(this::isHealthy).toList();
    return healthy.stream()
            .filter(each -> !each.room().isEnoughForSnapshots())
            .anyMatch(each -> hindrances.cannotCatchUp(each, healthy, partition))
        && groupsFor(List.of(partition), any -> true).noneMatch(group -> group.contains(machine));
  }

  private Stream<List<Machine>> groupsFor(List<PartitionId> partitions, Predicate<Machine> usable) {
    return groupsOf(partitions, usable.and(this::canStart));
  }

  private Stream<List<Machine>> groupsOf(List<PartitionId> partitions, Predicate<Machine> usable) {
    List<Machine> starting = site.machines().stream().filter(usable).toList();
    return groups.stream()
        .filter(starting::containsAll)
        .filter(group -> !Applications.hinder(site, view, group, partitions))
        .filter(group -> partitions.stream().noneMatch(each -> lacksRoomForRows(group, each)))
        .filter(group -> partitions.stream().allMatch(each -> isMajority(group, each)));
  }

  /** A replica with a full state store goes on voting, but one voter has to apply the commands. */
  private boolean lacksRoomForRows(List<Machine> group, PartitionId partition) {
    Predicate<Machine> isFull = each -> each.state().isFilled();
    if (partition.equals(SYSTEM) || group.stream().noneMatch(isFull)) {
      return false;
    }
    List<Machine> present = voters(partition).stream().filter(group::contains).toList();
    return (present.isEmpty() ? group : present).stream().allMatch(isFull);
  }

  /** Returns the machines that hold a voter in any configuration that may be in force. */
  List<Machine> voters(PartitionId partition) {
    DiskLogs.Partition logs = logs(partition);
    return logs.configurations().stream()
        .flatMap(each -> logs.machinesOf(each.allVoters()).stream())
        .distinct()
        .toList();
  }

  /** Returns the partitions whose majorities a plan needs. */
  private List<PartitionId> neededBy(PartitionPlan plan) {
    return switch (plan.kind()) {
      case REMOVAL ->
          plan.stage() == PartitionPlan.Stage.GIVING_UP
              ? List.of(SYSTEM, plan.partition())
              : List.of(SYSTEM);
      case MERGE -> List.of(SYSTEM, plan.partition(), plan.target().orElseThrow());
      case SPLIT, MOVE -> List.of(SYSTEM, plan.partition());
    };
  }

  private boolean isMajority(List<Machine> group, PartitionId partition) {
    DiskLogs.Partition logs = logs(partition);
    List<Configuration> configurations = logs.configurations();
    if (configurations.isEmpty()) { // No replica has written anything yet.
      return isMajority(group, view.founders().getOrDefault(partition, Set.of()));
    }
    return configurations.stream()
        .flatMap(each -> Stream.of(each.voters(), each.outgoing()))
        .filter(voters -> !voters.isEmpty())
        .allMatch(
            voters -> {
              List<Machine> present =
                  logs.machinesOf(voters).stream().filter(group::contains).toList();
              List<Machine> storing =
                  present.stream()
                      .filter(each -> !hindrances.cannotCatchUp(each, present, partition))
                      .toList();
              long sure = storing.stream().filter(each -> !isInDoubt(each, partition)).count();
              return 2 * sure > voters.size()
                  || (present.size() == voters.size() && 2 * storing.size() > voters.size());
            });
  }

  /** disks.md, "After a power cut": the doubt ends when the replica has caught up. */
  boolean isInDoubt(Machine machine, PartitionId partition) {
    return doubting.contains(machine) && !hindrances.hasCaughtUpSinceItsStart(machine, partition);
  }

  private static boolean isMajority(List<Machine> group, Set<String> nodes) {
    return 2 * group.stream().filter(each -> nodes.contains(each.nodeId())).count() > nodes.size();
  }

  Set<String> listedVoters(PartitionId partition) {
    return view.partitions().stream()
        .filter(each -> each.id().equals(partition))
        .flatMap(each -> each.replicas().stream())
        .filter(replica -> replica.role() != ClusterPartition.Role.LEARNER)
        .map(replica -> replica.node().value())
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** A node needs no majority of the nodes until it is restarted or paused. */
  boolean mayRun(Machine machine) {
    return canStart(machine)
        || (site.serving().contains(machine)
            && machine.process().process().isRunning()
            && machine.process().state().standstill().isRuledOut());
  }

  /**
   * deploying.md: after a start or a resumption, a node waits for a majority of the nodes that have
   * joined, or of the nodes that hold voters of other partitions than p0.
   */
  boolean canStart(Machine machine) {
    return groups.stream()
        .filter(group -> group.contains(machine))
        .anyMatch(group -> isMajority(group, view.joined()) || view.holders().haveMajority(group));
  }

  /** Tells whether a start has a majority only with nodes whose join ended beyond a cut. */
  boolean needsAJoinBeyondACut(Machine machine) {
    Maps maps = site.part(Maps.class);
    if (maps == null || !machine.isUp() || machine.process().isStarted()) {
      return false;
    }
    Set<String> known = new TreeSet<>(view.joined());
    known.removeIf(
        node ->
            !node.equals(machine.nodeId())
                && maps.firstWithJoined(view.cluster(), node)
                    .filter(map -> isOutOfReach(map, machine))
                    .isPresent());
    return !known.equals(view.joined())
        && groups.stream()
            .filter(group -> group.contains(machine))
            .noneMatch(group -> isMajority(group, known) || view.holders().haveMajority(group));
  }

  /** The logs on the disks decide, so that lagging notes are not excused. */
  private boolean isOutOfReach(ClusterMap map, Machine machine) {
    return site.machines().stream()
        .filter(each -> each == machine || (runs(each) && !isCut(machine, each)))
        .allMatch(
            each ->
                site.logs().longestLogOn(each, SYSTEM) < map.system().settledIndex()
                    && !(each.isUp()
                        && each.process().hasNode()
                        && each.process().state().newestVersion() >= map.version()));
  }
}
