package org.raftactors.cluster.internal.operations.partitions;

import org.raftactors.cluster.PartitionChange;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemCommand;

/**
 * A request of an operator as a pure function of the map. It is judged anew for each attempt, and
 * recognises its own effect. So an attempt whose answer was lost is not made twice.
 */
public interface Wish {

  /** Decides on the request by one map. */
  Verdict judge(ClusterMap map);

  /** Result of judging. */
  sealed interface Verdict {}

  /** The map is to be changed by a command that it allows. */
  record Propose(SystemCommand command) implements Verdict {}

  /** The map needs no change, or allows none. */
  record Answer(PartitionChange change) implements Verdict {}
}
