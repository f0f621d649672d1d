package org.raftactors.cluster.nodesim.faults;

import java.util.List;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.nodesim.judges.Copies;
import org.raftactors.cluster.nodesim.losses.Losses;
import org.raftactors.cluster.nodesim.machine.DiskLogs;
import org.raftactors.cluster.nodesim.machine.Machine;
import org.raftactors.cluster.nodesim.machine.NodeConfiguration;
import org.raftactors.cluster.nodesim.schedule.Action;
import org.raftactors.cluster.nodesim.schedule.Occasion;
import org.raftactors.cluster.nodesim.schedule.Site;
import org.raftactors.cluster.nodesim.schedule.Site.Mark;

/** The loss of one replica on a node that goes on. Like a {@link DataLoss}, it comes only once. */
public enum ReplicaFault implements Action {
  /** The journal of a replica is deleted while its node restarts. The cluster must replace it. */
  DAMAGED_REPLICA;

  @Override
  public boolean perform(Occasion on) {
    Site site = on.site();
    Machine machine = on.target();
    if (site.hasRiskedCopies()
        || site.fewestVoters() < 3
        || !site.part(Losses.class).hasLostNothing()
        || !site.serving().contains(machine)
        || !machine.isWanted()
        || machine.process().isStopping()
        || site.marks(machine).contains(Mark.STALLED)
        || !machine.room().isEnoughForTheStore()
        || !Copies.canSpare(site, machine)) {
      return false;
    }
    String cluster = machine.process().clusterId();
    List<DiskLogs.Log> logs =
        machine.process().partitions().stream()
            .map(ClusterPartition::id)
            .flatMap(id -> site.logs().of(cluster, id).logs().values().stream())
            .filter(log -> log.machine() == machine && !log.isDeleted())
            .toList();
    if (logs.isEmpty()) {
      return false;
    }
    DiskLogs.Log log = on.oneOf(logs);
    on.say("delete the journal " + log);
    site.marks(machine).add(Mark.LOST_REPLICA);
    site.deletedJournals().add(log.persistenceId());
    machine.kill();
    machine.device().forget(machine.disk().path(NodeConfiguration.DIRECTORY), log.persistenceId());
    machine.start();
    return true;
  }
}
