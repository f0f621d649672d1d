package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.Application;
import org.raftactors.cluster.nodesim.machine.Application.Symptom;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.SecondLedger;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.state.Recording;
import org.raftactors.internal.support.monitoring.FailureCode;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Judges that only a replica with wrong rows is outvoted, and that all replicas work again after
 * their application has been corrected. It also tells the other judges which replicas a bad
 * application puts out of work.
 */
public final class Applications {

  private static final String JUDGE = "applications";

  /** A stopped replica is replaced after {@code repair-after}, and may be outvoted late. */
  private static final Duration PATIENCE = Duration.ofMinutes(3);

  private static final Duration ROUND = Duration.ofSeconds(3);

  private final Site site;
  private final World world;
  private final Set<PartitionId> outvoted = new TreeSet<>();
  private @Nullable Machine changed;
  private long changedAt;

  /** Watches the machines of a site, and those that are added from now on. */
  public Applications(Site site) {
    this.site = site;
    this.world = site.world();
    site.addPart(Applications.class, this);
    site.machines().forEach(this::watch);
    site.onNewMachine(this::watch);
  }

  private void watch(Machine machine) {
    machine.onReplicaCrash(cause -> crashed(machine, cause));
  }

  /** Tells whether any application on a machine is bad, or may have left wrong rows. */
  public static boolean isFaulty(Site site, Machine machine) {
    return hindersAll(site, machine) || site.marks(machine).contains(Mark.BAD_NAMED_APPLICATION);
  }

  private static boolean hindersAll(Site site, Machine machine) {
    Set<Mark> marks = site.marks(machine);
    return marks.contains(Mark.BAD_APPLICATION) || marks.contains(Mark.DIVERGED);
  }

  /** Tells whether a bad application keeps one of some machines from helping some partitions. */
  static boolean hinder(
      Site site, View view, List<Machine> machines, List<PartitionId> partitions) {
    return machines.stream()
        .filter(each -> isFaulty(site, each))
        .anyMatch(each -> partitions.stream().anyMatch(id -> hinder(site, view, each, id)));
  }

  private static boolean hinder(Site site, View view, Machine machine, PartitionId partition) {
    return !partition.equals(Majorities.SYSTEM)
        && (hindersAll(site, machine)
            || view.partition(partition).stream().anyMatch(Applications::isNamed));
  }

  private static boolean isNamed(ClusterPartition partition) {
    return partition.name().filter(name -> name.startsWith("raft-actors.app/")).isPresent();
  }

  /** Tells whether a machine runs without the application of a partition. */
  static boolean isMissing(Site site, Machine machine, ClusterPartition partition) {
    return isFaulty(site, machine) && isNamed(partition) && !SecondLedger.isIn(machine.settings());
  }

  /** Tells whether a machine's replica has stopped, or is not run, so that it must be replaced. */
  static boolean haveStopped(Site site, Machine machine, ClusterPartition partition) {
    return isMissing(site, machine, partition)
        || struck(machine, machine, machine).get(partition.id()) == Symptom.THROWS;
  }

  /** Returns the symptoms of a machine's replicas that the maps of two nodes still have. */
  static Map<PartitionId, Symptom> struck(Machine machine, Machine asked, Machine newest) {
    Map<PartitionId, Symptom> struck = new TreeMap<>();
    machine
        .application()
        .symptoms()
        .forEach(
            (replica, symptom) -> {
              MappedPartition partition = mapped(replica, asked);
              if (partition != null && !partition.isBusy() && mapped(replica, newest) != null) {
                struck.put(partition.id(), symptom);
              }
            });
    return struck;
  }

  private static @Nullable MappedPartition mapped(ReplicaSpec replica, Machine node) {
    NodeState state = node.process().state();
    MappedPartition partition = state.map().partition(replica.partition());
    return replica.clusterId().equals(state.clusterId())
            && partition != null
            && !partition.isRetired()
            && partition.replica(replica.self()) != null
        ? partition
        : null;
  }

  /** Tells whether an application is the cause of a replica's end. */
  static boolean explain(Site site, Machine machine, List<Throwable> causes) {
    return causes.stream()
        .anyMatch(
            each ->
                (each instanceof Application.Bug bug && bug.stopsItsReplica())
                    || (isAVerdict(each) && site.anyHas(Mark.DIVERGED))
                    || (isAnotherReplay(each) && replaysWithAChangedApply(site, machine)));
  }

  /** A replica stops by itself if it replays its log with another {@code apply} than before. */
  private static boolean isAnotherReplay(Throwable cause) {
    return cause instanceof FailureCode.Carrier it && it.code() == FailureCode.REPLAY_DIFFERS;
  }

  /** A snapshot that has misled a machine is no excuse, and a recorded log runs no apply. */
  private static boolean replaysWithAChangedApply(Site site, Machine machine) {
    return site.marks(machine).contains(Mark.DIVERGED)
        && site.part(Applications.class).changed == machine
        && !Recording.isIn(machine.settings());
  }

  private static boolean isAVerdict(@Nullable Throwable cause) {
    return cause != null && cause.getClass().getSimpleName().equals("StateDiverged");
  }

  /** Notes that a machine gets a changed {@code apply}. */
  public void change(Machine machine) {
    changed = machine;
    changedAt = world.now();
    site.marks(machine).add(Mark.DIVERGED);
  }

  /** Tells whether any machine has had a changed {@code apply}. */
  public boolean haveChanged() {
    return changed != null;
  }

  /** Returns the partitions in which a machine had other writes when it was outvoted. */
  public Set<PartitionId> outvoted() {
    return outvoted;
  }

  /**
   * Tells whether wrong rows have spread, and some voters of a partition still have such rows while
   * others have none.
   */
  public boolean stillDiffer(PartitionId id) {
    if (changed == null || !haveWrongRowsSpread()) {
      return false;
    }
    Set<String> voters = new Majorities(site, View.newest(site).orElse(View.NONE)).listedVoters(id);
    return site.serving().stream()
            .filter(each -> voters.contains(each.nodeId()))
            .map(each -> struck(each, each, each).get(id) == Symptom.DIFFERS)
            .distinct()
            .count()
        == 2;
  }

  /**
   * Tells whether no majority of a partition's voters has the same rows for some key. A voter gets
   * a third state if it restores a snapshot of the changed replica and applies the rest correctly.
   */
  boolean noMajorityAgrees(PartitionId id) {
    if (!stillDiffer(id)) {
      return false;
    }
    Set<String> voters = new Majorities(site, View.newest(site).orElse(View.NONE)).listedVoters(id);
    List<Map<String, Long>> gaps =
        site.serving().stream()
            .filter(each -> voters.contains(each.nodeId()))
            .map(each -> gapsIn(id, each))
            .toList();
    return gaps.size() == voters.size()
        && gaps.stream()
            .flatMap(each -> each.keySet().stream())
            .map(key -> gaps.stream().map(each -> each.getOrDefault(key, 0L)).toList())
            .anyMatch(
                all ->
                    all.stream()
                        .allMatch(gap -> 2 * Collections.frequency(all, gap) <= all.size()));
  }

  private static Map<String, Long> gapsIn(PartitionId id, Machine machine) {
    return machine.application().symptoms().keySet().stream()
        .filter(replica -> replica.partition().equals(id) && mapped(replica, machine) != null)
        .findFirst()
        .map(machine.application()::gapsOf)
        .orElse(Map.of());
  }

  private void crashed(Machine machine, @Nullable Throwable cause) {
    if (!isAVerdict(cause) || !site.machines().contains(machine)) {
      return;
    }
    Monitor.get(machine.process().system()).events().stream()
        .filter(event -> event.text().contains("has computed other writes"))
        .forEach(event -> event.partition().ifPresent(outvoted::add));
    if (machine == changed) {
      world.count("changed replica outvoted");
    } else if (changed != null && mayHaveSpread()) {
      world.count("excused: a snapshot of the changed replica has misled the others");
      site.marks(machine).add(Mark.DIVERGED);
    } else {
      world.fail(
          JUDGE, "a replica on " + machine + " is outvoted, but has no wrong rows: " + cause);
    }
  }

  private boolean haveWrongRowsSpread() {
    return site.machines().stream()
        .anyMatch(each -> each != changed && each.application().hasUsedWrongRowsSince(changedAt));
  }

  /**
   * known-limits.md, "A wrong state can win the vote": a replica takes over the state and the
   * digest of a snapshot. After a split, a snapshot can have a wrong digest without wrong rows.
   */
  boolean mayHaveSpread() {
    return haveWrongRowsSpread()
        || (site.machines().stream()
                .anyMatch(each -> each != changed && each.application().hasRestoredSince(changedAt))
            && View.newest(site).stream()
                .flatMap(view -> view.partitions().stream())
                .anyMatch(each -> each.generation() > 1 || each.plan().isPresent()));
  }

  /** Demands that each replica applies commands to the right rows. Everything must have healed. */
  public void demandHealing(Clients clients) {
    if (!site.shape().settings().containsKey(Application.SETTING)) {
      return;
    }
    long end = world.now() + PATIENCE.toNanos();
    for (List<String> left = tryAllKeys(clients); !left.isEmpty(); left = tryAllKeys(clients)) {
      if (world.now() > end) {
        Standstill.fail(site, JUDGE, left + ", although the application has been corrected");
      }
      world.runFor(ROUND);
    }
    world.count("healing of the applications judged");
    new Convergence(site).demand();
  }

  private List<String> tryAllKeys(Clients clients) {
    long began = world.now();
    for (Machine at : site.serving().stream().limit(1).toList()) {
      for (String key : Clients.keys(site)) {
        var unused = clients.write(at.process(), key);
      }
    }
    Convergence.comesTrue(world, () -> problemsSince(began).isEmpty(), ROUND);
    return problemsSince(began);
  }

  private List<String> problemsSince(long time) {
    View view = View.newest(site).orElse(View.NONE);
    Majorities majorities = new Majorities(site, view);
    List<String> problems = new ArrayList<>();
    for (String key : Clients.keys(site)) {
      Set<String> voters =
          view.ownerOf(key).map(owner -> majorities.listedVoters(owner.id())).orElse(Set.of());
      site.machines().stream()
          .filter(each -> voters.contains(each.nodeId()))
          .filter(each -> !each.application().hasAppliedSince(time, key))
          .forEach(each -> problems.add(each + " applies no command for " + key));
    }
    if (changed != null
        && changed.application().hasUsedWrongRowsSince(time)
        && !haveWrongRowsSpread()) {
      problems.add(changed + " still uses wrong rows");
    }
    return problems;
  }
}
