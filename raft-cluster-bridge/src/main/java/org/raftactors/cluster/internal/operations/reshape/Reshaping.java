package org.raftactors.cluster.internal.operations.reshape;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.raftactors.PartitionId;
import org.raftactors.PartitionSettings;
import org.raftactors.cluster.internal.map.placement.PlanWait;
import org.raftactors.cluster.internal.operations.backup.SnapshotLender;
import org.raftactors.cluster.internal.runtime.hosting.MergeWatch;
import org.raftactors.cluster.internal.runtime.state.Addresses;
import org.raftactors.cluster.internal.runtime.state.MapChanges;
import org.raftactors.cluster.internal.runtime.state.NodeState;
import org.raftactors.cluster.internal.support.settings.NodeSettings;
import org.raftactors.cluster.internal.support.storage.StagedFiles;
import org.raftactors.internal.commands.reshape.MergeSource;
import org.raftactors.internal.commands.snapshot.SnapshotDisk;
import org.raftactors.internal.core.membership.Fence;
import org.raftactors.internal.support.monitoring.Monitor;
import org.raftactors.internal.support.pekko.OwnActors;
import org.raftactors.internal.support.process.ProcessEnvironment;
import org.raftactors.snapshot.SnapshotStore;

/** The part of one node in carrying out plans. Keeps nothing durable but the staged files. */
public final class Reshaping implements MergeWatch {

  private final StagedFiles files;
  private final SealedSnapshots sealed;
  private final ActorRef<PlanAgent.Event> agent;

  /** Generations in the newest snapshots, of the replicas that are past their first. */
  private final Map<PartitionId, Long> saved = new ConcurrentHashMap<>();

  /**
   * Starts the actors, which end with the node.
   *
   * @param system of the node
   * @param settings of the node
   * @param partitions settings of the replicas, with their real directories
   * @param storeId of the node's open store
   * @param state its map and its replicas
   * @param addresses of all nodes
   * @param changes to the map
   * @param waits is told the id of an open plan and the reason why it waits
   */
  public Reshaping(
      ActorSystem<?> system,
      NodeSettings settings,
      PartitionSettings partitions,
      String storeId,
      NodeState state,
      Addresses addresses,
      MapChanges changes,
      BiConsumer<Long, PlanWait> waits) {
    this.files = new StagedFiles(ProcessEnvironment.of(system), partitions.snapshots(), storeId);
    this.sealed = new SealedSnapshots(system, partitions, state);
    SourceCopier copier = new SourceCopier(system, partitions.snapshots(), files, state::clusterId);
    StagingParts parts =
        new StagingParts(state, addresses, files, sealed, copier, id -> saved.getOrDefault(id, 0L));
    PlanRoom room =
        new PlanRoom(
            new SnapshotDisk(ProcessEnvironment.of(system), partitions.snapshots()),
            files,
            Monitor.get(system)::size);
    this.agent = spawn(system, PlanAgent.NAME, PlanAgent.create(parts, room));
    system.systemActorOf(
        SnapshotLender.create(sealed, partitions.snapshots()),
        SealedSnapshots.LENDER,
        OwnActors.PROPS);
    ActorRef<ReshapeController.Event> controller =
        spawn(
            system,
            "raft-reshapes",
            ReshapeController.create(settings, state, addresses, changes, waits));
    state.listen(
        Runnable::run,
        (old, map) -> {
          if (!old.plans().equals(map.plans())) {
            agent.tell(PlanAgent.Signal.LOOK);
            controller.tell(ReshapeController.Signal.LOOK);
          }
        });
  }

  private static <T> ActorRef<T> spawn(ActorSystem<?> system, String name, Behavior<T> behavior) {
    return system.systemActorOf(
        Behaviors.supervise(behavior).onFailure(SupervisorStrategy.restart()),
        name,
        OwnActors.PROPS);
  }

  @Override
  public void passed(PartitionId partition, Fence fence) {
    sealed.set(partition, fence.sealed());
  }

  @Override
  public void saved(PartitionId partition, Fence fence) {
    if (!fence.equals(Fence.INITIAL)) {
      saved.put(partition, fence.generation());
    }
  }

  @Override
  public void stopped(PartitionId partition) {
    sealed.set(partition, false);
    saved.remove(partition);
  }

  @Override
  public void judged(MergeSource source, MergeWatch.Verdict verdict, String reason) {
    agent.tell(new PlanAgent.Judged(source, verdict, reason));
  }

  @Override
  public Optional<SnapshotStore.Content> open(MergeSource source) throws IOException {
    return files.open(source);
  }
}
