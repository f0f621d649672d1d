package org.raftactors.cluster.internal.client.plain;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.raftactors.PartitionId;
import org.raftactors.ProposalResult;
import org.raftactors.cluster.internal.client.routing.ClientEnvironment;
import org.raftactors.cluster.internal.client.routing.Rejections;
import org.raftactors.cluster.internal.map.system.ClusterMap;
import org.raftactors.cluster.internal.map.system.MappedPartition;
import org.raftactors.cluster.internal.map.system.PartitionTable;
import org.raftactors.core.membership.ReplicaId;

/**
 * Brings a client's proposals to the owners of their keys, as the map has them. When an owner
 * changes, new proposals queue behind those of its retired {@link PartitionClient} until that
 * releases them all, so those for one key keep their order.
 *
 * <p>Used by many threads. Clients are made, retired and released under this object's lock, which
 * comes before theirs. Between such changes a single proposal does not take it.
 */
@SuppressWarnings("ReferenceEquality") // each change of the partitions makes a new table
public final class Routing {
  private final ClientEnvironment environment;
  private final Map<PartitionId, PartitionClient> clients = new ConcurrentHashMap<>();

  /** Retired clients that hold proposals back, oldest first. */
  private final List<PartitionClient> holding = new ArrayList<>();

  /** Retired clients that only wait for late answers. */
  private final List<PartitionClient> lingering = new ArrayList<>();

  /** The table that all of {@link #clients} fit. */
  private @Nullable PartitionTable followed;

  /** The same, but null while clients are retired or hold proposals back. */
  private volatile @Nullable PartitionTable settled;

  private boolean closed;

  public Routing(ClientEnvironment environment) {
    this.environment = environment;
  }

  public void propose(PendingProposal proposal) {
    ClusterMap map = environment.routes().map();
    Runnable completions = null;
    if (map.partitions() == settled) {
      MappedPartition partition = proposal.destination(map);
      PartitionClient client = partition == null ? null : clients.get(partition.id());
      if (client != null && map.partitions() == settled) { // else it may be that of a later map
        completions = client.propose(proposal);
      }
    }
    (completions != null ? completions : proposeAll(List.of(proposal))).run();
  }

  /** Moves proposals to their present owners, and forgets former ones. Called without a lock. */
  public void follow() {
    proposeAll(List.of()).run();
  }

  /**
   * Proposes several, a batch for each partition. Returns completions, to be run without a lock.
   */
  synchronized Runnable proposeAll(List<PendingProposal> proposals) {
    ClusterMap map = environment.routes().map();
    List<Runnable> completions = new ArrayList<>();
    if (map.partitions() != followed) {
      retire(map, completions);
    }
    if (!holding.isEmpty() || !lingering.isEmpty()) {
      place(release(), map, completions);
    }
    place(proposals, map, completions);
    settled = holding.isEmpty() ? followed : null;
    return () -> completions.forEach(Runnable::run);
  }

  private void retire(ClusterMap map, List<Runnable> completions) {
    settled = null;
    followed = map.partitions();
    for (Iterator<PartitionClient> each = clients.values().iterator(); each.hasNext(); ) {
      PartitionClient client = each.next();
      if (!client.owner.isIn(map)) {
        each.remove();
        holding.add(client);
        completions.add(client.follow());
      }
    }
  }

  private List<PendingProposal> release() {
    holding.removeIf(client -> client.mayRelease() && lingering.add(client));
    List<PendingProposal> waiting = new ArrayList<>();
    lingering.removeIf(client -> client.release(waiting));
    return waiting;
  }

  private void place(List<PendingProposal> proposals, ClusterMap map, List<Runnable> completions) {
    Map<PartitionClient, List<PendingProposal>> batches = new LinkedHashMap<>();
    for (PendingProposal proposal : proposals) {
      MappedPartition partition = closed ? null : proposal.destination(map);
      if (partition == null) {
        ProposalResult<byte[]> no =
            closed ? Rejections.NODE_STOPPED : Rejections.withoutPartition(environment.routes());
        completions.add(() -> proposal.deliver(no));
      } else {
        batches
            .computeIfAbsent(clientFor(proposal, partition, map), to -> new ArrayList<>())
            .add(proposal);
      }
    }
    batches.forEach((to, batch) -> completions.add(to.proposeAll(batch)));
  }

  private PartitionClient clientFor(
      PendingProposal proposal, MappedPartition partition, ClusterMap map) {
    for (PartitionClient retired : holding) {
      if (proposal.belongsTo(retired.owner)) {
        return retired;
      }
    }
    PartitionClient client = clients.get(partition.id());
    if (client == null) {
      client = new PartitionClient(environment, partition, map, this::follow);
      clients.put(partition.id(), client);
    }
    return client;
  }

  /** Notes that a replica has not served a read, so that no proposal ends there as unknown. */
  public void doubt(PartitionId partition, ReplicaId replica) {
    PartitionClient client = clients.get(partition);
    if (client != null) {
      client.doubt(replica);
    }
  }

  /** Answers all proposals, and those that come later. */
  public void close() {
    List<PartitionClient> all;
    synchronized (this) {
      closed = true;
      all = Stream.of(clients.values(), holding, lingering).flatMap(Collection::stream).toList();
    }
    all.forEach(client -> client.close().run());
  }
}
