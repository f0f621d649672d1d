package org.raftactors.examples.kv;

import java.util.Optional;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorSystem;
import org.raftactors.PartitionId;
import org.raftactors.ReplicaContext;
import org.raftactors.StateMachine;
import org.raftactors.StateMachineFactory;
import org.raftactors.cluster.RaftApplication;
import org.raftactors.state.StateStore;

/**
 * Makes the state machines that a replica's cluster has chosen. The option {@code --state} sets the
 * kind of a new cluster, and the kind is the end of the cluster's id. So the choice cannot be lost,
 * and needs no option at later starts.
 *
 * @param stores gives the store of the rows. It is never asked in a cluster on the heap
 */
record KvMachines(Function<ReplicaContext, StateStore> stores)
    implements StateMachineFactory<KvCommand, KvQuery, KvResult> {

  static final String KIND = "raft-actors.node.cluster-kind";

  private static final String DISK = "disk";

  static RaftApplication<KvCommand, KvQuery, KvResult> application(ActorSystem<?> system) {
    return RaftApplication.of(KvCodecs.ALL, new KvMachines(replica -> StateStore.get(system)));
  }

  /** Clusters on the heap have no kind, like those that releases 0.1.0 and 0.2.0 have created. */
  static String kindOf(String state) throws BadArgumentException {
    return switch (state) {
      case "heap" -> "";
      case DISK -> DISK;
      default ->
          throw new BadArgumentException("--state is '" + state + "', but must be heap or disk");
    };
  }

  /** Adds the words of the command line to a refusal that names the setting. */
  static String explained(String reason) {
    return reason.contains(KIND)
        ? reason
            + ". Here, --state disk is the kind \"disk\" and --state heap is the kind \"\". Without"
            + " --state, a node uses the choice of its cluster, or heap for a new cluster"
        : reason;
  }

  @Override
  public StateMachine<KvCommand, KvQuery, KvResult> create(PartitionId partition) {
    return new KvStateMachine();
  }

  @Override
  public StateMachine<KvCommand, KvQuery, KvResult> create(ReplicaContext replica) {
    return chosenFor(replica).create(replica);
  }

  @Override
  public void discard(ReplicaContext replica) {
    chosenFor(replica).discard(replica);
  }

  @Override
  public Optional<StateMachine<KvCommand, KvQuery, KvResult>> createTemporary(
      ReplicaContext survivor, PartitionId source) {
    return chosenFor(survivor).createTemporary(survivor, source);
  }

  /** Tells whether a cluster keeps its data on disk. */
  static boolean isOnDisk(String clusterId) {
    return clusterId.endsWith("--" + DISK);
  }

  private StateMachineFactory<KvCommand, KvQuery, KvResult> chosenFor(ReplicaContext replica) {
    return isOnDisk(replica.spec().clusterId())
        ? stores.apply(replica).recording(new KvDiskMachine(replica.spec().partition()))
        : partition -> new KvStateMachine();
  }
}
