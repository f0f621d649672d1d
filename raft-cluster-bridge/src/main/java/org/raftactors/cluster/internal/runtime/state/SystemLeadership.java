package org.raftactors.cluster.internal.runtime.state;

import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionStatus;
import org.raftactors.Role;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.support.monitoring.Monitor;

/**
 * Tells a controller whether this node leads the system partition. Neither answer is a proof, since
 * a leader that is cut off does not know that it was deposed. A controller must therefore be safe
 * when it runs on two nodes at once, or confirm its map with a linearizable read.
 */
public final class SystemLeadership {

  private SystemLeadership() {}

  /**
   * Answers from the last sample of the replica, which can be about a second old. This costs no
   * message, and suits periodic work that may begin or end a round late.
   */
  public static boolean bySample(ActorSystem<?> system) {
    return Monitor.get(system).leads(ClusterMap.SYSTEM);
  }

  /**
   * Answers from a status that this node's replica of the system partition has just given. The
   * answer is true only after the leader has applied all entries of earlier terms.
   */
  public static boolean byStatus(PartitionStatus status) {
    return status.role() == Role.LEADER && status.leaderPublished();
  }
}
