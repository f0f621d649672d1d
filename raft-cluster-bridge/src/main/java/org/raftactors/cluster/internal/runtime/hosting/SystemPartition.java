package org.raftactors.cluster.internal.runtime.hosting;

import java.util.function.Consumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.raftactors.LogStore;
import org.raftactors.PartitionSettings;
import org.raftactors.ProposalResult;
import org.raftactors.Propose;
import org.raftactors.RaftPartition;
import org.raftactors.ReplicaSpec;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.SystemAnswer;
import org.raftactors.cluster.internal.map.system.SystemCommand;
import org.raftactors.cluster.internal.map.system.SystemMachine;
import org.raftactors.cluster.internal.runtime.state.Founders;
import org.raftactors.internal.actor.lookup.ReplicaLookup;

/**
 * The partition that decides on the {@link ClusterMap}. Durable is its log: after a crash, a
 * replica makes the same maps again, older ones first. A new log holds none, until the first leader
 * has founded it.
 */
public final class SystemPartition {

  private SystemPartition() {}

  /**
   * The replica of a node.
   *
   * @param settings of all partitions of the node
   * @param spec a replica of {@link ClusterMap#SYSTEM}
   * @param logStore the storage behind the journal
   * @param lookup finds the other replicas
   * @param follower gets each map that is decided, on a thread of the partition; after a restart
   *     older ones again
   */
  public static Behavior<RaftPartition.Command> replica(
      PartitionSettings settings,
      ReplicaSpec spec,
      LogStore logStore,
      ReplicaLookup lookup,
      Consumer<ClusterMap> follower) {
    return RaftPartition.create(
        settings,
        spec,
        SystemMachine.CODECS,
        partition -> new SystemMachine(follower),
        logStore,
        lookup);
  }

  /**
   * Proposes the initial map, unless the node knows a decided one. To be repeated until it does:
   * only a leader takes the proposal, and of several the first one counts.
   *
   * @param replica of this node
   * @param known the map that the node goes by
   * @param ignored gets answers that nobody needs
   */
  public static void found(
      ActorRef<RaftPartition.Command> replica,
      ClusterMap known,
      Founders founders,
      ActorRef<ProposalResult<SystemAnswer>> ignored) {
    if (known.version() == 0) {
      SystemCommand found = founders.command(known);
      replica.tell(Propose.of(SystemMachine.CODECS.command(), found, ignored));
    }
  }
}
