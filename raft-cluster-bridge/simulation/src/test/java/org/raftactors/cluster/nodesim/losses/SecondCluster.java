package org.raftactors.cluster.nodesim.losses;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.raftactors.cluster.nodesim.clients.Backup;
import org.raftactors.cluster.nodesim.judges.ClusterHistory;
import org.raftactors.cluster.nodesim.judges.Exits;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.operator.Restoring;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;

/**
 * A cluster of one or two nodes with the same actor system name as the first cluster. It has its
 * own clients and its own history, and neither cluster may disturb the other.
 */
final class SecondCluster {

  private final List<Machine> machines = new ArrayList<>();

  /** Starts the cluster, with its first node at the address of a machine that is not running. */
  SecondCluster(Occasion on, Machine lender) {
    Site site = on.site();
    Clusters clusters = site.part(Clusters.class);
    List<Backup> backups = clusters.clients().finishedBackups();
    Backup backup = backups.isEmpty() || on.random().nextInt(4) == 0 ? null : on.oneOf(backups);
    ClusterHistory history = clusters.add(backup == null ? null : clusters.current());
    for (int left = on.random().nextInt(5) == 0 ? 2 : 1; left > 0; left--) {
      machines.add(site.addMachine());
    }
    machines.get(0).moveTo(lender.host());
    boolean takesTheId = machines.size() == 1 && on.random().nextInt(3) == 0;
    if (takesTheId) {
      machines.get(0).settings().put("raft-actors.node.node-id", lender.nodeId());
    }
    List<String> roster = machines.stream().map(Machine::rosterEntry).toList();
    String origin = backup == null ? "empty" : "from a backup";
    on.say("the second cluster " + history + " starts " + origin + " with " + roster);
    site.world().count("second cluster " + origin);
    if (backup != null) {
      history.beginWith(backup.values(), backup.books());
    }
    for (Machine machine : machines) {
      clusters.exclude(machine, history);
      machine.settings().put(Addresses.INITIAL_NODES, roster);
      machine.onExit(exit -> judge(site, exit, takesTheId));
      if (backup != null) {
        restore(machine, backup);
      }
      machine.start();
    }
  }

  void end() {
    machines.forEach(Machine::retire);
  }

  private static void restore(Machine machine, Backup backup) {
    try {
      Restoring.atOnce(machine, backup.bytes());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** known-limits.md: reusing both an address and a node id can stop a node from starting. */
  private static void judge(Site site, Machine.Exit exit, boolean takesTheId) {
    if (takesTheId && exit.code() == 78) {
      site.world().count("second cluster refused for its node id");
    } else if (Exits.isAfterAResolversVerdict(exit)) {
      // Guests of both clusters have the same seed nodes, and so may share a Pekko cluster.
      site.world().count("exit of a guest that the resolver has downed");
    } else {
      site.world().fail("exits", exit + " in the second cluster has no cause in the schedule");
    }
  }
}
