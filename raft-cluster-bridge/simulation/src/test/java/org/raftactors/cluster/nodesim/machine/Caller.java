package org.raftactors.cluster.nodesim.machine;

import java.util.List;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.RaftStreams;
import org.raftactors.cluster.ClusterPartition;
import org.raftactors.cluster.RaftClient;
import org.raftactors.cluster.nodesim.process.SimulatedProcess;

/** A process in which an application makes requests: a node, or a client without a replica. */
public interface Caller {

  SimulatedProcess process();

  ActorSystem<Void> system();

  /** Returns the client of the application that a key belongs to. */
  RaftClient<String, String, String> client(String key);

  RaftStreams<String> streams(String key);

  /** Returns the partitions as this process knows them now. */
  List<ClusterPartition> partitions();

  boolean isStopping();
}
