package org.raftactors.cluster.nodesim.losses;

import java.util.ArrayList;
import java.util.List;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/**
 * Gives nodes other addresses, as "New addresses" in scaling.md describes. A node that is not moved
 * keeps running with the old addresses, and must learn the new addresses from the nodes that moved.
 */
final class Addresses {

  static final String INITIAL_NODES = "raft-actors.node.initial-nodes";

  /** Each of these faults starts several nodes, so a run has only a few of them. */
  private static final int MOST_COSTLY_FAULTS = 2;

  private final Site site;
  private final List<String> vacated = new ArrayList<>();
  private int newHosts;
  private int costlyFaults;

  Addresses(Site site) {
    this.site = site;
  }

  /** Tells whether any node has moved in this run. */
  boolean haveChanged() {
    return newHosts > 0;
  }

  boolean moveOne(Occasion on) {
    if (!mayMove(on.target())) {
      return false;
    }
    boolean reuses = !vacated.isEmpty() && on.random().nextBoolean();
    move(on, on.target(), reuses ? vacated.remove(vacated.size() - 1) : newHost());
    tellTheAddresses(List.of(on.target()));
    return true;
  }

  boolean takeOver(Occasion on) {
    List<Machine> others =
        site.machines().stream().filter(each -> each != on.target() && mayMove(each)).toList();
    if (!mayMove(on.target()) || others.isEmpty()) {
      return false;
    }
    Machine taker = on.oneOf(others);
    move(on, on.target(), newHost());
    move(on, taker, vacated.remove(vacated.size() - 1));
    tellTheAddresses(List.of(on.target(), taker));
    return true;
  }

  boolean moveAll(Occasion on) {
    List<Machine> moving = site.machines().stream().filter(this::mayMove).toList();
    if (moving.isEmpty() || ++costlyFaults > MOST_COSTLY_FAULTS) {
      return false;
    }
    boolean shifts = on.random().nextBoolean();
    for (Machine machine : moving) {
      boolean isNew = !shifts || machine == moving.get(0);
      move(on, machine, isNew ? newHost() : vacated.remove(vacated.size() - 1));
    }
    // A joiner lists all earlier nodes, so the usual lists are enough if all nodes are restarted.
    boolean areAll = moving.size() == site.machines().size();
    tellTheAddresses(areAll ? List.of() : moving);
    return true;
  }

  /** Kills a node, and starts a second cluster at its address until the fault ends. */
  boolean lendToSecondCluster(Occasion on) {
    // The only node of a second cluster has replicas with the same ids as the first founder.
    Machine lender = on.random().nextBoolean() ? on.target() : site.machines().get(0);
    if (!isFounded()
        || site.marks(lender).contains(Mark.LENDS_ITS_ADDRESS)
        || site.machines().stream().anyMatch(this::seeksACluster)
        || ++costlyFaults > MOST_COSTLY_FAULTS) {
      return false;
    }
    site.marks(lender).add(Mark.LENDS_ITS_ADDRESS);
    lender.hold();
    SecondCluster second = new SecondCluster(on, lender);
    on.endsWith(
        "the second cluster at the address of " + lender + " ends",
        () -> {
          second.end();
          site.marks(lender).remove(Mark.LENDS_ITS_ADDRESS);
          List<Machine> all = site.machines();
          all.subList(all.indexOf(lender) + 1, all.size()).forEach(each -> list(lender, each));
          lender.release();
        });
    return true;
  }

  /** scaling.md: a new node joins whichever cluster answers at an address in its list. */
  private boolean seeksACluster(Machine machine) {
    return site.marks(machine).contains(Mark.JOINER)
        && !site.marks(machine).contains(Mark.GONE)
        && !machine.isRetired()
        && (machine.hasLostItsDisk() || !site.logs().hasHadLogs(machine));
  }

  /** Adds a machine to the list of a node that has joined while the machine's address was lent. */
  private void list(Machine lender, Machine later) {
    List<Object> entries = new ArrayList<>((List<?>) later.settings().get(INITIAL_NODES));
    if (!entries.contains(lender.rosterEntry())) {
      entries.add(lender.rosterEntry());
      tell(later, entries);
    }
  }

  /** A node that is still joining knows only the addresses with which its process has started. */
  private void tell(Machine machine, List<Object> entries) {
    machine.settings().put(INITIAL_NODES, entries);
    if (!site.logs().hasHadLogs(machine) && machine.isWanted()) {
      machine.kill();
      machine.start();
    }
  }

  private boolean mayMove(Machine machine) {
    return isFounded()
        && !machine.isRetired()
        && !machine.hasLostItsDisk()
        && !site.marks(machine).contains(Mark.LENDS_ITS_ADDRESS)
        && site.logs().hasHadLogs(machine)
        && !site.marks(machine).contains(Mark.GONE);
  }

  /** The founders compare their lists of initial nodes until the cluster exists. */
  private boolean isFounded() {
    return site.machines().stream()
        .allMatch(each -> site.marks(each).contains(Mark.JOINER) || site.logs().hasHadLogs(each));
  }

  private String newHost() {
    return "10.0.1." + ++newHosts;
  }

  private void move(Occasion on, Machine machine, String host) {
    on.say(machine + " moves from " + machine.host() + " to " + host);
    if (machine.isWanted()) {
      on.endsWith("start " + machine, machine::start);
    }
    machine.kill();
    vacated.add(machine.host());
    machine.moveTo(host);
  }

  /**
   * Corrects the addresses in all settings, which only a later start reads. Some machines also get
   * the nodes that their lists lack, since those nodes may not know where to look for them.
   */
  private void tellTheAddresses(List<Machine> listingAll) {
    for (Machine machine : site.machines()) {
      List<Object> entries = new ArrayList<>((List<?>) machine.settings().get(INITIAL_NODES));
      for (Machine other : site.machines()) {
        boolean wasListed =
            entries.removeIf(each -> each.toString().startsWith(other.nodeId() + "@"));
        if (wasListed || listingAll.contains(machine)) {
          entries.add(other.rosterEntry());
        }
      }
      tell(machine, entries);
    }
  }
}
