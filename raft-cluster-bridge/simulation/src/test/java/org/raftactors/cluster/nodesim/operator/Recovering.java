package org.raftactors.cluster.nodesim.operator;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.raftactors.cluster.internal.operations.recovery.ClusterRecovery;
import org.raftactors.cluster.internal.operations.recovery.RecoveryPlan;
import org.raftactors.cluster.internal.operations.recovery.RecoveryRefusedException;
import org.raftactors.cluster.internal.operations.recovery.SurvivorReport;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.machine.Tool;
import org.raftactors.cluster.nodesim.schedule.Site;

/** The operator's steps of restore.md, on machines whose nodes are stopped. */
public final class Recovering {

  private final Site site;
  private final RandomGenerator random;
  private final List<Machine> survivors;

  public Recovering(Site site, List<Machine> stopped, RandomGenerator random) {
    this.site = site;
    this.random = random;
    this.survivors = new ArrayList<>(stopped);
  }

  /** Returns the stopped machines, without those that the operator had to leave out. */
  public List<Machine> survivors() {
    return survivors;
  }

  /** Applies one plan to all survivors. An earlier plan may have been given up halfway. */
  public RecoveryPlan recover() throws IOException {
    if (random.nextInt(8) == 0) {
      apply(plan(), survivors.get(random.nextInt(survivors.size())));
      site.world().count("recovery plan given up");
    }
    RecoveryPlan plan = plan();
    for (Machine machine : survivors) {
      apply(plan, machine);
    }
    return plan;
  }

  private RecoveryPlan plan() throws IOException {
    List<SurvivorReport> reports = new ArrayList<>();
    for (Machine machine : List.copyOf(survivors)) {
      try {
        reports.add(Tool.run(machine, "recover collect", files -> of(machine, files).collect()));
      } catch (IOException e) {
        if (site.logs().hasHadLogs(machine)) {
          throw e;
        }
        survivors.remove(machine); // The node has not entered the cluster yet.
      }
    }
    RecoveryPlan plan = Tool.run(survivors.get(0), "recover plan", files -> plan(reports, files));
    plan.describe().forEach(line -> site.world().trace().remark("operator", line));
    for (Machine machine : survivors) {
      String warning = "warning: node " + machine.nodeId() + " has left";
      if (plan.describe().stream().anyMatch(line -> line.startsWith(warning))
          && survivors.stream().anyMatch(each -> each != machine && site.logs().hasHadLogs(each))) {
        survivors.remove(machine);
        return plan();
      }
    }
    return plan;
  }

  /** Accepts every loss, and passes the plan through its file. */
  private static RecoveryPlan plan(List<SurvivorReport> reports, FileSystem files)
      throws IOException {
    RecoveryPlan dryRun = ClusterRecovery.plan(reports, Set.of());
    RecoveryPlan plan = ClusterRecovery.plan(reports, Set.copyOf(dryRun.unaccepted()));
    Path file = Files.writeString(files.getPath("/plan.json"), plan.toJson());
    return RecoveryPlan.read(file);
  }

  private void apply(RecoveryPlan plan, Machine machine) throws IOException {
    Tool.runAmidCrashes(machine, "recover apply", random, files -> of(machine, files).apply(plan));
  }

  /** Deletes the old logs of a stopped survivor, or returns false if they are still needed. */
  public static boolean clean(Machine machine, RandomGenerator random) throws IOException {
    try {
      Tool.runAmidCrashes(machine, "recover clean", random, files -> of(machine, files).clean());
      return true;
    } catch (RecoveryRefusedException e) {
      if (e.getMessage().contains("is not known to have a second replica")) {
        return false;
      }
      throw e;
    }
  }

  private static ClusterRecovery of(Machine machine, FileSystem files) {
    return ClusterRecovery.of(
        files.getPath(NodeConfiguration.DIRECTORY), NodeConfiguration.with(machine.settings()));
  }
}
