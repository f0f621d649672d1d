package org.raftactors.cluster.hosting;

import org.apache.pekko.actor.typed.Behavior;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaLookup;
import org.raftactors.ReplicaSpec;

/** Makes the replicas of the application. */
@FunctionalInterface
public interface PartitionSpawner {

  /**
   * Makes a replica.
   *
   * @param spec which
   * @param lookup finds the others
   */
  Behavior<RaftPartition.Command> create(ReplicaSpec spec, ReplicaLookup lookup);
}
