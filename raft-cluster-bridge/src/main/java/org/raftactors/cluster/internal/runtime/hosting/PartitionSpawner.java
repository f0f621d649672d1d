package org.raftactors.cluster.internal.runtime.hosting;

import java.util.Optional;
import org.apache.pekko.actor.typed.Behavior;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.internal.actor.lookup.ReplicaLookup;

/** Makes the replicas of the applications. */
@FunctionalInterface
public interface PartitionSpawner {

  /**
   * Makes a replica.
   *
   * @param application a named application that this node runs; empty for the main application
   * @param spec which
   * @param lookup finds the others
   */
  Behavior<RaftPartition.Command> create(
      Optional<String> application, ReplicaSpec spec, ReplicaLookup lookup);
}
