package org.raftactors.cluster;

import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.jspecify.annotations.Nullable;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.RaftPartition;
import org.raftactors.cluster.client.ClientHost;
import org.raftactors.cluster.client.HostedGate;
import org.raftactors.cluster.remote.MainRoutes;
import org.raftactors.cluster.remote.RemoteCluster;
import org.raftactors.cluster.system.ClusterMap;

/**
 * A process without replicas as the host of clients and streams.
 *
 * @param main the routes of one client or of the streams of the main application; otherwise null
 */
record RemoteHost(RemoteCluster cluster, Duration deadline, @Nullable MainRoutes main)
    implements ClientHost {

  @Override
  public void checkApplication() {
    if (main != null) {
      main.check();
    }
  }

  @Override
  public void check(Object command, byte[] bytes) {
    checkApplication();
  }

  @Override
  public ClusterMap map() {
    return cluster.routes().map();
  }

  @Override
  public KeySpace keys() {
    return new KeySpace(map().initialPartitions());
  }

  @Override
  public IllegalArgumentException noSuchPartition(PartitionId partition) {
    return cluster.noSuchPartition(partition);
  }

  @Override
  public HostedGate gate() {
    return cluster.gate();
  }

  @Override
  public boolean askForLevel(int level) {
    return cluster.askFor(level);
  }

  @Override
  public HostedGate gateForOwners() {
    return cluster.gateForOwners();
  }

  @Override
  public List<ActorRef<RaftPartition.Command>> feeds(PartitionId partition) {
    return cluster.feeds(partition);
  }
}
