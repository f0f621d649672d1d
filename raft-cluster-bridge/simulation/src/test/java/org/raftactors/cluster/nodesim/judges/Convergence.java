package org.raftactors.cluster.nodesim.judges;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.raftactors.PartitionId;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.judges.Majorities.View;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.process.World;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;
import org.raftactors.internal.core.membership.Configuration;

/**
 * Judges that a healed cluster comes to rest. All nodes then agree on the partitions, no plan is
 * open, the logs name the listed voters, and nothing is left of the replicas that have ended.
 */
public final class Convergence {

  private static final Duration PATIENCE = Duration.ofMinutes(3);
  private static final Duration LOOK_EVERY = Duration.ofMillis(500);
  private static final Pattern SNAPSHOT =
      Pattern.compile(".*/snapshots/c-([^/]+)/(\\d+)/(\\d+)/.*");

  private final Site site;

  public Convergence(Site site) {
    this.site = site;
  }

  /** Runs until a condition holds that is too costly to be checked after each task. */
  static boolean comesTrue(World world, BooleanSupplier condition, Duration within) {
    long end = world.now() + within.toNanos();
    while (!condition.getAsBoolean()) {
      if (world.now() >= end) {
        return false;
      }
      world.runFor(LOOK_EVERY);
    }
    return true;
  }

  /** Runs until the cluster is at rest. */
  public void demand() {
    startJoinersThatWereAdmittedLate();
    if (!comesTrue(site.world(), () -> problems().isEmpty(), PATIENCE)) {
      Standstill.fail(site, "convergence", problems() + ", although everything has healed");
    }
  }

  /**
   * known-limits.md: a delayed request can admit a joiner after another node has refused it. The
   * operator then starts the joiner again, and it must serve.
   */
  private void startJoinersThatWereAdmittedLate() {
    for (Machine machine : site.machines()) {
      boolean isListed =
          View.newest(site).filter(view -> view.nodes().contains(machine.nodeId())).isPresent();
      if (isListed && site.marks(machine).remove(Mark.REFUSED_JOINER)) {
        site.marks(machine).remove(Mark.GONE);
        site.world().count("start of a joiner that was admitted after its refusal");
        machine.start();
      }
    }
  }

  private List<String> problems() {
    View view = View.newest(site).orElse(null);
    if (view == null) {
      return List.of("no node serves");
    }
    List<String> problems = new ArrayList<>();
    view.plans().forEach(plan -> problems.add(plan + " is open"));
    for (Machine machine : site.machines()) {
      if (view.nodes().contains(machine.nodeId()) != site.serving().contains(machine)) {
        problems.add(machine + " must serve if and only if it is among " + view.nodes());
      } else if (site.serving().contains(machine)) {
        if (!View.of(machine).equals(view)) {
          problems.add(machine + " has " + View.of(machine) + " instead of " + view);
        }
        findLeftovers(machine, view, problems);
      }
    }
    view.partitions().forEach(each -> compareVoters(each, view, problems));
    return problems;
  }

  private void compareVoters(ClusterPartition partition, View view, List<String> problems) {
    Majorities majorities = new Majorities(site, view);
    Set<String> listed = majorities.listedVoters(partition.id());
    DiskLogs.Partition logs = majorities.logs(partition.id());
    List<Configuration> configurations = logs.configurations();
    Configuration last =
        configurations.isEmpty() ? null : configurations.get(configurations.size() - 1);
    if (last == null
        || last.isJoint()
        || !logs.machinesOf(last.voters()).stream()
            .map(Machine::nodeId)
            .sorted()
            .toList()
            .equals(List.copyOf(listed))) {
      problems.add(partition + " has the configurations " + configurations + " in " + logs.logs());
    }
    long staying =
        site.serving().stream().filter(each -> !site.marks(each).contains(Mark.DISMISSED)).count();
    if (listed.size() < Math.min(partition.replicationFactor(), staying)
        || listed.size() > partition.replicationFactor()) {
      problems.add(partition + " does not have as many voters as its replication factor");
    }
  }

  /** A node keeps at most one replica of a partition, and only if the partition lists the node. */
  private void findLeftovers(Machine machine, View view, List<String> problems) {
    for (DiskLogs.Partition partition : site.logs().of(view.cluster())) {
      List<DiskLogs.Log> here =
          partition.logs().values().stream().filter(log -> log.machine() == machine).toList();
      boolean isListed =
          partition.id().equals(Majorities.SYSTEM)
              || view.partitions().stream()
                  .filter(each -> each.id().equals(partition.id()))
                  .flatMap(each -> each.replicas().stream())
                  .anyMatch(replica -> replica.node().value().equals(machine.nodeId()));
      if (here.stream().filter(log -> !log.isDeleted()).count() > (isListed ? 1 : 0)) {
        problems.add("an ended replica has left its log among " + here);
      } else if (!isListed && !here.isEmpty() && !machine.discarded().contains(partition.id())) {
        problems.add(machine + " has not called discard for " + partition.id());
      }
    }
    for (String file : machine.disk().files(machine.room().snapshotDirectory())) {
      if (file.contains("/snapshots/staged-") || belongsToAnEndedReplica(file, view)) {
        problems.add(machine + " still has the file " + file);
      }
    }
  }

  private boolean belongsToAnEndedReplica(String file, View view) {
    Matcher name = SNAPSHOT.matcher(file);
    if (!name.matches() || !name.group(1).equals(view.cluster())) {
      return false;
    }
    PartitionId partition = new PartitionId(Long.parseLong(name.group(2)));
    DiskLogs.Log log =
        site.logs().of(view.cluster(), partition).logs().get(Long.parseLong(name.group(3)));
    return log == null || log.isDeleted();
  }
}
