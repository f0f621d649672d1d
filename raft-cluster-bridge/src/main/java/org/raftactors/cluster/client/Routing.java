package org.raftactors.cluster.client;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.raftactors.KeySpace;
import org.raftactors.PartitionId;
import org.raftactors.cluster.system.ClusterMap;
import org.raftactors.cluster.system.MappedPartition;

/**
 * Brings a client's proposals to the partitions of their keys, as the map of the cluster has them
 * at that moment. One that still waits when its key belongs to another partition comes here again.
 * Used by many threads.
 */
final class Routing {

  private final ClientEnvironment environment;
  private final Map<PartitionId, PartitionClient> clients = new ConcurrentHashMap<>();
  private volatile boolean closed;

  Routing(ClientEnvironment environment) {
    this.environment = environment;
  }

  void propose(PendingProposal proposal) {
    ClusterMap map = environment.routes().map();
    client(partitionOf(proposal, map)).propose(proposal, map.version());
  }

  /**
   * Proposes several, a batch for each partition. Returns completions, to be run without a lock.
   */
  Runnable proposeAll(List<PendingProposal> proposals) {
    ClusterMap map = environment.routes().map();
    Map<PartitionClient, List<PendingProposal>> batches = new LinkedHashMap<>();
    for (PendingProposal proposal : proposals) {
      batches
          .computeIfAbsent(lookUp(partitionOf(proposal, map)), to -> new ArrayList<>())
          .add(proposal);
    }
    List<Runnable> completions = new ArrayList<>();
    if (closed) {
      batches.keySet().forEach(to -> completions.add(to.close()));
    }
    batches.forEach((to, batch) -> completions.add(to.proposeAll(batch, map.version())));
    return () -> completions.forEach(Runnable::run);
  }

  /** The partition that a proposal belongs to. */
  static MappedPartition partitionOf(PendingProposal proposal, ClusterMap map) {
    MappedPartition named = proposal.partition == null ? null : map.partition(proposal.partition);
    if (named != null) {
      return named;
    }
    if (proposal.keys.partitions() != map.initialPartitions()) {
      KeySpace keys = new KeySpace(map.initialPartitions());
      proposal.position = proposal.keys.translate(proposal.position, keys);
      proposal.keys = keys;
    }
    return map.partitions().at(proposal.position);
  }

  /** The way to a partition, made when it is first asked for. */
  PartitionClient client(MappedPartition partition) {
    PartitionClient client = lookUp(partition);
    if (closed) {
      client.close().run();
    }
    return client;
  }

  /** Callers check {@link #closed} afterwards: a close may have missed a new one. */
  private PartitionClient lookUp(MappedPartition partition) {
    PartitionClient client = clients.get(partition.id());
    if (client == null) {
      client =
          clients.computeIfAbsent(
              partition.id(), id -> new PartitionClient(environment, partition, this::propose));
    }
    return client;
  }

  /** Answers all proposals, and those that come later. */
  void close() {
    closed = true;
    clients.values().forEach(client -> client.close().run());
  }
}
