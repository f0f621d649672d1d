package org.raftactors.cluster.internal.operations.status;

import java.util.List;
import java.util.Optional;
import org.raftactors.PartitionStatus;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.monitoring.ReplicaSample;
import org.raftactors.internal.support.monitoring.StuckReplicas;

/**
 * Keeps the failure of a named application from making its nodes unready. A load balancer would
 * then take all of them out of service, and the other applications with them. So a replica of a
 * named application counts only while it is catching up after its start.
 */
public final class ApplicationHealth {

  private ApplicationHealth() {}

  /** Returns the statuses that the readiness of the node depends on. */
  public static List<PartitionStatus> counted(
      List<PartitionStatus> statuses, ClusterMap map, Monitor monitor) {
    return statuses.stream()
        .filter(
            each -> {
              MappedPartition partition = map.partition(each.partition());
              return partition == null
                  || partition.part().isEmpty()
                  || isCatchingUp(each, monitor.replica(each.partition()));
            })
        .toList();
  }

  private static boolean isCatchingUp(PartitionStatus status, Optional<ReplicaSample> sample) {
    return switch (status.state()) {
      case FAILED, RESTARTING -> false;
      case RESTORING, RUNNING ->
          !status.caughtUp() && sample.filter(StuckReplicas::isStuck).isEmpty();
    };
  }
}
