package org.raftactors.cluster.nodesim.losses;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.nodesim.archive.Archives;
import org.raftactors.cluster.nodesim.clients.Backup;
import org.raftactors.cluster.nodesim.clients.Clients;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.judges.Recoveries;
import org.raftactors.cluster.nodesim.levels.OldHeader;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.NodeCall;
import org.raftactors.cluster.nodesim.operator.Recovering;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.internal.support.format.FormatLevel;

/** Replaces the current cluster by a cluster that is recovered from disks, or else restored. */
final class Rebuilding {

  private static final int[] RESTORED_NODES = {1, 1, 2, 3, 3, 4};
  private static final int MOST_ARCHIVED = 4;

  private final Site site;
  private final Clusters clusters;
  private final RandomGenerator random;
  private final Returning returning;
  private List<Machine> survivors = List.of();
  private String recoveredId = "";

  Rebuilding(Site site) {
    this.site = site;
    this.clusters = site.part(Clusters.class);
    this.random = site.world().random("rebuilding");
    this.returning = new Returning(site);
  }

  Returning returning() {
    return returning;
  }

  /** Tells whether an operator would offer the disk of a machine to a recovery. */
  boolean isUsable(Machine machine) {
    return !machine.isRetired()
        && !machine.hasLostItsDisk()
        && !site.marks(machine).contains(Mark.GONE);
  }

  /** Makes the new cluster. All nodes must be stopped, and all disks must work. */
  void rebuild() {
    List<Machine> usable = site.machines().stream().filter(this::isUsable).toList();
    try {
      if (usable.stream().anyMatch(site.logs()::hasHadLogs)) {
        recover(usable);
      } else {
        restore();
      }
    } catch (IOException e) {
      fail(e);
    }
  }

  /** Starts the new cluster. A recovered cluster often gets a new node, and then grows back. */
  void start() {
    site.machines().forEach(Machine::start);
    if (!survivors.isEmpty() && random.nextInt(survivors.size() + 1) == 0) {
      NodeCall.join(site, null);
    }
  }

  private void recover(List<Machine> usable) throws IOException {
    ClusterHistory before = clusters.current();
    Recoveries judge = new Recoveries(site, before, usable);
    Recovering operator = new Recovering(site, usable, random);
    RecoveryPlan plan = operator.recover();
    site.world().count(survivors.isEmpty() ? "recovery" : "recovery of a recovered cluster");
    survivors = operator.survivors();
    recoveredId = plan.id();
    ClusterHistory after = clusters.add(before);
    judge.judge(plan, survivors, Clients.keys(site), after);
    leaveBehind(before);
    site.noteRecovery();
    // The recovered cluster has one copy of each partition, so no machine may lose a write again.
    survivors.forEach(each -> site.marks(each).remove(Mark.LOST_WRITE));
    clusters.goOnWith(after);
  }

  /** Restores the last point or else the last backup on new machines, which may remain empty. */
  private void restore() throws IOException {
    ClusterHistory before = clusters.current();
    List<Backup> backups = clusters.clients().finishedBackups();
    survivors = List.of();
    List<Machine> old = leaveBehind(before);
    boolean takesAddresses = random.nextBoolean();
    int nodes = RESTORED_NODES[random.nextInt(RESTORED_NODES.length)];
    for (int i = 0; i < nodes; i++) {
      Machine machine = site.addMachine();
      if (takesAddresses && i < old.size()) {
        machine.moveTo(old.get(i).host());
        returning.neverReturns(old.get(i));
      }
    }
    List<String> roster = site.machines().stream().map(Machine::rosterEntry).toList();
    site.machines().forEach(each -> each.settings().put(Addresses.INITIAL_NODES, roster));
    site.allowVoters(nodes);
    ClusterHistory after = clusters.add(before);
    for (Archives archives : Archives.of(site).stream().toList()) {
      backups =
          archives.restoreOn(site.machines().get(0), before, after).map(List::of).orElse(backups);
    }
    if (!backups.isEmpty()) {
      Backup newest = backups.get(backups.size() - 1);
      if (newest.isEven()) {
        after.chronicle().money().expectEvenRestore();
      }
      after.beginWith(newest.values(), newest.books());
      restore(withDrawnLevel(backups.stream().map(Backup::bytes).toList()));
    }
    clusters.goOnWith(after);
  }

  /** Half of the restores use backups of a lower level, from which the new cluster must rise. */
  private List<byte[]> withDrawnLevel(List<byte[]> backups) {
    RandomGenerator levels = site.world().random("level of backups at " + site.world().now());
    if (levels.nextBoolean()) {
      return backups;
    }
    int level = levels.nextInt(OldHeader.LOWEST_LEVEL, FormatLevel.BASE);
    site.world().count("raise: backup of a lower level restored");
    return backups.stream().map(each -> OldHeader.withLevel(each, level)).toList();
  }

  private void restore(List<byte[]> backups) throws IOException {
    int all = backups.size();
    site.machines().forEach(each -> site.marks(each).add(Mark.RESTORED));
    if (random.nextBoolean()) {
      site.world().count("restore through a standby");
      Restoring.throughStandby(
          site.machines(), backups.subList(Math.max(0, all - MOST_ARCHIVED), all), random);
    } else {
      site.world().count("restore from a file");
      Restoring.fromFile(site.machines(), backups.get(all - 1), random);
    }
  }

  /** Leaves all machines except the survivors to the old cluster, and returns these machines. */
  private List<Machine> leaveBehind(ClusterHistory old) {
    List<Machine> left = new ArrayList<>(site.machines());
    left.removeAll(survivors);
    for (Machine machine : left) {
      machine.retire();
      clusters.exclude(machine, old);
      returning.mayReturn(machine);
    }
    return left;
  }

  /** Sometimes deletes the old logs of a survivor, which the last reads must not notice. */
  void clean() {
    List<Machine> serving = survivors.stream().filter(site.serving()::contains).toList();
    if (serving.isEmpty() || random.nextInt(4) > 0) {
      return;
    }
    Machine machine = serving.get(random.nextInt(serving.size()));
    machine.kill();
    try {
      boolean cleaned = Recovering.clean(machine, random);
      site.world().count(cleaned ? "old logs cleaned" : "old logs still needed");
      for (String file : machine.disk().files("/")) {
        if (cleaned && file.contains("/c-") && !file.contains("/c-" + recoveredId + "/")) {
          site.world().fail("recovery", machine + " still has " + file + " after its cleaning");
        }
      }
    } catch (IOException e) {
      fail(e);
    }
    machine.start();
  }

  private void fail(IOException cause) {
    site.world().fail("recovery", "a step of the manual fails without a fault: " + cause);
    site.world().runFor(Duration.ZERO);
  }
}
