package org.raftactors.cluster.internal.runtime.hosting;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.Behavior;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.internal.actor.lookup.ReplicaLookup;

/** Makes the replica of the system partition. */
@FunctionalInterface
public interface SystemSpawner {

  /**
   * Makes the replica.
   *
   * @param spec which
   * @param lookup finds the others
   * @param follower gets each map that is decided, on any thread
   */
  Behavior<RaftPartition.Command> create(
      ReplicaSpec spec, ReplicaLookup lookup, Consumer<ClusterMap> follower);
}
