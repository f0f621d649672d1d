package org.raftactors.cluster.internal.runtime.state;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.raftactors.PartitionId;
import org.raftactors.cluster.NodeId;
import org.raftactors.cluster.internal.map.system.MappedNode;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.MappedReplica;
import org.raftactors.cluster.internal.map.system.ReplicaRole;
import org.raftactors.core.membership.ReplicaId;
import org.raftactors.internal.actor.lookup.DeferredStart;

/**
 * The replicas on this node that start when they are needed: waiting, then starting until they have
 * caught up, then like any other. Nothing is durable: each run of the node begins anew. For any
 * thread.
 */
public final class DeferredReplicas {

  private final NodeState state;
  private final Map<PartitionId, Start> unfinished = new ConcurrentHashMap<>();
  private volatile boolean allNeeded;

  private final class Start implements DeferredStart {
    private final PartitionId partition;
    private final boolean hasJournal;
    private volatile boolean begun;

    Start(PartitionId partition, boolean hasJournal) {
      this.hasJournal = hasJournal;
      this.partition = partition;
    }

    @Override
    public List<ReplicaId> candidates() {
      MappedPartition mapped = state.map().partition(partition);
      return mapped == null
          ? List.of()
          : candidatesOf(mapped).stream().map(MappedReplica::id).toList();
    }

    @Override
    public boolean hadJournal() {
      return hasJournal;
    }

    @Override
    public void begun() {
      begun = true;
    }

    @Override
    public void ended() {
      unfinished.remove(partition, this);
    }
  }

  DeferredReplicas(NodeState state) {
    this.state = state;
  }

  /** Adds the replica of a partition, before its actor is spawned. */
  public DeferredStart add(PartitionId partition, boolean hasJournal) {
    Start start = new Start(partition, hasJournal);
    unfinished.put(partition, start);
    return start;
  }

  /** The replica's actor has stopped. */
  public void remove(PartitionId partition) {
    unfinished.remove(partition);
  }

  /** Tells whether the replica of a partition has not begun to start. */
  public boolean isWaiting(PartitionId partition) {
    Start start = unfinished.get(partition);
    return start != null && !start.begun;
  }

  /** Tells whether it waits or starts: the node is ready without it. */
  public boolean isUnfinished(PartitionId partition) {
    return unfinished.containsKey(partition);
  }

  /** Has all of them started soon: work waits for their leaders, or they have to catch up. */
  public void needAll() {
    allNeeded = true;
  }

  public boolean areAllNeeded() {
    return allNeeded;
  }

  /** Tells whether a new partition is to be led by a node. All nodes come to the same one. */
  boolean leadsFirst(MappedPartition partition, NodeId node) {
    List<MappedReplica> all = inTurn(partition, any -> true);
    return !all.isEmpty() && all.get(0).node().equals(node);
  }

  /** The voters on nodes that are heard, in turn. */
  public List<MappedReplica> candidatesOf(MappedPartition partition) {
    return inTurn(partition, state.presence()::isPresent);
  }

  /** The voters on some nodes. Those that may lead take turns at being first. */
  private List<MappedReplica> inTurn(MappedPartition partition, Predicate<NodeId> among) {
    List<MappedReplica> willing = new ArrayList<>();
    List<MappedReplica> drained = new ArrayList<>();
    for (MappedReplica replica : partition.replicas()) {
      MappedNode node = state.map().node(replica.node());
      if (node != null && replica.role() != ReplicaRole.LEARNER && among.test(node.id())) {
        (node.mayLead() ? willing : drained).add(replica);
      }
    }
    Collections.rotate(willing, (int) -partition.id().value());
    willing.addAll(drained);
    return willing;
  }
}
