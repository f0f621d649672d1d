package org.raftactors.cluster.nodesim.losses;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.raftactors.cluster.nodesim.archive.Archives;
import org.raftactors.cluster.nodesim.judges.Quorums;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.cluster.nodesim.schedule.Storm;

/** Loses machines for good, and decides when the cluster is repaired, recovered or restored. */
public final class Losses {

  /** Recoveries and restores start many actor systems, so a run has only a few of them. */
  private static final int MOST_DISASTERS = 3;

  private static final int REPLACEMENT_ATTEMPTS = 3;

  private final Site site;
  private final Storm storm;
  private final Addresses addresses;
  private final Rebuilding rebuilding;

  /** The lost machines that the current cluster still counts among its nodes. */
  private final List<Machine> lost = new ArrayList<>();

  /** The survivors that were stopped at the moment of the loss, and wait for the recovery. */
  private final List<Machine> held = new ArrayList<>();

  private final Map<Machine, Machine> successors = new HashMap<>();
  private @Nullable Consumer<List<Machine>> otherRebuilding;
  private boolean struck;
  private int disasters;

  public Losses(Site site, Storm storm) {
    this.site = site;
    this.storm = storm;
    this.addresses = new Addresses(site);
    this.rebuilding = new Rebuilding(site);
    site.addPart(Losses.class, this);
  }

  /** Lets a program without ledgers make each new cluster, from the machines that are usable. */
  public void rebuildBy(Consumer<List<Machine>> program) {
    otherRebuilding = program;
  }

  Addresses addresses() {
    return addresses;
  }

  /** Tells whether all machines of the current cluster still have their disks. */
  public boolean hasLostNothing() {
    return lost.isEmpty() && !struck;
  }

  /** Takes note of a machine that has lost its disk. */
  public void replaceAtTheEnd(Machine machine) {
    lost.add(machine);
  }

  /** Retires such a machine, and starts a successor unless a recovery is to follow. */
  public void replaceNow(Machine machine) {
    machine.retire();
    if (!struck && lost.contains(machine)) {
      successors.put(machine, NodeCall.join(site, machine));
    }
  }

  boolean loseMinority(Occasion on) {
    Machine machine = on.target();
    Predicate<Machine> gone = each -> each == machine || !canSurvive(each);
    if (struck || !canSurvive(machine) || !Quorums.remainWithout(site, gone)) {
      return false;
    }
    lose(on, machine);
    return true;
  }

  boolean loseMajority(Occasion on) {
    List<Machine> others = othersThan(on.target());
    if (struck || disasters > 0 || !canSurvive(on.target()) || others.isEmpty()) {
      return false;
    }
    // Half of the nodes are enough to take the majority. A third of the time, the loss is smaller,
    // and the operator recovers although that may not have been necessary.
    int half = (others.size() + 2) / 2;
    int count =
        on.random().nextInt(3) == 0 ? half - 1 : on.random().nextInt(half, others.size() + 1);
    for (int left = Math.max(1, count); left > 0; left--) {
      lose(on, others.remove(on.random().nextInt(others.size())));
    }
    strike(on);
    return true;
  }

  boolean loseNeededNode(Occasion on) {
    if (struck || disasters >= MOST_DISASTERS || othersThan(on.target()).isEmpty()) {
      return false;
    }
    lose(on, on.target());
    strike(on);
    return true;
  }

  boolean loseAll(Occasion on) {
    return (!site.part(Clusters.class).clients().finishedBackups().isEmpty()
            || Archives.of(site).filter(Archives::hasAPoint).isPresent())
        && loseAllMachines(on);
  }

  /** Loses all machines, unless the run has had a disaster. The caller must have a backup. */
  public boolean loseAllMachines(Occasion on) {
    if (struck || disasters > 0) {
      return false;
    }
    site.machines().forEach(machine -> lose(on, machine));
    strike(on);
    return true;
  }

  boolean bringBack(Occasion on) {
    return rebuilding.returning().bringBack(on);
  }

  private List<Machine> othersThan(Machine machine) {
    List<Machine> others = new ArrayList<>(site.machines());
    others.removeIf(each -> each == machine || !canSurvive(each));
    return others;
  }

  private boolean canSurvive(Machine machine) {
    return rebuilding.isUsable(machine) && site.logs().hasHadLogs(machine);
  }

  private void lose(Occasion on, Machine machine) {
    on.say(machine + " is lost for good");
    machine.retire();
    lost.add(machine);
  }

  /** Survivors that go on may finish what they were doing, so they often stop at once. */
  private void strike(Occasion on) {
    struck = true;
    disasters++;
    if (on.random().nextInt(disasters > 1 ? 4 : 2) > 0) {
      on.say("all other nodes are killed");
      held.addAll(site.machines());
      held.forEach(Machine::hold);
    }
  }

  /** Recovers or restores the cluster if a storm has made that necessary, and tells if it has. */
  public boolean rebuildIfStruck() {
    if (!struck) {
      return false;
    }
    List<Machine> stopped = List.copyOf(site.machines());
    stopped.forEach(Machine::hold);
    storm.heal();
    if (otherRebuilding == null) {
      rebuilding.rebuild();
    } else {
      otherRebuilding.accept(stopped.stream().filter(rebuilding::isUsable).toList());
    }
    stopped.forEach(Machine::release);
    held.forEach(Machine::release);
    rebuilding.start();
    held.clear();
    lost.clear();
    struck = false;
    return true;
  }

  /**
   * Replaces the lost machines after the last healing. If other faults have taken a majority in the
   * meantime, the cluster is recovered instead, and the result is true.
   */
  public boolean replaceTheLost() {
    // A request that is committed only now can still create a partition on a lost machine.
    struck = !lost.stream().allMatch(this::replace);
    return rebuildIfStruck();
  }

  /** Returns false if a partition has no majority, so that the machine cannot be replaced. */
  private boolean replace(Machine machine) {
    if (!Quorums.awaitWorking(site)) {
      return false;
    }
    if (successors.containsKey(machine)) {
      Quorums.awaitReplacement(site, machine, successors.get(machine));
    }
    for (int left = REPLACEMENT_ATTEMPTS; left > 0 && Quorums.isMember(site, machine); left--) {
      if (!Quorums.awaitWorking(site)) {
        return false;
      }
      Machine successor = NodeCall.join(site, machine);
      Quorums.awaitReplacement(site, machine, successor);
      if (site.marks(successor).contains(Mark.GONE) && Quorums.isMember(site, machine)) {
        // The node is already leaving, and may only lack a node that takes its replicas.
        Quorums.awaitReplacement(site, machine, NodeCall.join(site, null));
      }
      site.world().count("lost node replaced");
    }
    // scaling.md: a node leaves only if enough nodes remain, which a recovered cluster may lack.
    for (int left = Quorums.missingNodes(site);
        left > 0 && Quorums.isMember(site, machine);
        left--) {
      Quorums.awaitReplacement(site, machine, NodeCall.join(site, null));
    }
    return true;
  }

  /** Does what is left to do when the cluster has come to rest. */
  public void finish() {
    rebuilding.returning().demandFences(addresses.haveChanged());
    rebuilding.clean();
  }
}
